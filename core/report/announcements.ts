/*
 * Who announces a Service, and why nobody does. The real state has the speakers' reports. A predicted state has none, so
 * there the expected announcements take their place, and everything that builds on this file works for both.
 */
import { type ClusterState, cachedByService, compareNames } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import {
  announcedService,
  expectedAnswer,
  expectedRoutes,
  isAdvertised,
  offeredRoutes,
  whyProbing,
} from "./expected.ts";
import { expectedSessions } from "./expected_sessions.ts";
import { clusterOf } from "./nodes.ts";
import type { MissingAnnouncement, ServiceRow } from "./shapes/services.ts";

/** The nodes that answer for the address, the latest first. */
export function answeringFor(state: ClusterState, address: string): readonly string[] {
  if (!state.basis) return state.speakers.announcers.answeringFor(address);
  const { node } = expectedAnswer(state, address);
  return node === undefined ? [] : [node];
}

/** The nodes that send a route for the Service to a router. */
export function routingNodes(state: ClusterState, service: string): readonly string[] {
  if (!state.basis) return state.speakers.announcers.bgpOf(service);
  return [...new Set(expectedRoutes(state, service).map(({ node }) => node.name))];
}

/** The Services of an address, or of a prefix that the node has a record of. */
export function servicesBehind(
  { groups, speakers }: ClusterState,
  node: string,
  address: string,
): readonly string[] {
  const holders = groups.holdersOf(address.replace(address.includes(":") ? /\/128$/ : /\/32$/, ""));
  if (holders.size > 0 || /^[^/]*$|^[^:]*\/32$|\/128$/.test(address)) return [...holders];
  return (
    speakers.announcers.stateOf(node)?.addresses?.find((record) => record.address === address)?.services ?? []
  );
}

/** The other nodes that send routes for these Services and should go on doing so; empty if one Service has none. */
export function remainingSenders(state: ClusterState, node: string, services: ReadonlySet<string>): string[] {
  const senders = Array.from(services, (service) => {
    const expected = new Set(expectedRoutes(state, service).map((route) => route.node.name));
    return routingNodes(state, service).filter((other) => other !== node && expected.has(other));
  });
  return senders.some(({ length }) => length === 0) ? [] : [...new Set(senders.flat())].sort(compareNames);
}

/** Where the Service should be announced and is not. */
export function missingOf(state: ClusterState, service: string): MissingAnnouncement[] {
  return state.basis ? [] : state.speakers.announcers.missingOf(service);
}

export function announcersOf(
  state: ClusterState,
  addresses: readonly string[],
  services: readonly string[],
): ServiceRow["announcers"] {
  return announcerList(
    addresses.flatMap((address) => answeringFor(state, address)),
    services.flatMap((service) => routingNodes(state, service)),
  );
}

export function announcerList(layer2: readonly string[], bgp: readonly string[]): ServiceRow["announcers"] {
  const sorted = (nodes: readonly string[]): string[] => [...new Set(nodes)].sort(compareNames);
  return [
    ...sorted(layer2).map((node) => ({ node, protocol: "layer2" as const })),
    ...sorted(bgp).map((node) => ({ node, protocol: "bgp" as const })),
  ];
}

/** Why a node that should send the Service's route does not. */
export function whyNoRoute(state: ClusterState, node: string, service: string): Reason {
  const sessions = expectedSessions(state).get(node) ?? [];
  const missing = missingOf(state, service).find((one) => one.node === node && one.protocol === "bgp");
  if (missing) return missing.why;
  if (sessions.length === 0) return reason("state.no-peer", { node });
  const [first] = sessions.every((session) => session.state === "down") ? sessions : [];
  return first?.why ?? reason(state.basis ? "state.no-peer" : "announce.not-yet", { node });
}

/** Why no node announces a Service that has addresses: the reason that a speaker reports, or else the expected one. */
export function whyUnannounced(state: ClusterState, service: string): Reason {
  const cause = causeOf(state, service);
  return typeof cause === "string" ? whyNoRoute(state, cause, service) : cause;
}

/** A reason, or the node that should send a route. Cached, because thousands of Services may be unannounced. */
const causeOf = cachedByService((state, service): Reason | string => {
  for (const address of state.groups.addressesOf(service)) {
    const why = whyProbing(state, address);
    if (why) return why;
  }
  return missingOf(state, service)[0]?.why ?? expectedCause(state, service);
});

function expectedCause(state: ClusterState, key: string): Reason | string {
  const service = announcedService(state, key);
  if (!service) return reason("announce.no-candidate");
  if (isAdvertised(state, key, "l2Advertisements")) {
    const { node, why } = expectedAnswer(state, service.view.ingress[0] ?? "");
    return why ?? reason("announce.not-yet", { node });
  }
  if (!isAdvertised(state, key, "bgpAdvertisements"))
    return reason("announce.no-advertisement", { protocol: "layer 2 or BGP", pool: service.pool });
  let first: Reason | undefined;
  for (const node of clusterOf(state).nodes) {
    const { blocked } = offeredRoutes(state, service, node);
    if (!blocked) return node.name;
    first ??= blocked;
  }
  return first ?? reason("announce.no-candidate");
}
