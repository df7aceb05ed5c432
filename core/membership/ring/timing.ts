/* The constants and timeouts of the heartbeat ring, which failure_detector.ts explains. */
import { floodDistrustMs } from "#core/time/mod.ts";

/* A monitoring node suspects a member after this many intervals without a sign of life. */
export const silentIntervals = 4;
/** A newly started speaker is trusted after this many heartbeats in a row. */
export const beatsToTrust = 5;
/** The number of nodes that monitor each node. In a ring of up to six members, all monitor each other. */
export const monitorsPerNode = 5;

/** All timeouts of the ring. They are derived from the interval of the heartbeats. */
export type Timing = ReturnType<typeof timingOf>;

export function timingOf(intervalMs: number, takeoverDelayMs = 0) {
  const silenceMs = silentIntervals * intervalMs;
  return {
    intervalMs,
    /** A monitored node without a sign of life for this long is suspected, and reported to its other monitoring nodes. */
    silenceMs,
    /** The suspicion starts this much later (`--takeover-delay`). */
    takeoverDelayMs,
    /** This time is 0 in safe mode. */
    floodDistrustMs,
    /** A monitored node is probed after this long without a sign of life. */
    probeMs: 1.5 * intervalMs,
    /**
     * If most monitored nodes have given no sign of life for this long, this node doubts its own link, and asks its gateway.
     */
    doubtMs: 2.5 * intervalMs,
    /** A member that this node has just begun to monitor is suspected if it does not answer within this time. */
    adoptionMs: 2 * intervalMs,
    /** How long a node that suspects a member waits for other monitoring nodes to agree or to object. */
    aloneMs: 2 * intervalMs,
    /** How long the last probes may take before a member is declared dead. */
    verifyMs: Math.min(50, intervalMs / 2),
    /** If a timer fires later than this, this node was not listening. */
    lateMs: intervalMs / 2,
    /** The longest startup: one heartbeat, the heartbeats that make a run trusted, and the timeout for a dead member. */
    settleMs: (1 + beatsToTrust + silentIntervals) * intervalMs,
    /** How long an answer of the gateway counts. */
    gatewayValidMs: silenceMs,
    /**
     * How long an answer on memberlist's port counts. A late speaker has as much time there as for its heartbeats. If the member
     * fails within this time, memberlist has to detect that.
     */
    answerValidMs: silenceMs,
  };
}
