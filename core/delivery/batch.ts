/*
 * The attempts of the delivery check (check_table.ts) advance in lockstep. The next steps of all running attempts form one
 * batch, which this file splits into requests to the nodes that send the packets.
 *
 * In that check, a node sends TCP SYNs for a Service through another node, to verify that it delivers traffic to a Pod.
 */
import { destinationsMax, neighbourPort } from "./messages.ts";
import type { CheckPackets, CheckResult, ReplyCounts } from "./types.ts";

/** A request to one node to send packets, and to report the replies. */
export interface CheckRequest {
  readonly id: number;
  /** The node that should send the packets. Undefined means this node. */
  readonly by: string | undefined;
  readonly packets: readonly CheckPackets[];
}

/** The packets that one node sends to one destination in a batch. */
export type BatchPart = CheckPackets & Pick<CheckRequest, "by">;

/**
 * One test of one check target. At each step it yields the packets to send, and is resumed with their reply counts in the
 * same order. A count is undefined if the request or its result was lost.
 */
export type CheckAttempt<Result = CheckResult> = Generator<
  (BatchPart | undefined)[],
  Result,
  (ReplyCounts | undefined)[]
>;

/** The requests of the current batch, and their results. */
export class Batch {
  readonly replies = new Map<BatchPart | undefined, ReplyCounts | undefined>();
  readonly #awaited = new Map<number, readonly BatchPart[]>();
  #count = 0;
  /** The number of SYNs in all batches so far, as their senders report it. */
  syns = 0;

  /**
   * Starts a batch, and ignores later results of the previous one. Each request is for one node, and has either TCP packets
   * or ARP and NDP requests.
   */
  begin(parts: readonly BatchPart[]): CheckRequest[] {
    this.#awaited.clear();
    this.replies.clear();
    const requests: CheckRequest[] = [];
    for (const unassigned of Map.groupBy(
      parts,
      ({ by, destination }) => `${by} ${destination.port === neighbourPort}`,
    ).values())
      while (unassigned.length > 0) {
        const id = this.#count++ % 2 ** 30;
        const packets = unassigned.splice(0, destinationsMax);
        this.#awaited.set(id, packets);
        requests.push({ id, by: packets[0]?.by, packets });
      }
    return requests;
  }

  /** Stores the result of a request. Returns true if that completes the batch. */
  result(id: number, replies: readonly ReplyCounts[]): boolean {
    for (const [index, part] of this.#awaited.get(id)?.entries() ?? []) {
      this.replies.set(part, replies[index]);
      this.syns += Math.min(part.syns, replies[index]?.sent ?? 0);
    }
    return this.#awaited.delete(id) && this.#awaited.size === 0;
  }
}
