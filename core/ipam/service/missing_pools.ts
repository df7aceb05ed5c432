/**
 * Pools that are known only from the annotations of Services, because they were deleted before the process started. As
 * long as there is no pool at all, their Services keep their addresses: an upgrade may have deleted the pools, and they
 * have yet to be restored.
 */
export class MissingPools {
  readonly #restoreMs: number;
  /** Infinity while there is no pool at all. */
  readonly #deadlines = new Map<string, number>();
  #present: ReadonlySet<string> = new Set();

  /** `restoreMs`: time to restore the missing pools once there are pools again. */
  constructor(restoreMs: number) {
    this.#restoreMs = restoreMs;
  }

  get names(): ReadonlySet<string> {
    return new Set(this.#deadlines.keys());
  }

  /** `present`: pools that exist, or stay in force though deleted. */
  update(present: ReadonlySet<string>, now: number): void {
    this.#present = present;
    for (const [name, deadline] of this.#deadlines) {
      if (present.has(name)) this.#deadlines.delete(name);
      else if (present.size > 0 && deadline === Number.POSITIVE_INFINITY) {
        this.#deadlines.set(name, now + this.#restoreMs);
      }
    }
    this.expire(now);
  }

  /** A Service's annotation names this pool. Returns true if the pool is therefore found missing. */
  sees(name: string, now: number): boolean {
    if (this.#present.has(name) || this.#deadlines.has(name)) return false;
    this.#deadlines.set(name, this.#present.size === 0 ? Number.POSITIVE_INFINITY : now + this.#restoreMs);
    this.expire(now);
    return this.#deadlines.has(name);
  }

  /** Drops pools whose time is over; returns true if there were any. */
  expire(now: number): boolean {
    if (this.#deadlines.size === 0) return false;
    const over = [...this.#deadlines].filter(([, deadline]) => deadline <= now);
    for (const [name] of over) this.#deadlines.delete(name);
    return over.length > 0;
  }

  nextDeadline(): number | undefined {
    if (this.#deadlines.size === 0) return undefined;
    const least = Math.min(...this.#deadlines.values());
    return Number.isFinite(least) ? least : undefined;
  }
}
