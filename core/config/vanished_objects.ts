import type { SteadyMs } from "#core/time/mod.ts";

interface Named {
  readonly metadata: { readonly name: string };
}

/** How long the user has to restore the rest of a backup, once its first object is back. */
const restoreMs = 60_000;

interface Vanished<Item> {
  readonly item: Item;
  /**
   * A missing object starts as "vanished", and is "asked" while the question to the API server is open. It becomes "lost" if
   * the answer is that its kind is gone too.
   */
  state: "vanished" | "asked" | "lost";
}

/**
 * Keeps the configuration objects of one kind in force when they disappear together with their CustomResourceDefinition.
 *
 * An upgrade that deletes the definition deletes all its objects, which would take every address down. In a watch, that
 * looks the same as a deletion on purpose. A missing object therefore stays in force until the API server has said whether
 * the kind still exists. If it does, the object is dropped. Otherwise the object stays until the user restores a backup.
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
   * Records the objects that exist now, and returns the missing ones that stay in force. `isRestoring` says that a restore
   * has begun, which starts the deadline for the lost objects. A speaker sets it for every kind once a pool is back.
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

  /**
   * Records whether the kind is still defined, and drops the objects that were deleted on purpose. Pass undefined if the
   * process has no permission to ask. The kind then counts as lost if all its objects are gone.
   */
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

  /** Returns when the time for a restore ends and `take` must be called again, or Infinity if no restore has begun. */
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
