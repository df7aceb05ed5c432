import type { WallMs } from "#core/time/mod.ts";

/**
 * At most one poke per topic and interval: the first is sent at once, later ones within the interval become one at its
 * end. Time is an argument; the hub owns the timers.
 */
export class PokeThrottle {
  readonly #intervalMs: number;
  readonly #sentAt = new Map<string, WallMs>();
  readonly #waiting = new Set<string>();

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  /** 0: send now. A number: call {@link due} after so many ms. Undefined: a poke is already scheduled. */
  changed(topic: string, now: WallMs): number | undefined {
    if (this.#waiting.has(topic)) return undefined;
    const sentAt = this.#sentAt.get(topic);
    const waitMs = sentAt === undefined ? 0 : Math.min(this.#intervalMs, sentAt + this.#intervalMs - now);
    if (waitMs > 0) {
      this.#waiting.add(topic);
      return waitMs;
    }
    this.#sentAt.set(topic, now);
    return 0;
  }

  /** The delayed poke is sent now. */
  due(topic: string, now: WallMs): void {
    this.#waiting.delete(topic);
    this.#sentAt.set(topic, now);
  }
}
