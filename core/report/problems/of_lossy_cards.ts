/** The problems of cards that lose packets. */
import type { ClusterState } from "#core/cluster/mod.ts";
import { isFull, lossyCards, servicesOn, whyLossy } from "../lossy_cards.ts";
import type { Detected } from "./detected.ts";
import { unreachableServices } from "./reach.ts";

/** One problem for each card. A Service that gets no request at all has a problem of its own, which this one may explain. */
export function lossProblems(state: ClusterState): Detected[] {
  return lossyCards(state).map((card) => {
    const services = servicesOn(state, card).filter((service) => !unreachableServices(state).has(service));
    return {
      code: isFull(card) ? "network.overloaded" : "network.packet-loss",
      subject: { kind: "Node", name: card.node },
      why: whyLossy(state, card),
      services: services.length > 0 ? services : undefined,
    };
  });
}
