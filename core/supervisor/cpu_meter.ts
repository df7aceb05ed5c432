/*
 * Attributes a thread's CPU time to its features.
 *
 * Elapsed time would blame the wrong one: on a node without spare CPU time, a call of 5 ms can last for seconds. Reading the
 * CPU time around each call is too expensive, because it is a system call, and most calls of a feature take microseconds. The
 * meter therefore looks at the monotonic clock whenever the running feature changes, and reads the CPU time only if 2 ms have
 * passed since the last reading. The feature that was running gets the difference. A long call is thus measured to within 2 ms,
 * and a long series of short calls is sampled, as a profiler does.
 */
import type { SteadyMs } from "#core/time/mod.ts";

const sampleMs = 2;

export interface ThreadClocks {
  steady(): SteadyMs;
  /** The CPU time that the thread has used. */
  cpuMs(): number;
}

export class CpuMeter {
  #running: string | undefined;
  #readAt: SteadyMs = -Infinity;
  #cpuMs = 0;

  constructor(
    private readonly clocks: ThreadClocks,
    private readonly charge: (feature: string, cpuMs: number) => void,
  ) {}

  /** Runs `work` as that feature. The time of another feature that it calls counts only for that other one. */
  measure<Result>(feature: string, work: () => Result): Result {
    const caller = this.#running;
    this.#switchTo(feature);
    try {
      return work();
    } finally {
      this.#switchTo(caller);
    }
  }

  #switchTo(next: string | undefined): void {
    const feature = this.#running;
    this.#running = next;
    const now = this.clocks.steady();
    if (now - this.#readAt < sampleMs) return;
    const before = this.#cpuMs;
    this.#readAt = now;
    this.#cpuMs = this.clocks.cpuMs();
    if (feature !== undefined && this.#cpuMs > before) this.charge(feature, this.#cpuMs - before);
  }
}

export type Meter = Pick<CpuMeter, "measure">;

/** The meter of a thread whose features are not measured. */
export const noMeter: Meter = { measure: (_, work) => work() };
