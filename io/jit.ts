import type { SteadyMs } from "#core/time/mod.ts";

/** Multiplies the number of calls after which JavaScriptCore compiles a function. */
const restScale = 100_000;

/** A thread has reached a level of load when it has used `excessMs` of CPU time beyond `share` of a core. */
interface Level {
  readonly share: number;
  readonly excessMs: number;
  readonly scale: number;
}

/**
 * A thread at rest uses a fifth of this share, and a scrape or a full collection takes less than the excess. A CPU limit must leave
 * more, or the thread is never busy. Only the hottest functions are compiled, because compiled code stays in memory.
 */
const busy: Level = { share: 0.01, excessMs: 200, scale: 500 };
/** Code that runs a few times for each Service is worth compiling when thousands of them keep the thread working. */
const saturated: Level = { share: 0.3, excessMs: 300, scale: 50 };
/** Starting takes this much, and runs most functions only once. */
const startMs = 1_000;
const intervalMs = 2_000;

/** Tells from a thread's CPU time whether it is busy: a leaky bucket. */
export class ThreadLoad {
  #excessMs = 0;
  #usedMs = startMs;

  constructor(
    private lookedAt: SteadyMs,
    readonly level: Level = busy,
  ) {}

  /** `usedMs` is the CPU time since the thread began. */
  isBusy(usedMs: number, now: SteadyMs): boolean {
    const addedMs = Math.max(0, usedMs - this.#usedMs) - this.level.share * (now - this.lookedAt);
    this.#excessMs = Math.min(Math.max(0, this.#excessMs + addedMs), 2 * this.level.excessMs);
    this.#usedMs = Math.max(usedMs, this.#usedMs);
    this.lookedAt = now;
    return this.#excessMs > this.level.excessMs;
  }
}

/**
 * Lets this thread compile only while it is busy. At rest, compiled code and the compilers' memory would be a quarter of
 * the process, and compiling what runs once a second takes more time than it saves. The data plane's worker does not
 * call this: it would save 6 MiB, but a speaker at rest would use half as much CPU time again.
 */
export function compileOnlyWhileBusy(): void {
  const loads = [busy, saturated].map((level) => new ThreadLoad(performance.now(), level));
  Bun.unsafe.setJITPolicy(restScale);
  lookLater();

  // The probe of the event loop's lag runs at the same multiples of the interval, so both share a wake-up.
  function lookLater(): void {
    setTimeout(look, Math.ceil(intervalMs - (performance.now() % intervalMs))).unref();
  }

  function look(): void {
    const { user, system } = process.threadCpuUsage();
    let scale = restScale;
    for (const load of loads)
      if (load.isBusy((user + system) / 1_000, performance.now())) scale = load.level.scale;
    Bun.unsafe.setJITPolicy(scale);
    lookLater();
  }
}
