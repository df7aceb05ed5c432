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
  #arePoolsThere = false;
  readonly #kinds = new Map<Kind, VanishedObjects<Item>>();

  constructor(
    private readonly pools: Kind,
    private readonly lookup: KindLookup<Kind>,
  ) {}

  /** True if all pools were lost with their kind, and the old configuration is still in force. */
  get isHolding(): boolean {
    return !this.#arePoolsThere && (this.#kinds.get(this.pools)?.isHolding ?? false);
  }

  /** Takes the current objects, with the time of the monotonic clock, and returns those in force. */
  take(live: Readonly<Record<Kind, readonly Item[]>>, now: SteadyMs): Record<Kind, Item[]> {
    this.#arePoolsThere = live[this.pools].length > 0;
    const inForce = (Object.keys(live) as Kind[]).map((kind) => {
      const vanished = this.#kinds.getOrInsertComputed(kind, () => new VanishedObjects());
      const kept = vanished.take(live[kind], now, this.#arePoolsThere);
      if (vanished.ask()) void this.#ask(kind, vanished);
      return [kind, [...live[kind], ...kept.map((item) => ({ ...item, isRemembered: true }))]];
    });
    return Object.fromEntries(inForce) as Record<Kind, Item[]>;
  }

  /** When the result may change without a new object; Infinity if only objects can change it. */
  nextDeadline(): SteadyMs {
    return Math.min(...this.#kinds.values().map((vanished) => vanished.nextDeadline()));
  }

  async #ask(kind: Kind, vanished: VanishedObjects<Item>): Promise<void> {
    vanished.answer(await this.lookup.isDefined(kind));
    this.lookup.changed();
  }
}
