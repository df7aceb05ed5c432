/*
 * The times of a failover that depend on each other. A time that follows from another one is derived here, and
 * tests/failover_times_test.ts checks every other relation, with its reason, for each interval of the heartbeats. The ring's own
 * timeouts are multiples of that interval (core/membership/ring/timing.ts). ARCHITECTURE.md shows the order of the events.
 */

// Detection

/** The choices of `--ring-interval`. With them, all speakers know of a crash after 0.2, 0.4, 0.6 or 1.1 s. */
export const ringIntervalsMs = [50, 100, 150, 300] as const;
/** How long a periodic check of the worker thread may wait for a turn that a heartbeat causes anyway. */
export const checkSlackMs: number = Math.max(...ringIntervalsMs);
/** A change of a node's facts reaches all other speakers within this time. */
export const factsSpreadMs = 300;
/** How long the ring has to receive heartbeats from one of our speakers that memberlist reports alive. */
export const ringGraceMs = 3_000;
/**
 * How long a node gives no verdict after its link has returned. Its kernel has lost the members' MAC addresses, so without the pause it
 * would declare the others dead, and take their addresses.
 */
export const reconnectMs = 2_000;
/** The extra time before a member is suspected while most of its datagrams are lost. */
export const heavyLossDelayMs = 5_000;
/** memberlist needs at least this time to report that a silent member has failed. */
export const memberlistVerdictMs = 4_500;
/** For this long after a flooded node has stopped receiving, it trusts only its gateway to confirm that its own link works. */
export const floodDistrustMs: number = 120_000;
/** While a full link loses what this node sends, the router is asked to wait this long for a BFD packet. */
export const overloadedBfdDetectionMs = 6_000;
/** The failover delay with which `--takeover-delay=auto` begins. With the time for detection, it is about what MetalLB needs. */
export const waitingDelayMs = 5_000;
/** How long contrary evidence must last before the speakers choose another takeover delay. */
export const evidenceLastsMs = 10_000;

// The move of an address

/** If a node cannot announce and no other replaces it within this time, the address counts as lost. */
export const replacedWithinMs = 2_000;
/** A node that has given an address up in isolation contests it again after this time. */
export const contestAfterMs = 5_000;
/** A handover ends after this time, confirmed or not. Until then, the old node keeps answering. */
export const handoverLimitMs = 10_000;
/** How long the winner of a lost election is tracked. A handover starts again with each new winner. */
export const winnerTrackedMs: number = 3 * handoverLimitMs;
/** How long a failed speaker may keep answering before that is a conflict. */
export const failedSpeakerAnswersMs = 20_000;
/** The time for other nodes to take this node's addresses at shutdown. */
export const handoverGraceMs = 1_500;
/** The longest time for which a moving address or a starting speaker waits for nftables rules. */
export const rulesLimitMs = 5_000;
/** How long a new speaker waits for its first verdicts of the network check. */
export const firstVerdictLimitMs = 6_000;
/** The first delivery check delays the start by at most this long, because a Service with many closed ports takes long to check. */
export const firstCheckMaxMs = 2_500;

// kube-proxy

/** The time that a node's service proxy may need to install the rules for the node's first Pod of a Service. */
export const proxyDelayMs = 2_000;
/** A node announces a new endpoint after this time, even if its kube-proxy does not serve the endpoint yet. */
export const proxyWaitMaxMs = 8_000;
/** How long kube-proxy may still choose a Pod that is no longer ready. It often has no CPU request, so it starves first on a busy node. */
export const starvedProxyDelayMs = 15_000;

// Connections

/** The default of `--reset-delay`, which is the length of the hold-down. */
export const defaultResetDelayMs = 5_000;
/** How often the main thread renews the worker's hold of TCP resets. The kernel counts as behind when a desired state has waited as long. */
export const holdRenewedEveryMs = 1_000;
/** Without a renewal of the hold for this long, the main thread is late. */
export const mainThreadLateAfterMs = 2_500;
/** How late a speaker with a CPU limit may be. With 100m and 200 addresses, its rules came up to 14 s late. */
export const throttledLateMs = 15_000;
/** The kernel stops holding TCP resets back this long after the last signal. */
export const resetHoldMaxMs = 30_000;
/** A node that joins gets new connections only after this time, when every other node has learnt to search for them there. */
export const joinDelayMs = 2_000;
/** Only UDP flows that send within this time after a change are forwarded, so that later flows depend on no other node. */
export const udpLearningMs = 10_000;
/** How long a node without a speaker is assumed to keep forwarding packets, unless it is shutting down or dead. */
export const restartLimitMs = 30_000;
/** How often a speaker renews the rules that stop acting without it. */
export const rulesRenewedEveryMs = 20_000;
/** A node stays in the set of dead nodes for this long after the last signal, which is enough for a speaker's restart. */
export const deadNodeTimeoutMs: number = restartLimitMs;
/** The controller restores the readiness of a returning node's Pods only within this time after the node's death. */
export const readinessRestoredWithinMs = 20_000;

// The return of a node

/** A member's failures are counted over this time. */
export const flapWindowMs = 600_000;
/** Flap damping starts with this many failures within {@link flapWindowMs}. */
export const dampedFromFlaps = 3;
/** The first and the longest time for which a damped node must be stable. */
export const dampingFirstMs = 60_000;
export const dampingMaxMs = 600_000;
/** A damped node's count of failures must outlast its longest damping, and an overlapping one of another node. */
export const dampedCountKeptMs: number = 2 * dampingMaxMs;
