import type { SteadyMs } from "#core/time/mod.ts";
import type { DeliveryFailure } from "./types.ts";

/** How long the check must pass before addresses return. The time doubles with each relapse. */
const dampingMs = { first: 5_000, max: 320_000 };
/** A failure counts as a relapse if it comes within this time after the last one. */
const relapseMs = 600_000;

/**
 * Flap damping for the delivery check: keeps the failure of a node or of one Service in effect for a while after it has
 * ended.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */
export class FailureDamping {
  /** The failure that is in effect. */
  failure: DeliveryFailure | undefined;
  /** When the last failure began. */
  since: SteadyMs = -Infinity;
  #dampingMs = dampingMs.first;
  #failingAt: SteadyMs = -Infinity;

  /** Returns whether another failure would count as a relapse. */
  isRecent(now: SteadyMs): boolean {
    return now - this.#failingAt < relapseMs;
  }

  /** Takes the latest check result: a failure, or undefined if the check passes. */
  update(current: DeliveryFailure | undefined, now: SteadyMs): void {
    if (!current) {
      if (now - this.#failingAt >= this.#dampingMs) this.failure = undefined;
      return;
    }
    if (!this.failure) {
      this.since = now;
      this.#dampingMs = this.isRecent(now) ? Math.min(2 * this.#dampingMs, dampingMs.max) : dampingMs.first;
      this.failure = current;
    }
    this.#failingAt = now;
  }
}
