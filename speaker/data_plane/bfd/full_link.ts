/*
 * Keeps a BFD session up while its card is flooded. A full link loses the router's packets, and three in a row end the session. The
 * router would then send this node's share of the load to the other nodes, and overload those too.
 *
 * A card that receives much traffic can evidently receive, and the router finds any other fault by its own detection time. The
 * session therefore waits beyond the detection time of RFC 5880 §6.8.4 while that traffic lasts, up to a limit.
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
  waitsUntil(last: { interfaceIndex: number; at: SteadyMs }, now: SteadyMs): SteadyMs | undefined {
    if (now >= last.at + silenceMaxMs) return undefined;
    if (now >= this.#loads.readAt + lookEveryMs / 2) this.#loads.update(cardCounters(), now);
    const card = this.#links.find(({ index }) => index === last.interfaceIndex);
    return card && this.#loads.isReceiving(card.name) ? now + lookEveryMs : undefined;
  }
}
