import { assert } from "#core/bytes/mod.ts";
import type { ClusterState } from "#core/cluster/mod.ts";
import { type ServiceView, serviceKey } from "#core/ipam/mod.ts";
import { formatPrefix } from "#core/net/mod.ts";
import { type ExpectedRoute, electionOf, expectedRoutes, isAdvertised } from "./expected.ts";
import { lintFindings } from "./findings.ts";
import { grouped } from "./problems/detected.ts";
import { serviceDetail } from "./services.ts";
import type { TriedRoute, TriedService } from "./shapes/prediction.ts";

/** The result of writing that Service, with a Pod on each of these nodes. */
export function tryService(
  state: ClusterState,
  view: ServiceView,
  podNodes: readonly string[],
): TriedService {
  const service = serviceKey(view);
  const endpoints = podNodes.map((nodeName, index) => ({
    addresses: [`pod-${index}`],
    nodeName,
    canServe: true,
  }));
  const after = state.after(
    { type: "endpoints", service, endpoints, ready: endpoints.length },
    { type: "service", service, view },
  );
  const detail = serviceDetail(after, service);
  assert(detail, "every Service that is decided has a row");
  const { addresses, pool } = detail;
  const election = isAdvertised(after, service, "l2Advertisements")
    ? electionOf(after, addresses[0] ?? "")
    : undefined;
  const holders = new Set(addresses.flatMap((address) => [...after.groups.holdersOf(address)]));
  return {
    service: detail,
    exists: state.allocations.view(service) !== undefined,
    backups: election?.ranking.filter(({ rank }) => rank > 1).map(({ node }) => node) ?? [],
    pools: after.allocations.poolsFor(service),
    routes: triedRoutes(after, service),
    sharedWith: [...holders].filter((other) => other !== service),
    warnings: lintFindings(after)
      .filter(
        ({ kind, name }) =>
          (kind === "Service" && name === service) || (kind === "IPAddressPool" && name === pool),
      )
      .map(({ why }) => why),
  };
}

/** Equal routes of several nodes are listed once. */
function triedRoutes(state: ClusterState, service: string): TriedRoute[] {
  const keyOf = ({ route }: ExpectedRoute): string => `${formatPrefix(route.prefix)} ${route.advertisement}`;
  return grouped(expectedRoutes(state, service), keyOf).map((all) => {
    const { prefix, advertisement, communities, localPref } = all[0].route;
    return {
      prefix: formatPrefix(prefix),
      advertisement,
      nodes: [...new Set(all.map(({ node }) => node.name))],
      peers: [...new Set(all.map(({ peer }) => peer))],
      communities: [...communities],
      localPref,
    };
  });
}
