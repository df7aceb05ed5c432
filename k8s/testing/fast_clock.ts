import type { Clock } from "#clock/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";

/** The real clock, accelerated by a factor: tests with real sockets need not wait for pauses of seconds. */
export class FastClock implements Clock {
  readonly #startedAt = Date.now();
  readonly #origin = performance.now();

  constructor(private readonly speed: number) {}

  now(): WallMs {
    return this.#time();
  }

  steady(): SteadyMs {
    return this.#time();
  }

  after(delayMs: number, callback: () => void): () => void {
    const timer = setTimeout(callback, Math.min(delayMs / this.speed, 2 ** 31 - 1));
    return () => clearTimeout(timer);
  }

  random(): number {
    return Math.random();
  }

  #time(): number {
    return this.#startedAt + (performance.now() - this.#origin) * this.speed;
  }
}
