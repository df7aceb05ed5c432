import type { SteadyMs } from "#core/time/mod.ts";

export interface BudgetLimits {
  /** The share of one core that may be used in the long run. */
  readonly share: number;
  /** How much CPU time may be used beyond the share after a rest. */
  readonly burstMs: number;
  /** No pause is longer, however much was used. */
  readonly pauseMaxMs: number;
}

/** Says how long to pause so that some work stays within a share of a core: a leaky bucket. */
export class CpuBudget {
  #excessMs = 0;
  #leakedAt: SteadyMs = 0;

  constructor(private readonly limits: BudgetLimits) {}

  spend(cpuMs: number, now: SteadyMs): void {
    const { share, burstMs, pauseMaxMs } = this.limits;
    this.#excessMs = Math.min(this.#excessAt(now) + cpuMs, burstMs + share * pauseMaxMs);
    this.#leakedAt = now;
  }

  pauseMs(now: SteadyMs): number {
    return Math.max(0, this.#excessAt(now) - this.limits.burstMs) / this.limits.share;
  }

  #excessAt(now: SteadyMs): number {
    return Math.max(0, this.#excessMs - this.limits.share * (now - this.#leakedAt));
  }
}
