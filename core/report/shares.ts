/** Which nodes serve a Service with `metallb.io/serve-from: all-nodes` (docs/services.md), as the speakers decide it. */
import {
  type AnnouncedService,
  type ClusterState,
  compareNames,
  computed,
  computedFor,
  isServedFromAll,
  type NodeFacts,
} from "#core/cluster/mod.ts";
import { serviceAnnotations } from "#core/config/mod.ts";
import { formatPrefix } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import {
  bucketNodesOf,
  bucketOwners,
  gatewayTo,
  linkOf,
  pathTo,
  shareOf,
  subnetsIn,
} from "#core/traffic/mod.ts";
import { announcedService, electionOf, expectedRoutes, isAdvertised } from "./expected.ts";
import { clusterOf } from "./nodes.ts";
import { grouped } from "./problems/detected.ts";
import type { Share } from "./shapes/services.ts";
import { namedNodes } from "./speakers.ts";

/** Undefined unless the Service has an address and the annotation. */
export function sharedService(state: ClusterState, key: string): AnnouncedService | undefined {
  const { l2Advertisements, bgpAdvertisements } = state.config;
  const asks = ({ serveFrom }: { readonly serveFrom?: string }): boolean => serveFrom === "all-nodes";
  const mayBe =
    serviceAnnotations.serveFrom.text(state.allocations.view(key) ?? {}) !== undefined ||
    l2Advertisements.some(asks) ||
    bgpAdvertisements.some(asks);
  const service = mayBe ? announcedService(state, key) : undefined;
  return service && isServedFromAll(service, l2Advertisements, bgpAdvertisements) ? service : undefined;
}

/** For its first address, if each node that announces it gets an equal part. Empty without the annotation. */
export function sharesOf(state: ClusterState, key: string, nowMs: WallMs = state.now.wallMs): Share[] {
  const service = sharedService(state, key);
  const [address] = service?.view.ingress ?? [];
  if (!service || address === undefined) return [];
  const announcer = isAdvertised(state, key, "l2Advertisements")
    ? electionOf(state, address)?.winner
    : undefined;
  const receivers = new Set(
    [announcer ?? [], expectedRoutes(state, key).map(({ node }) => node.name)].flat(),
  );
  const parts = new Map<string, number>();
  for (const { nodes, of } of groupsFor(state, address)) {
    const receiving = of.filter((node) => receivers.has(node));
    if (receiving.length === 0) continue;
    const cluster = { ...clusterOf(state), nodes };
    const homes = bucketOwners(bucketNodesOf(service, [service], cluster, state.config, nowMs));
    for (const { name } of nodes)
      parts.set(name, (parts.get(name) ?? 0) + shareOf(homes, name) * receiving.length);
  }
  return Array.from(parts, ([node, part]) => ({ node, percent: Math.round((100 * part) / receivers.size) }))
    .filter(({ percent }) => percent > 0)
    .sort((a, b) => compareNames(a.node, b.node));
}

/**
 * Names the nodes that keep the annotation from working. A node alone on its link counts only if all are. A path that
 * drops packets is a problem of its own.
 */
export function whyNotPassing(state: ClusterState, key: string): Reason | undefined {
  const addresses = sharedService(state, key)?.view.ingress ?? [];
  const speakers = addresses.length > 0 ? clusterOf(state).nodes.filter(({ hasSpeaker }) => hasSpeaker) : [];
  const areAllAlone = addresses.some(
    (address) =>
      speakers.length > 1 &&
      speakers.every((from) => from.facts?.passesOn && speakers.every((to) => !pathTo(to, from, address))),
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

const groupsFor = computedFor(linkIn, (state, address): readonly Group[] => {
  const living = clusterOf(state).nodes.filter(({ hasSpeaker }) => hasSpeaker);
  const namesOf = (nodes: readonly NodeFacts[]): string[] => nodes.map(({ name }) => name);
  const passes = ({ facts }: NodeFacts): boolean => facts?.passesOn === true;
  const reachedFrom = (own: NodeFacts): NodeFacts[] =>
    living.filter((node) => node === own || (passes(own) && passes(node) && gatewayTo(node, own, address)));
  return grouped(living, (own) => namesOf(reachedFrom(own)).join()).map((same) => ({
    nodes: reachedFrom(same[0]),
    of: namesOf(same),
  }));
});

/** Addresses with the same result have the same paths between all nodes. */
export function linkIn(state: ClusterState, address: string): string {
  return linkOf(allSubnets(state), address);
}

const allSubnets = computed((state) => {
  const all = clusterOf(state).nodes.flatMap(({ facts }) => subnetsIn(facts));
  return [...new Map(all.map((subnet) => [formatPrefix(subnet), subnet])).values()];
});
