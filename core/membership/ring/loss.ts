/*
 * Notices that most datagrams of a member are lost, as they are on a link that is offered ten times its rate.
 *
 * Four missing heartbeats are then common, and no sign of a failure. If the member were declared dead, its load would move to the
 * next node, and overload that one. If the loss is on this node's own link, this node would take the addresses of healthy nodes.
 * The failure detector therefore waits for such a member as long as MetalLB waits for any.
 *
 * The measure is the average gap in the member's sequence numbers. A loss of 30% gives gaps of 0.4 on average, and one of 90%
 * gaps of 9. A single outage is one long gap, which must not delay the next failover, so each gap counts as at most 8.
 * A lone datagram between two long gaps is no single outage, so the member gets the extra time in the second gap already.
 */
import { heavyLossDelayMs, type SteadyMs } from "#core/time/mod.ts";

/** After this time without any datagram, the loss is no longer heavy, but complete. */
const completeAfterMs = 2 * heavyLossDelayMs;

const gapMax = 8;
const longGap = 4;
const newGapWeight = 1 / 4;
/** The loss becomes heavy at about 70%, which no single gap reaches. It ends at about 40%, so that a lucky streak does not end it. */
const heavyGap = { begins: 2.5, ends: 0.7 };
/** The average gap stays above this for eight datagrams after a lost one. */
const lossyGap = 0.025;

export class DatagramLoss {
  #averageGap = 0;
  #lastGap = 0;
  #isHeavy = false;
  #receivedAt: SteadyMs = -Infinity;

  /** Notes a datagram, and how many before it were lost. */
  received(gap: number, now: SteadyMs): void {
    this.#receivedAt = now;
    this.#lastGap = gap;
    this.#averageGap += (Math.min(gap, gapMax) - this.#averageGap) * newGapWeight;
    this.#isHeavy = this.#averageGap > (this.#isHeavy ? heavyGap.ends : heavyGap.begins);
  }

  /** Whether one of the last few datagrams was lost. */
  get isLossy(): boolean {
    return this.#averageGap > lossyGap;
  }

  /** Whether most datagrams are lost, but some still arrive. */
  isHeavy(now: SteadyMs): boolean {
    return this.#isHeavy && now - this.#receivedAt < completeAfterMs;
  }

  /** Whether most datagrams were being lost when the last one arrived, and that was after `time`. */
  wasHeavySince(time: SteadyMs): boolean {
    return this.delayMs > 0 && this.#receivedAt > time;
  }

  /** How much longer the member may be silent. */
  get delayMs(): number {
    return this.#isHeavy || this.#lastGap >= longGap ? heavyLossDelayMs : 0;
  }
}
