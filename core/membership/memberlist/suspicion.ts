import type { SteadyMs } from "#core/time/mod.ts";
import { suspicionLastsMs } from "./formulas.ts";

export interface SuspicionLimits {
  /** Independent accusers that shorten the time to its minimum. */
  readonly wanted: number;
  readonly minMs: number;
  readonly maxMs: number;
}

/** The time that a suspect has to refute: long at first, shorter with each independent accuser (Lifeguard). */
export class Suspicion {
  /** The accusers; the first one does not count as a confirmation. */
  readonly #accusers: Set<string>;
  #putOffUntil: SteadyMs = 0;

  constructor(
    from: string,
    private readonly limits: SuspicionLimits,
    private readonly startedAt: SteadyMs,
  ) {
    this.#accusers = new Set([from]);
  }

  get accusers(): readonly string[] {
    return [...this.#accusers];
  }

  /** When the suspect is declared dead. */
  get deadline(): SteadyMs {
    const { wanted, minMs, maxMs } = this.limits;
    const lasts = suspicionLastsMs(this.#accusers.size - 1, wanted, minMs, maxMs);
    return Math.max(this.startedAt + lasts, this.#putOffUntil);
  }

  /** True if this accuser is new and should be passed on. */
  confirm(from: string): boolean {
    if (this.#accusers.size > this.limits.wanted || this.#accusers.has(from)) return false;
    this.#accusers.add(from);
    return true;
  }

  /** Gives more time: the suspect is alive in the ring of watchers, or this node was not listening. */
  putOff(until: SteadyMs): void {
    this.#putOffUntil = Math.max(this.#putOffUntil, until);
  }

  /** Gives the minimum time again. */
  putOffFrom(now: SteadyMs): void {
    this.putOff(now + this.limits.minMs);
  }
}
