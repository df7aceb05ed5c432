import type { SteadyMs } from "#core/time/mod.ts";

interface Named {
  readonly metadata: { readonly name: string };
}

/** Time to restore the other objects of a backup, once the first object of a lost kind is back. */
const restoreMs = 60_000;

interface Vanished<Item> {
  readonly item: Item;
  /** Lost: the API server reported that the kind is gone too. Asked: it has not answered yet. */
  state: "vanished" | "asked" | "lost";
}

/**
 * Objects of one kind that are no longer in the API. Someone deleted them, or an upgrade deleted their
 * CustomResourceDefinition and with it all objects. Only the API server knows which, so it is asked, and they stay in
 * force until it answers. Objects that were lost with their kind stay in force until they are restored.
 *
 * ```ts
 * const kept = vanished.take(present, now);
 * if (vanished.ask()) vanished.answer(await isDefined(client, kind)); // then take again
 * ```
 */
export class VanishedObjects<Item extends Named> {
  #present = new Map<string, Item>();
  readonly #vanished = new Map<string, Vanished<Item>>();
  #restoringSince: SteadyMs | undefined;

  /**
   * Takes the current objects, with the time of the monotonic clock, and returns the missing ones that stay in force.
   * `isRestoring`: the objects that belong to these are back.
   */
  take(present: readonly Item[], now: SteadyMs, isRestoring = present.length > 0): Item[] {
    const before = this.#present;
    this.#present = new Map(present.map((item) => [item.metadata.name, item]));
    for (const [name, item] of before) {
      if (!this.#present.has(name)) this.#vanished.set(name, { item, state: "vanished" });
    }
    for (const name of this.#present.keys()) this.#vanished.delete(name);
    if (isRestoring && this.isHolding) this.#restoringSince ??= now;
    else this.#restoringSince = undefined;
    if (now >= this.nextDeadline()) this.#endRestoring();
    return [...this.#vanished.values()].map(({ item }) => item);
  }

  /** Whether objects are in force because they were lost with their kind. */
  get isHolding(): boolean {
    return this.#has("lost");
  }

  /** Returns true if the caller should ask the API server whether the kind is still defined. */
  ask(): boolean {
    if (this.#has("asked") || !this.#has("vanished")) return false;
    for (const vanished of this.#vanished.values())
      if (vanished.state === "vanished") vanished.state = "asked";
    return true;
  }

  /** Undefined: the speaker may not ask. Then losing all objects counts as losing the kind. */
  answer(isDefined: boolean | undefined): void {
    const wereDeleted = isDefined ?? this.#present.size > 0;
    for (const [name, vanished] of this.#vanished) {
      if (vanished.state !== "asked") continue;
      if (wereDeleted) this.#vanished.delete(name);
      else vanished.state = "lost";
    }
    // The kind still exists, so the last object was deleted on purpose.
    if (wereDeleted && this.#present.size === 0) this.#drop("lost");
  }

  /** When lost objects are given up; undefined if that does not depend on time alone. */
  nextDeadline(): SteadyMs {
    return (this.#restoringSince ?? Infinity) + restoreMs;
  }

  #endRestoring(): void {
    this.#restoringSince = undefined;
    if (this.#present.size > 0) this.#drop("lost");
    // The kind may not be back yet.
    else for (const vanished of this.#vanished.values()) vanished.state = "vanished";
  }

  #has(state: Vanished<Item>["state"]): boolean {
    return this.#vanished.values().some((vanished) => vanished.state === state);
  }

  #drop(state: Vanished<Item>["state"]): void {
    for (const [name, vanished] of this.#vanished) if (vanished.state === state) this.#vanished.delete(name);
  }
}
