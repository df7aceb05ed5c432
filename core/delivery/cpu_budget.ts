import type { SteadyMs } from "#core/time/mod.ts";

/**
 * A packet of the check costs about 0.5 ms of CPU time in both threads and the kernel, so the check takes a sixth of the
 * limit.
 */
const packetsPerMillicoreSecond = 0.3;
/** The lowest rate, however small the limit is. The attempts that run in every interval need a part of it. */
const packetsPerSecondMin = 20;
/** Unused budget accumulates for this long at most. */
const savedMaxMs = 2_000;
/** The estimated cost of one check attempt. Most attempts send a single packet. */
const packetsPerAttempt = 8;

/**
 * A token bucket that limits the delivery check under the container's CPU limit. A speaker that has used up that limit
 * answers ARP and sends heartbeats late. Its checks then time out and are repeated, so without a budget it would never
 * recover.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */
export class CpuBudget {
  readonly #msPerPacket: number;
  /** The time by which the budget covers all packets that have been sent. */
  #paidAt: SteadyMs = -Infinity;

  constructor(limitMillicores: number) {
    this.#msPerPacket = 1_000 / Math.max(packetsPerSecondMin, limitMillicores * packetsPerMillicoreSecond);
  }

  /** The time at which the bucket is half full, so that a wake-up is worth its own cost. */
  get refilledAt(): SteadyMs {
    return this.#paidAt + savedMaxMs / 2;
  }

  /** Returns how many check attempts may begin now. */
  attempts(now: SteadyMs): number {
    return Math.max(
      0,
      Math.floor(Math.min(now - this.#paidAt, savedMaxMs) / this.#msPerPacket / packetsPerAttempt),
    );
  }

  /** Charges for packets. The debt is limited, so that canaries that keep failing do not stop all other attempts for long. */
  spend(packets: number, now: SteadyMs): void {
    const paidAt = Math.max(this.#paidAt, now - savedMaxMs) + packets * this.#msPerPacket;
    this.#paidAt = Math.min(paidAt, now + 2 * savedMaxMs);
  }
}
