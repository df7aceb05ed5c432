import { checkDampingMs, dampingAfterRelapse, relapseWithinMs, type SteadyMs } from "#core/time/mod.ts";
import type { DeliveryFailure } from "./types.ts";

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
  #dampingMs: number = checkDampingMs.least;
  #failingAt: SteadyMs = -Infinity;

  /** Returns whether another failure would count as a relapse. */
  isRecent(now: SteadyMs): boolean {
    return now - this.#failingAt < relapseWithinMs;
  }

  /** Takes the latest check result: a failure, or undefined if the check passes. */
  update(current: DeliveryFailure | undefined, now: SteadyMs): void {
    if (!current) {
      if (now - this.#failingAt >= this.#dampingMs) this.failure = undefined;
      return;
    }
    if (!this.failure) {
      this.since = now;
      this.#dampingMs = this.isRecent(now) ? dampingAfterRelapse(this.#dampingMs) : checkDampingMs.least;
      this.failure = current;
    }
    this.#failingAt = now;
  }
}
