/** The times of the election in milliseconds, all derived from the Lease's duration. */
export interface LeaseTiming {
  /** A standby waits this long after it saw the last renewal. */
  readonly leaseMs: number;
  /**
   * A leader stops this long after its last renewal began. The rest up to `leaseMs` allows for clock drift and late
   * writes.
   */
  readonly renewDeadlineMs: number;
  /** Between two renewals; up to a fifth is added at random. */
  readonly renewEveryMs: number;
  /** After a failure, plus up to half of it at random. */
  readonly retryMs: number;
  /** Time limit of a request for the Lease. */
  readonly requestMs: number;
  /** Time limit of a leader's other writes: they end well within `leaseMs - renewDeadlineMs` after it has stopped. */
  readonly writeMs: number;
}

/**
 * 30 s: one write in ten seconds, and a takeover at most 30 s after a crash (docs/decisions/011-elect-one-controller-by-a-lease.md).
 */
export const defaultLeaseMs = 30_000;
export const leaseMsMin = 3_000;

/**
 * client-go's 15, 10 and 2 s have the same ratio 3 : 2. It renews at each retry; here a renewal takes place after a
 * third.
 */
export function timingOf(leaseMs: number): LeaseTiming {
  return {
    leaseMs,
    renewDeadlineMs: (leaseMs * 2) / 3,
    renewEveryMs: leaseMs / 3,
    retryMs: leaseMs / 15,
    // The first request also opens the connection.
    requestMs: Math.max(leaseMs / 10, 1_000),
    writeMs: leaseMs / 6,
  };
}
