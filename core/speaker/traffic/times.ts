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
/** Only UDP flows that send within this time after a change are forwarded, so that later flows depend on no other node. */
export const udpLearningMs = 10_000;
