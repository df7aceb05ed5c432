import {
  type AnnouncedService,
  failsFor,
  hasEgressPods,
  hasEndpoint,
  isServedOn,
  isTerminatingOn,
  matchingAdvertisements,
  type NodeFacts,
  onlyEgressNode,
  podsByNode,
  readyNodes,
  whyAddressIsForeign,
  whyNodeIsExcluded,
} from "#core/cluster/mod.ts";
import { type BgpAdvertisement, disagreement, matchesAnySelector } from "#core/config/mod.ts";
import { addressOfText, type Family, maskAddress, type Prefix } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { Steering } from "../rib/mod.ts";

/** The route that a node announces for one address because of one advertisement. */
export interface BgpRoute {
  readonly prefix: Prefix;
  readonly advertisement: string;
  /** BGPPeer names; empty means every peer of the node. */
  readonly peers: readonly string[];
  /** The BGPPeers from which a drained node has withdrawn the route. */
  readonly withdrawnFrom?: readonly string[];
  readonly localPref?: number;
  readonly steering?: Steering;
  readonly communities: readonly string[];
}

/** The routes of one Service on one node, or why there are none. */
export type BgpAnnouncement =
  | { readonly routes: readonly BgpRoute[]; readonly blocked?: undefined }
  | { readonly routes: readonly []; readonly blocked: Reason };

/** A change of the routes of one Service on this node, and why there are none. */
export interface RouteChange {
  readonly service: string;
  readonly before: readonly BgpRoute[];
  readonly after: readonly BgpRoute[];
  readonly blocked?: Reason;
}

/**
 * The routes that a node announces for a Service: one per address and matching advertisement, or why there are none.
 * Under externalTrafficPolicy Local the node needs an endpoint that can serve. If all of its endpoints are terminating,
 * its route is only a fallback, and it leaves the Service to the `others` among its `successors`. A node
 * that fails the delivery check withdraws the route only if a better node announces it. The checks are in MetalLB's
 * order, so that the reasons agree.
 */
export function announceBgp(
  service: AnnouncedService,
  advertisements: readonly BgpAdvertisement[],
  node: NodeFacts,
  ignoreExcludeLabel: boolean,
  others: readonly NodeFacts[] = [],
  successors: ReadonlySet<string> = readyNodes(service.endpoints),
): BgpAnnouncement {
  const none = (blocked: Reason): BgpAnnouncement => ({ routes: [], blocked });
  const ads = matchingAdvertisements(service, advertisements);
  const here = ads.filter((ad) => matchesAnySelector(ad.nodeSelectors, node.labels));
  if (ads.length === 0)
    return none(reason("announce.no-advertisement", { protocol: "BGP", pool: service.pool }));
  if (here.length === 0) return none(reason("announce.node-not-selected", { node: node.name }));
  const blocked =
    settingConflict(service, here) ??
    whyNodeIsExcluded(node, ignoreExcludeLabel) ??
    whyAddressIsForeign(service.ownAddresses, node.name) ??
    whyNoEndpoint(service, node);
  if (blocked) return none(blocked);
  const isReplacedBy = (isBetter: (other: NodeFacts) => boolean): boolean =>
    others.some(
      (other) =>
        other.hasSpeaker &&
        !other.standIn &&
        isBetter(other) &&
        announceBgp(service, advertisements, other, ignoreExcludeLabel).routes.length > 0,
    );
  const faultOf = (each: NodeFacts): number => deliveryFault(service, each);
  const fault = faultOf(node);
  if (fault > 0 && isReplacedBy((other) => faultOf(other) < fault && other.facts?.isRouting === true)) {
    const code = node.failsCheck ? "announce.not-delivering" : "announce.service-not-delivered";
    return none(reason(code, { node: node.name }));
  }
  const isSuccessor = (other: NodeFacts): boolean => successors.has(other.name) && faultOf(other) <= fault;
  if (isFallbackOn(service, node) && isReplacedBy(isSuccessor))
    return none(reason("announce.endpoint-terminating", { node: node.name }));
  const caller = onlyEgressNode([service]);
  const isCaller = ({ name, facts, isDraining }: NodeFacts): boolean =>
    name === caller && !isDraining && facts?.isRouting === true && facts.hasNetAdmin === true;
  if (caller && caller !== node.name && isReplacedBy((other) => isCaller(other) && faultOf(other) <= fault))
    return none(reason("announce.egress-elsewhere", { node: node.name, winner: caller }));
  return { routes: here.flatMap((ad) => routesOf(service, ad, node)) };
}

/** Whether the route is sent to this BGPPeer. */
export function goesTo({ peers, withdrawnFrom }: BgpRoute, peer: string): boolean {
  return (peers.length === 0 || peers.includes(peer)) && !withdrawnFrom?.includes(peer);
}

/** Ranks how badly a node fails the delivery check for a Service, in the order of the layer 2 election. 0 means that it passes. */
export function deliveryFault(service: AnnouncedService, node: NodeFacts): number {
  return (failsFor(node, service.view.ingress) ? 2 : 0) + (node.failsCheck ? 1 : 0);
}

/** Two advertisements that would give one prefix different attributes at one peer. As in MetalLB, neither is used. */
function settingConflict(service: AnnouncedService, ads: readonly BgpAdvertisement[]): Reason | undefined {
  if (ads.length < 2) return undefined;
  const addresses = service.view.ingress.map(addressOfText);
  for (const [index, ad] of ads.entries())
    for (const other of ads.slice(index + 1)) {
      const { peers } = other;
      const isSamePeer =
        peers.length === 0 || ad.peers.length === 0 || peers.some((peer) => ad.peers.includes(peer));
      const isSamePrefix = addresses.some(({ family }) => lengthFor(family, ad) === lengthFor(family, other));
      const found = isSamePeer && isSamePrefix ? disagreement(ad, other) : undefined;
      if (!found) continue;
      const { setting, ours, theirs } = found;
      const params = { first: ad.name, second: other.name, ours, theirs };
      return setting === "localPref"
        ? reason("announce.local-pref-conflict", params)
        : reason("announce.steering-conflict", { ...params, setting });
    }
  return undefined;
}

function lengthFor(family: Family, ad: BgpAdvertisement): number {
  return family === "ipv4" ? ad.aggregationLength : ad.aggregationLengthV6;
}

function whyNoEndpoint(service: AnnouncedService, node: NodeFacts): Reason | undefined {
  const isServed = hasEndpoint(service);
  if (!isServed && !hasEgressPods(service)) return reason("announce.no-endpoints");
  const isHere = isServed
    ? isServedOn(service.endpoints, node.name)
    : service.egressNodes?.includes(node.name);
  if (service.view.externalTrafficPolicy === "Local" && !isHere) {
    return reason("announce.no-local-endpoints", { node: node.name });
  }
  return undefined;
}

function routesOf(service: AnnouncedService, ad: BgpAdvertisement, node: NodeFacts): BgpRoute[] {
  const routes: BgpRoute[] = [];
  for (const text of service.view.ingress) {
    const address = addressOfText(text);
    routes.push({
      prefix: maskAddress(address, lengthFor(address.family, ad)),
      advertisement: ad.name,
      peers: ad.peers,
      communities: ad.communities,
      localPref: ad.localPref,
      steering: steeringOf(service, ad, node),
    });
  }
  return routes;
}

function steeringOf(
  service: AnnouncedService,
  { asPathPrepend, med, isWeighted }: BgpAdvertisement,
  node: NodeFacts,
): Steering | undefined {
  const isByPods = isWeighted && service.view.externalTrafficPolicy === "Local";
  const weight = isByPods ? weightOf(service, node.name) : undefined;
  const isFallback = isFallbackOn(service, node) || undefined;
  const steering = { asPathPrepend, med, weight, isFallback };
  return Object.values(steering).some((value) => value !== undefined) ? steering : undefined;
}

/** A node that spares connections keeps its usual route for as long as its terminating Pods serve them. */
function isFallbackOn(service: AnnouncedService, { name, facts }: NodeFacts): boolean {
  return !facts?.sparesConnections && isTerminatingOn(service, name);
}

function weightOf({ endpoints }: AnnouncedService, node: string): number {
  const ready = podsByNode(
    endpoints.filter(({ nodeName, isTerminating }) => nodeName === node && !isTerminating),
  );
  // A node whose Pods are all terminating announces until another has taken over.
  return ready.get(node) ?? 1;
}
