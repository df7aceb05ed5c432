/*
 * Chooses the nodes that serve a Service with `metallb.io/serve-from: all-nodes`, and their weights. The clients of
 * such a Service are divided into hash buckets, and a node owns buckets in proportion to its weight (buckets.ts). The
 * speakers use these functions to write their rules. The controller uses them too, so that `metallb status` and the
 * console show the same nodes.
 */
import {
  type AnnouncedService,
  type Cluster,
  failsFor,
  faultyNetworkOf,
  isServedOn,
  isTerminatingOn,
  matchingAdvertisements,
  type NodeFacts,
  podsByNode,
  subnetLeftBy,
  whyNodeIsExcluded,
} from "#core/cluster/mod.ts";
import { type Config, matchesAnySelector } from "#core/config/mod.ts";
import { proxyDelayMs, type WallMs } from "#core/time/mod.ts";
import type { BucketNode } from "./buckets.ts";

export type Advertisements = Pick<Config, "l2Advertisements" | "bgpAdvertisements">;

/**
 * Returns the nodes that may have connections to an address, with their weights for `service`. `holders` are all
 * Services on that address, and `group` has the nodes that can forward packets to one another.
 */
export function bucketNodesOf(
  service: AnnouncedService,
  holders: readonly AnnouncedService[],
  group: Cluster,
  config: Advertisements,
  nowMs: WallMs,
): BucketNode[] {
  const weights = weightsOf(service, group, config, nowMs);
  return nodesWithConnections(holders, group.nodes).map(({ node }) => ({
    node,
    weight: weights.get(node) ?? 0,
  }));
}

/**
 * Returns the nodes that may have connections to an address, each with the weight 0. `holders` are all Services on that
 * address. A Pod that is terminating or not ready still counts, because it may have connections.
 */
export function nodesWithConnections(
  holders: readonly AnnouncedService[],
  nodes: readonly NodeFacts[],
): BucketNode[] {
  const withPods = new Set(holders.flatMap(({ endpoints }) => endpoints.map(({ nodeName }) => nodeName)));
  const areAllLocal = holders.length > 0 && holders.every(isLocal);
  return nodes.flatMap(({ name: node }) => (!areAllLocal || withPods.has(node) ? { node, weight: 0 } : []));
}

function weightsOf(
  service: AnnouncedService,
  { nodes, ignoreExcludeLabel }: Cluster,
  { l2Advertisements, bgpAdvertisements }: Advertisements,
  nowMs: WallMs,
): Map<string, number> {
  const { endpoints, endpointsSince, view } = service;
  const ads = matchingAdvertisements(service, [...l2Advertisements, ...bgpAdvertisements]);
  const able = nodes.filter(
    (node) =>
      (!isLocal(service) || isServedOn(endpoints, node.name)) &&
      !whyNodeIsExcluded(node, ignoreExcludeLabel) &&
      ads.some(({ nodeSelectors }) => matchesAnySelector(nodeSelectors, node.labels)),
  );
  // The worst handicap comes first. Each one in turn excludes the nodes that have it, unless all remaining nodes do, as
  // in the layer 2 election.
  const handicaps: ((node: NodeFacts) => boolean)[] = [
    // The delivery check, which tests whether a node delivers traffic to a Pod, fails for an address of this Service.
    (node) => failsFor(node, view.ingress),
    // That check fails for the node as a whole.
    (node) => node.failsCheck === true,
    (node) => faultyNetworkOf(node, view.ingress) !== undefined,
    (node) => isTerminatingOn(service, node.name),
    // The node may be unable to forward packets.
    (node) => !node.hasSpeaker || !node.facts?.passesOn,
    (node) => node.isDraining === true,
    (node) => subnetLeftBy(view.ingress, node) !== undefined,
    // The node's service proxy may not know its first Pod yet.
    (node) => (endpointsSince?.get(node.name) ?? -Infinity) + proxyDelayMs > nowMs,
  ];
  const best = handicaps.reduce(
    (left, has) => (left.every(has) ? left : left.filter((node) => !has(node))),
    able,
  );
  const pods = isLocal(service)
    ? podsByNode(endpoints.filter(({ isTerminating }) => !isTerminating))
    : undefined;
  return new Map(best.map(({ name }) => [name, pods?.get(name) ?? 1]));
}

function isLocal({ view }: AnnouncedService): boolean {
  return view.externalTrafficPolicy === "Local";
}
