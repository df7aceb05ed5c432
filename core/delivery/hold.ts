import type { SteadyMs } from "#core/time/mod.ts";
import type { DeliveryFailure } from "./types.ts";

/** What failed must pass for this long before it gets addresses again; twice as long after each relapse. */
const holdMs = { first: 5_000, max: 320_000 };
/** A failure after this time is no relapse. */
const relapseMs = 600_000;

/** Keeps the failure of a node or of one Service for a while after its end, so that addresses do not flap. */
export class Hold {
  failure: DeliveryFailure | undefined;
  since: SteadyMs = -Infinity;
  #holdMs = holdMs.first;
  #failingAt: SteadyMs = -Infinity;

  /** Another failure would be a relapse. */
  isRecent(now: SteadyMs): boolean {
    return now - this.#failingAt < relapseMs;
  }

  update(current: DeliveryFailure | undefined, now: SteadyMs): void {
    if (!current) {
      if (now - this.#failingAt >= this.#holdMs) this.failure = undefined;
      return;
    }
    if (!this.failure) {
      this.since = now;
      this.#holdMs = this.isRecent(now) ? Math.min(2 * this.#holdMs, holdMs.max) : holdMs.first;
      this.failure = current;
    }
    this.#failingAt = now;
  }
}
