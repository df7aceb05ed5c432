/** Which nodes serve a Service with `metallb.io/serve-from: all-nodes` (docs/all_nodes.md), as the speakers decide it. */
import {
  type AnnouncedService,
  type ClusterState,
  cachedByRevision,
  compareNames,
  isServedFromAll,
  type NodeFacts,
} from "#core/cluster/mod.ts";
import { serviceAnnotations } from "#core/config/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { bucketOwners, gatewayTo, membersOf, shareOf } from "#core/traffic/mod.ts";
import { announcedService } from "./expected.ts";
import { clusterOf } from "./nodes.ts";
import type { Share } from "./shapes/services.ts";
import { namedNodes } from "./speakers.ts";

/** Undefined unless the Service has an address and the annotation. */
export function sharedService(state: ClusterState, key: string): AnnouncedService | undefined {
  const { l2Advertisements, bgpAdvertisements } = state.config;
  const asks = ({ serveFrom }: { readonly serveFrom?: string }): boolean => serveFrom === "all-nodes";
  const mayBe =
    serviceAnnotations.serveFrom.text(state.book.view(key) ?? {}) !== undefined ||
    l2Advertisements.some(asks) ||
    bgpAdvertisements.some(asks);
  const service = mayBe ? announcedService(state, key) : undefined;
  return service && isServedFromAll(service, l2Advertisements, bgpAdvertisements) ? service : undefined;
}

/** For its first address. The shares of the nodes on one link add up to 100. Empty without the annotation. */
export function sharesOf(state: ClusterState, key: string): Share[] {
  const service = sharedService(state, key);
  const [address] = service?.view.ingress ?? [];
  if (!service || address === undefined) return [];
  return groupsFor(state, address)
    .flatMap(({ nodes, of }) => {
      const members = membersOf(
        service,
        [service],
        { ...clusterOf(state), nodes },
        state.config,
        state.now.wallMs,
      );
      const owners = bucketOwners(members);
      return of.map((node) => ({ node, percent: Math.round(100 * shareOf(owners, node)) }));
    })
    .filter(({ percent }) => percent > 0)
    .sort((a, b) => compareNames(a.node, b.node));
}

/** Names the nodes that keep the annotation from working. A node alone on its link counts only if all are. */
export function whyNotPassing(state: ClusterState, key: string): Reason | undefined {
  const addresses = sharedService(state, key)?.view.ingress ?? [];
  const speakers = addresses.length > 0 ? clusterOf(state).nodes.filter(({ hasSpeaker }) => hasSpeaker) : [];
  const areAllAlone = addresses.some(
    (address) =>
      speakers.length > 1 &&
      groupsFor(state, address).filter(({ nodes }) => nodes.length === 1).length === speakers.length,
  );
  // One that has not reported yet may be starting.
  const lacking = speakers.filter(({ facts }) => facts && !facts.hasNetAdmin);
  const names = (areAllAlone ? speakers : lacking).map(({ name }) => name);
  return names.length > 0
    ? reason("connections.no-passing", { service: key, nodes: namedNodes(names) })
    : undefined;
}

/** `nodes` are those that the nodes named in `of` can pass packets to, and these themselves. */
interface Group {
  readonly nodes: readonly NodeFacts[];
  readonly of: readonly string[];
}

function groupsFor(state: ClusterState, address: string): readonly Group[] {
  const [known, isIpv6] = [groupsByFamily(state), address.includes(":")];
  const passing = clusterOf(state).nodes.filter(({ hasSpeaker, facts }) => hasSpeaker && facts?.passesOn);
  const reachedFrom = (own: NodeFacts): NodeFacts[] =>
    passing.filter((node) => node === own || gatewayTo(node, own, address) !== undefined);
  const groups =
    known.get(isIpv6) ??
    Array.from(
      Map.groupBy(passing, (own) =>
        reachedFrom(own)
          .map(({ name }) => name)
          .join(),
      ).values(),
      (same) => ({
        nodes: reachedFrom(same[0] as NodeFacts),
        of: same.map(({ name }) => name),
      }),
    );
  known.set(isIpv6, groups);
  return groups;
}

const groupsByFamily = cachedByRevision(() => new Map<boolean, readonly Group[]>(), ["facts"]);
