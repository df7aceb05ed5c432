/** The relations between the times of a failover (core/time/failover.ts). Each row says that one time must be longer than another. */
import { describe, expect, test } from "bun:test";
import { beatsToTrust, timingOf } from "#core/membership/ring/timing.ts";
import * as times from "#core/time/failover.ts";

/** Linux repeats an ARP or NDP request, and TCP a SYN, after this time. */
const retransmissionMs = 1_000;
/** kube-proxy's `minSyncPeriod`. */
const proxySyncMs = 1_000;
/** Kubernetes may declare a node unreachable this soon after its death. */
const nodeUnreachableMs = 30_000;
/** The kubelet needs about this long to start the next speaker. */
const speakerRestartMs = 10_000;

function relations(t: typeof times, intervalMs: number): [reason: string, longer: number, shorter: number][] {
  const ring = timingOf(intervalMs);
  const detectionMs = ring.silenceMs + ring.aloneMs + ring.verifyMs;
  const trustMs = (1 + beatsToTrust) * intervalMs;
  const rejoinMs = t.reconnectMs + trustMs;
  return [
    [
      "a change of facts needs a heartbeat interval in which a lost datagram is repeated",
      t.factsSpreadMs + 1,
      intervalMs,
    ],
    ["the ring must have trusted a starting speaker before it counts as blocked", t.ringGraceMs, trustMs],
    [
      "a returning node must have resolved its members again before it judges them",
      t.reconnectMs,
      retransmissionMs + intervalMs,
    ],
    [
      "a flooded link must not count as a death after a few lost retransmissions",
      t.heavyLossDelayMs,
      3 * retransmissionMs,
    ],
    [
      "the router must wait for a node on a full link for longer than the ring's extra time",
      t.overloadedBfdDetectionMs,
      t.heavyLossDelayMs,
    ],
    [
      "a flooded member must have had a few retransmissions before memberlist's verdict counts",
      t.memberlistVerdictMs,
      3 * retransmissionMs,
    ],
    [
      "a flooded node must distrust its link until Kubernetes could have declared the silent node unreachable",
      t.floodDistrustMs,
      nodeUnreachableMs,
    ],
    ["without forwarding, a short fault must be over before an address moves", t.waitingDelayMs, rejoinMs],
    [
      "a delayed failover must not count as evidence against the takeover delay",
      t.evidenceLastsMs,
      t.waitingDelayMs + detectionMs,
    ],

    ["an ordinary failover must not count as a lost address", t.replacedWithinMs, detectionMs],
    ["a node that is back must be in the ring before it contests an address", t.contestAfterMs, rejoinMs],
    [
      "the old node must answer while the new one waits for its rules",
      t.handoverLimitMs,
      t.rulesLimitMs + t.factsSpreadMs,
    ],
    [
      "the old node must answer while a new speaker waits for the network check",
      t.handoverLimitMs,
      t.firstVerdictLimitMs + ring.settleMs,
    ],
    [
      "the old node must answer while a new speaker waits for the delivery check",
      t.handoverLimitMs,
      t.firstCheckMaxMs + ring.settleMs,
    ],
    [
      "the old node must answer while the new one waits for its kube-proxy",
      t.handoverLimitMs,
      t.proxyWaitMaxMs + t.factsSpreadMs,
    ],
    [
      "a speaker that ends a handover or rejoins the ring must not be reported as a conflict",
      t.failedSpeakerAnswersMs,
      t.handoverLimitMs + rejoinMs,
    ],
    [
      "the other nodes must have heard a goodbye and claimed the addresses before the speaker ends",
      t.handoverGraceMs,
      2 * t.factsSpreadMs,
    ],
    [
      "a moving address must outwait a kernel that is only just behind",
      t.rulesLimitMs,
      t.mainThreadLateAfterMs,
    ],
    [
      "a new speaker's network check must outlast a lost request and the spread of its result",
      t.firstVerdictLimitMs,
      retransmissionMs + t.factsSpreadMs,
    ],
    ["a new speaker's delivery check must outlast a lost ARP request", t.firstCheckMaxMs, retransmissionMs],

    [
      "kube-proxy must have had a turn before a node gets connections for its new Pod",
      t.proxyDelayMs,
      proxySyncMs,
    ],
    [
      "a node must wait for an ordinary kube-proxy before it announces anyway",
      t.proxyWaitMaxMs,
      t.proxyDelayMs,
    ],
    [
      "a removed Pod must be avoided for longer than any node waits for kube-proxy",
      t.starvedProxyDelayMs,
      t.proxyWaitMaxMs,
    ],

    ["resets must wait until a returning node is in the ring again", t.defaultResetDelayMs, rejoinMs],
    [
      "the hold must not be renewed more often than the worker thread wakes",
      t.holdRenewedEveryMs,
      intervalMs,
    ],
    [
      "one missed renewal must not make the main thread count as late",
      t.mainThreadLateAfterMs,
      2 * t.holdRenewedEveryMs,
    ],
    [
      "a throttled speaker is later than one that has just begun to count as late",
      t.throttledLateMs,
      t.mainThreadLateAfterMs + t.rulesLimitMs,
    ],
    [
      "the kernel must hold resets until a throttled speaker has ended its hold-down",
      t.resetHoldMaxMs,
      t.throttledLateMs + t.defaultResetDelayMs,
    ],
    [
      "every node must know of a joining node before that one gets connections",
      t.joinDelayMs,
      t.factsSpreadMs + retransmissionMs,
    ],
    [
      "a UDP flow that pauses during the hold-down must still be learnt",
      t.udpLearningMs,
      t.defaultResetDelayMs,
    ],
    [
      "forwarding must outlast the restart of a speaker",
      t.restartLimitMs,
      speakerRestartMs + t.firstVerdictLimitMs + t.rulesLimitMs,
    ],
    ["a renewal of the rules must be done before the next one is due", t.rulesRenewedEveryMs, t.rulesLimitMs],
    [
      "the Pods of a node that returns after the hold-down must become ready again",
      t.readinessRestoredWithinMs,
      t.defaultResetDelayMs + rejoinMs,
    ],
    [
      "readiness must not be restored after Kubernetes has removed it too, which leaves no trace",
      nodeUnreachableMs,
      t.readinessRestoredWithinMs + t.waitingDelayMs + detectionMs,
    ],

    [
      "the failures that start flap damping must fit into the window, also with a damping between them",
      t.flapWindowMs,
      t.dampedFromFlaps * t.dampingFirstMs,
    ],
    [
      "a damped node must be stable for longer than its addresses need to move",
      t.dampingFirstMs,
      t.handoverLimitMs + t.defaultResetDelayMs,
    ],
    ["flap damping must be able to grow", t.dampingMaxMs, 2 * t.dampingFirstMs],
  ];
}

function brokenBy(t: typeof times, intervalMs: number): string[] {
  return relations(t, intervalMs).flatMap(([reason, longer, shorter]) =>
    longer > shorter ? [] : `${reason}, but ${longer} ms is not longer than ${shorter} ms`,
  );
}

describe.each([...times.ringIntervalsMs])("with heartbeats every %d ms", (intervalMs) => {
  test("the times keep their relations", () => {
    expect(brokenBy(times, intervalMs)).toEqual([]);
  });
});

test("a time that is not derived from another one breaks a relation when it is far too short", () => {
  const derived = ["checkSlackMs", "winnerTrackedMs", "deadNodeTimeoutMs", "dampedCountKeptMs"];
  const unbounded = Object.entries(times)
    .filter(([name, value]) => name.endsWith("Ms") && typeof value === "number" && !derived.includes(name))
    .filter(([name, value]) => brokenBy({ ...times, [name]: value / 10 }, 150).length === 0);
  expect(unbounded).toEqual([]);
});
