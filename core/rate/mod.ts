/**
 * The rate limit of all parts: a token bucket for each key, in a cache of limited size.
 *
 * ```ts
 * const limit = new RateLimit({ capacity: 1, refillMs: 1_000 });
 * [limit.admit(0), limit.admit(999), limit.admit(1_000)]; // [true, false, true]
 * ```
 */
import type { SteadyMs, WallMs } from "#core/time/mod.ts";

export class RateLimit<Time extends WallMs | SteadyMs = SteadyMs> {
  /** The least recently used comes first. `owedMs` is how long it takes to fill again. */
  readonly #buckets = new Map<string, { owedMs: number; at: Time }>();

  /** `capacity` attempts at once, then one more every `refillMs`. `keysMax` is 1 by default. */
  constructor(private readonly options: { capacity: number; refillMs: number; keysMax?: number }) {}

  get size(): number {
    return this.#buckets.size;
  }

  admit(now: Time, key = ""): boolean {
    return this.take(key, now) === 0;
  }

  /** Takes one attempt; returns 0, or the milliseconds until the next one is allowed. */
  take(key: string, now: Time): number {
    const { capacity, refillMs, keysMax = 1 } = this.options;
    const owedMs = this.#owedMs(key, now);
    const waitMs = Math.max(0, Math.ceil(owedMs - (capacity - 1) * refillMs));
    setNewest(this.#buckets, key, { owedMs: waitMs > 0 ? owedMs : owedMs + refillMs, at: now }, keysMax);
    return waitMs;
  }

  /** Gives an attempt back after a success: only failures count. */
  refund(key: string): void {
    const bucket = this.#buckets.get(key);
    if (bucket) bucket.owedMs -= this.options.refillMs;
  }

  /** Frees the memory of keys that have all their attempts again. */
  prune(now: Time): void {
    for (const key of this.#buckets.keys()) if (this.#owedMs(key, now) === 0) this.#buckets.delete(key);
  }

  /** A wall clock may go back. */
  #owedMs(key: string, now: Time): number {
    const bucket = this.#buckets.get(key);
    return bucket ? Math.max(0, bucket.owedMs - Math.max(0, now - bucket.at)) : 0;
  }
}

/** Makes the entry the newest of a cache, and drops the oldest beyond `sizeMax`. */
export function setNewest<Key, Value>(cache: Map<Key, Value>, key: Key, value: Value, sizeMax: number): void {
  cache.delete(key);
  cache.set(key, value);
  if (cache.size > sizeMax) cache.delete(cache.keys().next().value as Key);
}
