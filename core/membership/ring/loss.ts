/*
 * Notices that most datagrams of a member are lost, as they are on a link that is offered ten times its rate.
 *
 * Four missing heartbeats are then common, and no sign of a failure. If the member were declared dead, its load would move to the
 * next node, and overload that one. If the loss is on this node's own link, this node would take the addresses of healthy nodes.
 * The failure detector therefore waits for such a member as long as MetalLB waits for any.
 *
 * The measure is the average gap in the member's sequence numbers. A loss of 30% gives gaps of 0.4 on average, and one of 90%
 * gaps of 9. A single outage is one long gap, which must not delay the next failover, so each gap counts as at most 8.
 */

/** The extra time before a member is suspected while most of its datagrams are lost. */
export const heavyLossDelayMs = 5_000;

const gapMax = 8;
const newGapWeight = 1 / 4;
/** This average gap means that about 70% of the datagrams are lost. No single gap reaches it. */
const heavyFromGap = 2.5;

export class DatagramLoss {
  #averageGap = 0;

  /** Notes a datagram, and how many before it were lost. */
  received(gap: number): void {
    this.#averageGap += (Math.min(gap, gapMax) - this.#averageGap) * newGapWeight;
  }

  get delayMs(): number {
    return this.#averageGap > heavyFromGap ? heavyLossDelayMs : 0;
  }
}
