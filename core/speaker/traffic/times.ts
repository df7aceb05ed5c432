/*
 * Time limits that several parts of connection forwarding share.
 */
/** How long a node without a speaker is assumed to keep forwarding packets, unless it is shutting down or dead. */
export const restartLimitMs = 30_000;
/**
 * The longest time for which a moving address or a starting speaker waits for nftables rules. It must be below the 10 s
 * for which the old announcing node keeps answering in a handover.
 */
export const rulesLimitMs = 5_000;
/**
 * A move waits only this long if the old node has no ready Pod for the address, as in a drain. New connections fail there as soon
 * as the evicted Pod stops, and the rules would only protect the connections to that Pod.
 */
export const unservedRulesLimitMs = 2_000;
/** Only UDP flows that send within this time after a change are forwarded, so that later flows depend on no other node. */
export const udpLearningMs = 10_000;
