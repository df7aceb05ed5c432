/** A watcher accuses a target after this many silent intervals. */
export const silentIntervals = 4;
/** This many heartbeats in a row prove that a path works. */
export const beatsToBelieve = 5;
/** Watchers of each node. In a ring of up to six members, all watch each other. */
export const watchersPerNode = 5;

/** Every wait of the ring, in ms, from the interval of the heartbeats. */
export interface Timing {
  readonly intervalMs: number;
  /** A target without a sign of life for this long is accused. */
  readonly silenceMs: number;
  /** `--takeover-delay`: the accusation comes this much later. */
  takeoverDelayMs: number;
  /** After this much silence a target is probed; after `doubtMs` a watcher in doubt asks its witness. */
  readonly probeMs: number;
  readonly doubtMs: number;
  /** A target taken over from dead watchers is accused if it does not answer within this time. */
  readonly adoptionMs: number;
  /** How long an accuser waits for other watchers to agree or to object. */
  readonly aloneMs: number;
  /** How long the last probes before a verdict may take. */
  readonly verifyMs: number;
  /** If a timer fires later than this, this node was not listening. */
  readonly lateMs: number;
  /**
   * The longest wait after a start: one heartbeat, the heartbeats that prove a path, and the silence of a dead member.
   */
  readonly settleMs: number;
  readonly witnessValidMs: number;
  /**
   * Between these times of silence a target is asked on memberlist's port. The end is for a verdict that lacks a witness,
   * and the takeover delay adds to it.
   */
  readonly askFromMs: number;
  readonly askUntilMs: number;
  /** How long its answer counts. If it fails within this time and before the verdict, memberlist has to find that. */
  readonly answerValidMs: number;
}

export function timingOf(intervalMs: number, takeoverDelayMs = 0): Timing {
  const silenceMs = silentIntervals * intervalMs;
  return {
    intervalMs,
    silenceMs,
    takeoverDelayMs,
    probeMs: 1.5 * intervalMs,
    doubtMs: 2.5 * intervalMs,
    adoptionMs: 2 * intervalMs,
    aloneMs: 2 * intervalMs,
    verifyMs: Math.min(50, intervalMs / 2),
    lateMs: intervalMs / 2,
    settleMs: (1 + beatsToBelieve + silentIntervals) * intervalMs,
    witnessValidMs: silenceMs,
    askFromMs: 2 * intervalMs,
    askUntilMs: 20 * intervalMs,
    answerValidMs: 2.5 * intervalMs,
  };
}

/** Losses are counted over this time. */
export const flapWindowMs = 10 * 60_000;
