import type { SteadyMs } from "#core/time/mod.ts";

/** A try costs about 0.5 ms of CPU time in both threads and the kernel, so the check takes a sixth of the limit. */
const triesPerMillicoreSecond = 0.3;
/** A second. The canaries need a part of it. */
const triesMin = 20;
const savedMaxMs = 2_000;
/** What a trial may come to. Most have one try. */
const triesPerTrial = 8;

/**
 * How many trials may begin under a CPU limit. A speaker that has used up its limit answers ARP and sends heartbeats late. Its
 * checks then time out and are repeated, so it would never recover.
 */
export class CpuBudget {
  readonly #msPerTry: number;
  /** The tries so far are paid for at this time. */
  #paidAt: SteadyMs = -Infinity;

  constructor(limitMillicores: number) {
    this.#msPerTry = 1_000 / Math.max(triesMin, limitMillicores * triesPerMillicoreSecond);
  }

  /** When a step is worth its own cost. */
  get refilledAt(): SteadyMs {
    return this.#paidAt + savedMaxMs / 2;
  }

  trials(now: SteadyMs): number {
    return Math.max(0, Math.floor(Math.min(now - this.#paidAt, savedMaxMs) / this.#msPerTry / triesPerTrial));
  }

  /** A debt is forgiven in part, because canaries that keep failing must not stop all other trials for long. */
  spend(tries: number, now: SteadyMs): void {
    const paidAt = Math.max(this.#paidAt, now - savedMaxMs) + tries * this.#msPerTry;
    this.#paidAt = Math.min(paidAt, now + 2 * savedMaxMs);
  }
}
