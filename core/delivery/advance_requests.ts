import type { SteadyMs } from "#core/time/mod.ts";
import type { StandInRequest } from "./stand_in.ts";

/*
 * A stand-in is a speaker that answers ARP and NDP on behalf of another node while that node's speaker restarts
 * (stand_in.ts).
 *
 * A speaker that is killed cannot ask for a stand-in, so it leaves a request in advance with one of the nodes that receive
 * its heartbeats. That node starts to act on the request when heartbeats are missing, and is ready before the heartbeat ring
 * declares the speaker failed. The ring never waits for a stand-in, so a dead node loses its addresses as fast as without a
 * request.
 */

/** How often a speaker repeats its request. A request may be lost, and a false alarm uses it up. */
export const advanceRepeatMs = 10_000;
/** A request expires after this time, in case its withdrawal was lost. */
const validMs = 2.5 * advanceRepeatMs;
/** A request takes effect after this many heartbeat intervals without a sign of life. The ring suspects a node after four. */
const silentIntervals = 2.5;

/** The requests for a stand-in that other speakers have left with this one. */
export class AdvanceRequests {
  readonly #requests = new Map<string, { request: StandInRequest; expiresAt: SteadyMs }>();

  /** `heardAt` returns the time of a speaker's last sign of life, or Infinity if this node does not monitor it. */
  constructor(
    private readonly intervalMs: number,
    private readonly heardAt: (node: string) => number,
  ) {}

  /** Stores a request. A request whose `limitMs` is 0 withdraws the node's earlier one. */
  set(request: StandInRequest, now: SteadyMs): void {
    for (const [node, { expiresAt }] of this.#requests) if (expiresAt <= now) this.forget(node);
    if (request.limitMs === 0) this.forget(request.node);
    else this.#requests.set(request.node, { request, expiresAt: now + validMs });
  }

  forget(node: string): void {
    this.#requests.delete(node);
  }

  /** Each heartbeat postpones this deadline, so it causes no wake-up while all speakers run. */
  nextDeadline(): SteadyMs {
    let next = Infinity;
    if (this.#requests.size > 0)
      for (const node of this.#requests.keys()) next = Math.min(next, this.#silentAt(node));
    return next;
  }

  /**
   * Returns the valid requests of speakers whose heartbeats are missing. Their requests are removed, so that a lossy link
   * cannot start a stand-in again and again.
   */
  takeSilent(now: SteadyMs): StandInRequest[] {
    const silent = [...this.#requests.values()].filter(({ request }) => this.#silentAt(request.node) <= now);
    for (const { request } of silent) this.forget(request.node);
    return silent.flatMap(({ request, expiresAt }) => (now < expiresAt ? request : []));
  }

  #silentAt(node: string): SteadyMs {
    return this.heardAt(node) + silentIntervals * this.intervalMs;
  }
}
