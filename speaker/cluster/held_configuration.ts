import { VanishedObjects } from "#core/config/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

interface Named {
  readonly metadata: { readonly name: string };
}

interface KindLookup<Kind> {
  /** Whether the API server still defines the kind; undefined if the speaker may not ask. */
  isDefined(kind: Kind): Promise<boolean | undefined>;
  /** An answer arrived, so other objects may be in force now. */
  changed(): void;
}

/**
 * Keeps the configuration in force after an upgrade deleted the CustomResourceDefinitions and with them every object:
 * Services stay announced until the objects are restored. Objects that a user deletes are removed at once.
 */
export class HeldConfiguration<Kind extends string, Item extends Named> {
  readonly #pools: Kind;
  readonly #lookup: KindLookup<Kind> | undefined;
  #arePoolsThere = false;
  readonly #kinds = new Map<Kind, VanishedObjects<Item>>();

  /** Without `lookup` the API server is not asked, and losing the last pool counts as losing its kind. */
  constructor(pools: Kind, lookup?: KindLookup<Kind>) {
    this.#pools = pools;
    this.#lookup = lookup;
  }

  /** True if all pools were lost with their kind, and the old configuration is still in force. */
  get isHolding(): boolean {
    return !this.#arePoolsThere && (this.#kinds.get(this.#pools)?.isHolding ?? false);
  }

  /** Takes the current objects, with the time of the monotonic clock, and returns those in force. */
  take(live: Readonly<Record<Kind, readonly Item[]>>, now: SteadyMs): Record<Kind, Item[]> {
    const arePoolsThere = live[this.#pools].length > 0;
    this.#arePoolsThere = arePoolsThere;
    const inForce = Object.entries(live).map(([name, objects]) => {
      const kind = name as Kind;
      const present = objects as readonly Item[];
      const vanished = this.#kinds.get(kind) ?? new VanishedObjects<Item>();
      this.#kinds.set(kind, vanished);
      let kept = vanished.take(present, now, arePoolsThere);
      if (vanished.ask()) {
        if (this.#lookup) void this.#ask(kind, vanished, this.#lookup);
        else {
          vanished.answer(arePoolsThere || undefined);
          kept = vanished.take(present, now, arePoolsThere);
        }
      }
      return [kind, [...present, ...kept.map((item) => ({ ...item, isRemembered: true }))]];
    });
    return Object.fromEntries(inForce) as Record<Kind, Item[]>;
  }

  /** When the result may change without a new object; undefined if only objects can change it. */
  nextDeadline(): SteadyMs {
    return Math.min(...this.#kinds.values().map((vanished) => vanished.nextDeadline()));
  }

  async #ask(
    kind: Kind,
    vanished: VanishedObjects<Item>,
    { isDefined, changed }: KindLookup<Kind>,
  ): Promise<void> {
    vanished.answer(await isDefined(kind));
    changed();
  }
}
