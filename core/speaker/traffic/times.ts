/** A node whose speaker is gone still forwards packets, unless it is shutting down or dead. */
export const restartLimitMs = 30_000;
/** An address, and a speaker that starts, wait for rules no longer than this. The old announcer answers for 10 s at most. */
export const rulesLimitMs = 5_000;
/** Only UDP flows that send within this time after a change are passed on, so that later ones depend on no other node. */
export const udpLearningMs = 10_000;
