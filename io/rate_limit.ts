import type { SteadyMs } from "#core/time/mod.ts";

/** Admits a number of events per window, for work and log lines that another host can cause at will. */
export class RateLimit {
  readonly #countMax: number;
  readonly #windowMs: number;
  #count = 0;
  #startedAt: SteadyMs = -Infinity;

  constructor(countMax: number, windowMs: number) {
    this.#countMax = countMax;
    this.#windowMs = windowMs;
  }

  admit(now: SteadyMs): boolean {
    // A wall clock may go back.
    if (Math.abs(now - this.#startedAt) >= this.#windowMs) {
      this.#startedAt = now;
      this.#count = 0;
    }
    return ++this.#count <= this.#countMax;
  }

  /** The last event was the first one of its window to be refused. */
  get isJustExceeded(): boolean {
    return this.#count === this.#countMax + 1;
  }
}
