import { type Clock, Deadline, momentOf } from "#clock/mod.ts";
import { CpuMeter, type SlowFeature, SlowFeatures } from "#core/supervisor/mod.ts";
import { type Logger, threadUserMs } from "#io/mod.ts";
import type { Version } from "./status.ts";

interface Runtime {
  readonly clock: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly version: Version;
}

/** Measures the CPU time of the main thread's parts and drivers, and reports those that keep its event loop from turning. */
export class FeatureTimes {
  /** No feature counts as slow while the speaker starts, because it then handles all Services at once. */
  isStarting: () => boolean = () => true;
  readonly meter: CpuMeter;
  /** The CPU time of each feature since the speaker's start. */
  readonly totalsMs = new Map<string, number>();
  readonly #turnMs = new Map<string, number>();
  readonly #slow = new SlowFeatures();
  readonly #forgetting: Deadline;

  constructor(
    private readonly runtime: Runtime,
    cpuMs: () => number = threadUserMs,
  ) {
    const { clock, signal } = runtime;
    this.meter = new CpuMeter({ steady: () => clock.steady(), cpuMs }, (feature, ms) =>
      this.#add(feature, ms),
    );
    this.#forgetting = new Deadline(clock, signal, () => {
      this.#slow.tick(clock.steady());
      this.#publish();
    });
  }

  /** Returns undefined if no feature is slow. */
  slowFeatures(): SlowFeature[] | undefined {
    const slow = this.#slow.list();
    return slow.length > 0 ? slow : undefined;
  }

  #add(feature: string, cpuMs: number): void {
    if (this.#turnMs.size === 0) {
      const wasStarting = this.isStarting();
      setImmediate(() => this.#endTurn(wasStarting));
    }
    for (const sums of [this.#turnMs, this.totalsMs]) sums.set(feature, (sums.get(feature) ?? 0) + cpuMs);
  }

  #endTurn(wasStarting: boolean): void {
    const { clock, log } = this.runtime;
    const turn = [...this.#turnMs];
    this.#turnMs.clear();
    if (wasStarting) return;
    for (const [feature, cpuMs] of turn) {
      if (!this.#slow.noteTurn(feature, cpuMs, momentOf(clock))) continue;
      log.warn("a feature has held the main thread for too long", { feature, cpuMs: Math.round(cpuMs) });
      this.#publish();
    }
  }

  #publish(): void {
    this.#forgetting.set(this.#slow.nextDeadline());
    this.runtime.version.bump();
  }
}
