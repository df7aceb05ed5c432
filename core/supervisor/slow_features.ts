import type { Moment, SteadyMs, WallMs } from "#core/time/mod.ts";

/** A failover should be complete within this time. It is also far above the pause for a garbage collection. */
const slowMs = 1_000;
const rememberedMs = 600_000;

/** A feature that has recently kept the event loop from turning. */
export interface SlowFeature {
  readonly feature: string;
  /** The most CPU time that the feature has used in one turn. */
  readonly cpuMs: number;
  readonly since: WallMs;
}

/** Remembers each slow feature until it has had no slow turn for 10 minutes. Call {@link tick} at {@link nextDeadline}. */
export class SlowFeatures {
  readonly #records = new Map<string, { slow: SlowFeature; forgetAt: SteadyMs }>();

  /** Takes the CPU time that a feature has used in one turn of the event loop. Returns whether that is too much. */
  noteTurn(feature: string, cpuMs: number, now: Moment): boolean {
    if (cpuMs < slowMs) return false;
    const { cpuMs: longestMs = 0, since = Math.round(now.wallMs) } = this.#records.get(feature)?.slow ?? {};
    const slow = { feature, cpuMs: Math.max(longestMs, Math.round(cpuMs)), since };
    this.#records.set(feature, { slow, forgetAt: now.steadyMs + rememberedMs });
    return true;
  }

  list(): SlowFeature[] {
    return Array.from(this.#records.values(), ({ slow }) => slow);
  }

  nextDeadline(): SteadyMs {
    return Math.min(...this.#records.values().map(({ forgetAt }) => forgetAt));
  }

  tick(now: SteadyMs): void {
    for (const [feature, { forgetAt }] of this.#records) if (forgetAt <= now) this.#records.delete(feature);
  }
}
