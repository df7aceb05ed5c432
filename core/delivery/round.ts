/*
 * The attempts of the delivery check (check_table.ts) advance in lockstep. The next steps of all running attempts form one
 * batch, which this file splits into requests to the nodes that send the packets.
 */
import { neighbourPort, triesMax } from "./messages.ts";
import type { Tally, TrialResult, Tries } from "./types.ts";

/** A request to one node to send packets, and to report the replies. */
export interface CheckRequest {
  readonly id: number;
  /** The node that should send the packets. Undefined means this node. */
  readonly by: string | undefined;
  readonly tries: readonly Tries[];
}

/** The packets that one node sends to one destination in a batch. */
export type RoundPart = Tries & Pick<CheckRequest, "by">;

/**
 * One test of one check target. At each step it yields the packets to send, and is resumed with their reply counts in the
 * same order. A count is undefined if the request or its result was lost.
 */
export type Trial<Result = TrialResult> = Generator<(RoundPart | undefined)[], Result, (Tally | undefined)[]>;

/** The requests of the current batch, and their results. */
export class Round {
  readonly tallies = new Map<RoundPart | undefined, Tally | undefined>();
  readonly #awaited = new Map<number, readonly RoundPart[]>();
  #count = 0;
  /** The number of SYNs in all batches so far, as their senders report it. */
  syns = 0;

  /**
   * Starts a batch, and ignores later results of the previous one. Each request is for one node, and has either TCP packets
   * or ARP and NDP requests.
   */
  begin(parts: readonly RoundPart[]): CheckRequest[] {
    this.#awaited.clear();
    this.tallies.clear();
    const requests: CheckRequest[] = [];
    for (const own of Map.groupBy(
      parts,
      ({ by, target }) => `${by} ${target.port === neighbourPort}`,
    ).values())
      while (own.length > 0) {
        const id = this.#count++ % 2 ** 30;
        const tries = own.splice(0, triesMax);
        this.#awaited.set(id, tries);
        requests.push({ id, by: tries[0]?.by, tries });
      }
    return requests;
  }

  /** Stores the result of a request. Returns true if that completes the batch. */
  result(id: number, tallies: readonly Tally[]): boolean {
    for (const [index, part] of this.#awaited.get(id)?.entries() ?? []) {
      this.tallies.set(part, tallies[index]);
      this.syns += Math.min(part.syns, tallies[index]?.sent ?? 0);
    }
    return this.#awaited.delete(id) && this.#awaited.size === 0;
  }
}
