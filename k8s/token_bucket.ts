import type { SteadyMs } from "#core/time/mod.ts";

/** A rate limit: `burst` at once, then one for each `refillMs`. */
export class TokenBucket {
  #tokens: number;
  #filledAt: SteadyMs;

  constructor(
    private readonly burst: number,
    private readonly refillMs: number,
    nowMs: SteadyMs,
  ) {
    this.#tokens = burst;
    this.#filledAt = nowMs;
  }

  /** Whether all tokens are available again. */
  isFull(nowMs: SteadyMs): boolean {
    return this.#tokens + Math.max(0, nowMs - this.#filledAt) / this.refillMs >= this.burst;
  }

  /** Takes a token; false if none is left. */
  take(nowMs: SteadyMs): boolean {
    this.#tokens = Math.min(this.burst, this.#tokens + Math.max(0, nowMs - this.#filledAt) / this.refillMs);
    this.#filledAt = nowMs;
    if (this.#tokens < 1) return false;
    this.#tokens--;
    return true;
  }
}
