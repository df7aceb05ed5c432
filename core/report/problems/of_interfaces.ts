/** Interfaces that work, but whose settings keep a node from serving some addresses. */
import { type ClusterState, compareNames, lacksNdp, selectsPool, servingNodes } from "#core/cluster/mod.ts";
import { matchesAnySelector, type Pool } from "#core/config/mod.ts";
import { interfacesOn } from "#core/l2/election/mod.ts";
import { answeringNodes, routingNodes } from "../announcements.ts";
import { announcedService } from "../expected.ts";
import { clusterOf } from "../nodes.ts";
import { type Detected, problemOf } from "./detected.ts";

/** The nodes that an L2Advertisement selects for an IPv6 pool, and that cannot answer NDP for it. */
export function missingLinkLocal(state: ClusterState): Detected[] {
  const pools = state.config.pools.filter(({ ranges }) =>
    ranges.some(({ first }) => first.family === "ipv6"),
  );
  return clusterOf(state).nodes.flatMap((node) => {
    const { name, facts, labels } = node;
    if (!facts) return [];
    const cannotAnswer = (pool: Pool): boolean => {
      const ads = state.config.l2Advertisements.filter(
        (ad) => selectsPool(ad, pool.name) && matchesAnySelector(ad.nodeSelectors, labels),
      );
      const named = interfacesOn(node, ads);
      return ads.length > 0 && pool.ranges.some(({ first }) => lacksNdp(facts, named, first));
    };
    const pool = pools.find(cannotAnswer);
    return pool
      ? problemOf("network.no-link-local", { kind: "Node", name }, { node: name, pool: pool.name })
      : [];
  });
}

/** The nodes whose bridge drops requests, with the Services that they announce and that have Pods on other nodes. */
export function filteringBridges(state: ClusterState): Detected[] {
  const bridged = state.speakers.announcers.states().filter(({ returnPath }) => returnPath?.filteringBridges);
  return bridged
    .sort((a, b) => compareNames(a.node, b.node))
    .flatMap(({ node, returnPath }) => {
      const services = [...state.groups.services()].filter((service) => passesOn(state, node, service));
      if (services.length === 0) return [];
      const params = { node, interface: returnPath?.filteringBridges?.join(", ") ?? "" };
      const problem = problemOf("network.filtering-bridge", { kind: "Node", name: node }, params);
      return { ...problem, services: services.sort(compareNames) };
    });
}

function passesOn(state: ClusterState, node: string, key: string): boolean {
  const service = announcedService(state, key);
  if (!service || service.view.externalTrafficPolicy === "Local") return false;
  const receives = [...answeringNodes(state, key), ...routingNodes(state, key)].includes(node);
  return receives && [...servingNodes(service.endpoints)].some((other) => other !== node);
}
