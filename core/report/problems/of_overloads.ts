/** The problems of links that are full. */
import type { ClusterState } from "#core/cluster/mod.ts";
import { fullLinks, servicesOn, whyFull } from "../overloads.ts";
import type { Detected } from "./detected.ts";
import { unreachableServices } from "./reach.ts";

/** One problem for each card. A Service that gets no request at all has a problem of its own, which this one may explain. */
export function overloadProblems(state: ClusterState): Detected[] {
  return fullLinks(state).map((link) => {
    const services = servicesOn(state, link).filter((service) => !unreachableServices(state).has(service));
    return {
      code: "network.overloaded",
      subject: { kind: "Node", name: link.node },
      why: whyFull(state, link),
      services: services.length > 0 ? services : undefined,
    };
  });
}
