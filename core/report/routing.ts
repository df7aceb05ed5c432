/* Steering and the routes from routers, for explanations, predictions, problems and a peer's page. */

import {
  type AcceptedState,
  type ClusterState,
  compareNames,
  matchingAdvertisements,
} from "#core/cluster/mod.ts";
import { formatFilters, matchesFilter } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Decision, TraceStep } from "#core/ipam/mod.ts";
import { parsePrefix } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { announcedService, expectedRoutes } from "./expected.ts";
import { byPrefix } from "./peer_routes.ts";
import { grouped } from "./problems/detected.ts";
import type { AcceptedRoutes } from "./shapes/routes.ts";

const weightsNamedMax = 8;

/** What the Service's advertisements and their peers do besides announcing it. */
export function routingSteps(state: ClusterState, { service: key }: Decision): TraceStep[] {
  const service = announcedService(state, key);
  const advertisements = service ? matchingAdvertisements(service, state.config.bgpAdvertisements) : [];
  const weights = (advertisement: string): Reason => {
    if (service?.view.externalTrafficPolicy !== "Local") return reason("steer.weights-unused");
    const routes = expectedRoutes(state, key).filter(({ route }) => route.advertisement === advertisement);
    const all = [...new Set(routes.map(({ node, route }) => `${node.name} ${route.steering?.weight}`))].sort(
      compareNames,
    );
    const named = [...all.slice(0, weightsNamedMax), ...(all.length > weightsNamedMax ? ["…"] : [])];
    return reason("steer.weights", { nodes: named.join(", ") || "-" });
  };
  return advertisements.flatMap(({ name: subject, asPathPrepend, med, isWeighted, peers }) =>
    [
      asPathPrepend !== undefined && reason("steer.prepend", { count: asPathPrepend }),
      med !== undefined && reason("steer.med", { value: med }),
      isWeighted && weights(subject),
      ...state.config.peers.map(({ name: peer, routeImport }) => {
        const isUsed = routeImport && (peers.length === 0 || peers.includes(peer));
        return isUsed && reason("accept.filter", { peer, prefix: formatFilters(routeImport.filters) });
      }),
    ].flatMap((why): TraceStep[] =>
      why ? [{ stage: "advertisement", subject, verdict: "chosen", why }] : [],
    ),
  );
}

function reportsOf({ speakers }: ClusterState): (AcceptedState & { node: string })[] {
  return speakers.announcers
    .states()
    .flatMap(({ node, accepted = [] }) => accepted.map((each) => ({ ...each, node })));
}

/** Why routes are not installed: one entry for each peer and reason. */
export function importProblems(state: ClusterState): { peer: string; why: Reason; nodes: string[] }[] {
  const failing = reportsOf(state).flatMap(({ peer, node, problem: why }) =>
    why ? { peer, node, why } : [],
  );
  return [...Map.groupBy(failing, ({ peer, why }) => `${peer} ${why.code}`).values()].flatMap((all) =>
    all.slice(0, 1).map(({ peer, why }) => ({ peer, why, nodes: all.map(({ node }) => node) })),
  );
}

/** Undefined if the BGPPeer accepts none. Nodes that treat a route alike share a row. */
export function acceptedRoutes(state: ClusterState, peer: string): AcceptedRoutes | undefined {
  const { routeImport } = state.config.peers.find(({ name }) => name === peer) ?? {};
  if (!routeImport) return undefined;
  const reports = reportsOf(state).filter((report) => report.peer === peer);
  const all = reports.flatMap(({ node, routes }) => routes.map((route) => ({ node, route })));
  const rows = grouped(all, ({ route }) => JSON.stringify(route)).map((same) => ({
    ...same[0].route,
    nodes: same.map(({ node }) => node).sort(compareNames),
  }));
  return {
    filter: formatFilters(routeImport.filters),
    limit: routeImport.limit,
    installed: Math.max(0, ...reports.map(({ installed }) => installed)),
    problems: importProblems(state).flatMap((problem) => (problem.peer === peer ? problem.why : [])),
    rows: byPrefix(rows).sort((a, b) => Number(!a.why) - Number(!b.why)),
  };
}

/** What a change of `metallb.io/accept-routes` does. Speakers keep only matching routes, so new ones are unknown. */
export function importEffects(before: ClusterState, after: ClusterState): Reason[] {
  const importOf = ({ config }: ClusterState, peer: string) =>
    config.peers.find(({ name }) => name === peer)?.routeImport;
  const names = new Set([...before.config.peers, ...after.config.peers].map(({ name }) => name));
  return [...names].flatMap((peer) => {
    const next = importOf(after, peer);
    if (isEqual(importOf(before, peer), next)) return [];
    const lost = acceptedRoutes(before, peer)?.rows.find(({ prefix, why }) => {
      const parsed = parsePrefix(prefix);
      return !why && parsed && !matchesFilter(next?.filters ?? [], parsed);
    });
    const lacksRight = before.speakers.announcers.states().some(({ netAdmin }) => !netAdmin);
    return [
      lost && reason("predict.removed-routes", { peer, prefix: lost.prefix }),
      next && reason("predict.accepted-routes", { peer, prefix: formatFilters(next.filters) }),
      next && lacksRight ? reason("accept.no-right", { peer }) : undefined,
    ].filter((why) => why !== undefined);
  });
}
