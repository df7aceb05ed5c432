import { type Clock, systemClock } from "#clock/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";

/** A clock for tests: time passes only by {@link advance}, and random() returns a fixed number. */
export class ManualClock implements Clock {
  #now: SteadyMs;
  /** How far the wall clock was set away from the steady clock. */
  #setByMs = 0;
  /** In the order of their creation, which decides between equal times. */
  readonly #timers = new Set<{ at: SteadyMs; callback: () => void }>();
  #random = 0;

  constructor(nowMs = 1_000_000) {
    this.#now = nowMs;
  }

  now(): WallMs {
    return this.#now + this.#setByMs;
  }

  steady(): SteadyMs {
    return this.#now;
  }

  /** Sets the wall clock: no time passes. */
  setWall(byMs: number): void {
    this.#setByMs += byMs;
  }

  random(): number {
    return this.#random;
  }

  setRandom(value: number): void {
    this.#random = value;
  }

  after(delayMs: number, callback: () => void): () => void {
    const timer = { at: this.#now + delayMs, callback };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  /** Milliseconds to the nearest timer; undefined without one. */
  nextMs(): number | undefined {
    const at = Math.min(...this.#timers.values().map((timer) => timer.at));
    return Number.isFinite(at) ? at - this.#now : undefined;
  }

  /** Runs everything that is ready, then lets time pass, timer by timer. */
  async advance(byMs: number, runReady: () => Promise<void> = settle): Promise<void> {
    const until = this.#now + byMs;
    await runReady();
    for (;;) {
      const [next] = [...this.#timers].filter((timer) => timer.at <= until).sort((a, b) => a.at - b.at);
      if (!next) break;
      this.#timers.delete(next);
      this.#now = Math.max(this.#now, next.at);
      next.callback();
      await runReady();
    }
    this.#now = until;
  }
}

/** Waits until no promise or stream can continue; no time passes. */
export async function settle(): Promise<void> {
  for (let turn = 0; turn < 5; turn++) await new Promise<void>((resolve) => setImmediate(resolve));
}

/** The real clock, accelerated by a factor: tests with real sockets need not wait for pauses of seconds. */
export function fastClock(speed: number): Clock {
  const startedAt = Date.now();
  const origin = performance.now();
  const time = (): number => startedAt + (performance.now() - origin) * speed;
  const after: Clock["after"] = (delayMs, callback) =>
    systemClock.after(Math.min(delayMs / speed, 2 ** 31 - 1), callback);
  return { ...systemClock, now: time, steady: time, after };
}
