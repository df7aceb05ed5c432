/*
 * Keeps a BFD session up while its card is flooded. A full link loses the router's packets, and three in a row end the session. The
 * router would then send this node's share of the load to the other nodes, and overload those too.
 *
 * A card that receives much traffic can evidently receive, and the router finds any other fault by its own detection time. The
 * session therefore waits beyond the detection time of RFC 5880 §6.8.4 while that traffic lasts, up to a limit.
 *
 * It does not wait if the router's packets are further apart than the detection time on average, which takes a loss of about 70%. The
 * path is then of no use to clients, so the router should avoid it, as it does with MetalLB.
 */
import type { Link } from "#core/l2/mod.ts";
import { CardLoads } from "#core/load/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { cardCounters } from "#io/mod.ts";

/** The longest silence of the router that a session outlasts. */
const silenceMaxMs = 10_000;
/** A silent session looks at the card this often, and so ends this long after the traffic. */
const lookEveryMs = 100;
/** The counters are also read while packets arrive, so that a rate never covers much more than this time. */
const readEveryMs = 2_500;

/** The weight of a new gap in the average. A single long gap must not count as heavy loss. */
const newGapWeight = 1 / 8;

/** Where and when a session's last control packet arrived, and the average time between its recent packets. */
export interface Arrival {
  readonly interfaceIndex: number;
  readonly at: SteadyMs;
  readonly averageGapMs: number;
}

export function nextArrival(last: Arrival | undefined, interfaceIndex: number, now: SteadyMs): Arrival {
  const { at = now, averageGapMs = 0 } = last ?? {};
  const gapMs = Math.min(now - at, silenceMaxMs);
  return { interfaceIndex, at: now, averageGapMs: averageGapMs + (gapMs - averageGapMs) * newGapWeight };
}

export class FullLinks {
  readonly #loads = new CardLoads();
  #links: readonly Link[] = [];

  setLinks(links: readonly Link[]): void {
    this.#links = links;
  }

  packetReceived(now: SteadyMs): void {
    if (now >= this.#loads.readAt + readEveryMs) this.#loads.update(cardCounters(), now);
  }

  /** Returns until when a session waits whose detection time is over, or undefined if it ends now. */
  waitsUntil(last: Arrival, detectionMs: number, now: SteadyMs): SteadyMs | undefined {
    if (now >= last.at + silenceMaxMs || last.averageGapMs > detectionMs) return undefined;
    if (now >= this.#loads.readAt + lookEveryMs / 2) this.#loads.update(cardCounters(), now);
    const card = this.#links.find(({ index }) => index === last.interfaceIndex);
    return card && this.#loads.isReceiving(card.name) ? now + lookEveryMs : undefined;
  }
}
