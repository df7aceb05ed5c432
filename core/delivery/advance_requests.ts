import type { SteadyMs } from "#core/time/mod.ts";
import type { StandInRequest } from "./stand_in.ts";

/*
 * A speaker that is killed cannot ask for a stand-in, so it asks one of its watchers in advance. That one begins when
 * heartbeats are missing, and is done before the ring's verdict. The verdict never waits for it, so a dead node loses its
 * addresses as fast as without a request.
 */

/** A request may be lost, and a false alarm uses it up. */
export const advanceRepeatMs = 10_000;
/** Ends a request whose withdrawal was lost. */
const validMs = 2.5 * advanceRepeatMs;
/** Two heartbeats are missing. The ring accuses after four intervals. */
const silentIntervals = 2.5;

/** The requests that other speakers have left with this one. */
export class AdvanceRequests {
  readonly #requests = new Map<string, { request: StandInRequest; expiresAt: SteadyMs }>();

  /** `heardAt` gives the last sign of life of a speaker; Infinity if this one does not watch it. */
  constructor(
    private readonly intervalMs: number,
    private readonly heardAt: (node: string) => number,
  ) {}

  /** One without time withdraws the earlier one. */
  set(request: StandInRequest, now: SteadyMs): void {
    for (const [node, { expiresAt }] of this.#requests) if (expiresAt <= now) this.forget(node);
    if (request.limitMs === 0) this.forget(request.node);
    else this.#requests.set(request.node, { request, expiresAt: now + validMs });
  }

  forget(node: string): void {
    this.#requests.delete(node);
  }

  /** Each heartbeat puts it off, so it wakes nobody at rest. */
  nextDeadline(): SteadyMs {
    let next = Infinity;
    for (const node of this.#requests.keys()) next = Math.min(next, this.#silentAt(node));
    return next;
  }

  /** Removes the requests of silent speakers, so that a lossy link cannot cause test answers again and again. */
  takeSilent(now: SteadyMs): StandInRequest[] {
    const silent = [...this.#requests.values()].filter(({ request }) => this.#silentAt(request.node) <= now);
    for (const { request } of silent) this.forget(request.node);
    return silent.flatMap(({ request, expiresAt }) => (now < expiresAt ? request : []));
  }

  #silentAt(node: string): SteadyMs {
    return this.heardAt(node) + silentIntervals * this.intervalMs;
  }
}
