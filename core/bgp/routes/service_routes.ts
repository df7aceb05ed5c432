import type { AnnouncedService, NodeFacts } from "#core/cluster/mod.ts";
import {
  hasEndpoint,
  isServedOn,
  isTerminatingOn,
  matchingAdvertisements,
  readyNodes,
  sameEach,
  whyAddressIsForeign,
  whyNodeIsExcluded,
} from "#core/cluster/mod.ts";
import { type BgpAdvertisement, matchesAnySelector } from "#core/config/mod.ts";
import { maskAddress, parseAddress } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { BgpAnnouncement, BgpRoute, RouteChange } from "./types.ts";

/**
 * The routes that a node announces for a Service: one per address and matching advertisement, or why there are none.
 * Under externalTrafficPolicy Local the node needs an endpoint that can serve. If all of its endpoints are terminating,
 * it leaves the Service to the `others` among its `successors` before its Pod stops accepting connections. A node
 * that fails the delivery check leaves it to those that pass and have a router. The checks are in MetalLB's order, so that the reasons agree.
 */
export function announceBgp(
  service: AnnouncedService,
  advertisements: readonly BgpAdvertisement[],
  node: NodeFacts,
  ignoreExcludeLabel: boolean,
  others: readonly NodeFacts[] = [],
  successors: ReadonlySet<string> = readyNodes(service.endpoints),
): BgpAnnouncement {
  const ads = matchingAdvertisements(service, advertisements);
  const here = ads.filter((ad) => matchesAnySelector(ad.nodeSelectors, node.labels));
  const blocked =
    whyNotAdvertised(service, ads.length, here.length, node) ??
    localPrefConflict(service, here) ??
    whyNodeIsExcluded(node, ignoreExcludeLabel) ??
    whyAddressIsForeign(service.owners, node.name) ??
    whyNoEndpoint(service, node);
  if (blocked) return { routes: [], blocked };
  const isReplacedBy = (isBetter: (other: NodeFacts) => boolean): boolean =>
    others.some(
      (other) =>
        other.hasSpeaker &&
        !other.standIn &&
        isBetter(other) &&
        announceBgp(service, advertisements, other, ignoreExcludeLabel).routes.length > 0,
    );
  if (node.failsCheck && isReplacedBy(({ failsCheck, isRouting }) => !failsCheck && isRouting === true))
    return { routes: [], blocked: reason("announce.not-delivering", { node: node.name }) };
  const isSuccessor = ({ name, failsCheck }: NodeFacts): boolean =>
    successors.has(name) && (!failsCheck || node.failsCheck === true);
  if (isTerminatingOn(service, node.name) && isReplacedBy(isSuccessor))
    return { routes: [], blocked: reason("announce.endpoint-terminating", { node: node.name }) };
  return { routes: here.flatMap((ad) => routesOf(service, ad)) };
}

function whyNotAdvertised(
  service: AnnouncedService,
  matching: number,
  here: number,
  node: NodeFacts,
): Reason | undefined {
  if (matching === 0) return reason("announce.no-advertisement", { protocol: "BGP", pool: service.pool });
  if (here === 0) return reason("announce.node-not-selected", { node: node.name });
  return undefined;
}

/** The value that a router uses if localPref is not set (RFC 4271 leaves it to the speaker; 100 is usual). */
const localPrefUnset = 100;

/**
 * Two advertisements that would set different preferences for one prefix at one peer. As in MetalLB, neither is used.
 */
function localPrefConflict(service: AnnouncedService, ads: readonly BgpAdvertisement[]): Reason | undefined {
  if (ads.length < 2) return undefined;
  const addresses = service.view.ingress.flatMap((text) => parseAddress(text) ?? []);
  for (const [index, ad] of ads.entries()) {
    const ours = ad.localPref ?? localPrefUnset;
    const other = ads.slice(index + 1).find((each) => {
      const isSamePeer = (peers: readonly string[]) =>
        peers.length === 0 || ad.peers.length === 0 || peers.some((peer) => ad.peers.includes(peer));
      return (
        (each.localPref ?? localPrefUnset) !== ours &&
        isSamePeer(each.peers) &&
        addresses.some(({ family }) => lengthFor(family, ad) === lengthFor(family, each))
      );
    });
    if (!other) continue;
    return reason("announce.local-pref-conflict", {
      first: ad.name,
      second: other.name,
      ours,
      theirs: other.localPref ?? localPrefUnset,
    });
  }
  return undefined;
}

function lengthFor(
  family: "ipv4" | "ipv6",
  { aggregationLength, aggregationLengthV6 }: BgpAdvertisement,
): number {
  return family === "ipv4" ? aggregationLength : aggregationLengthV6;
}

function whyNoEndpoint(service: AnnouncedService, node: NodeFacts): Reason | undefined {
  if (!hasEndpoint(service)) return reason("announce.no-endpoints");
  if (service.view.externalTrafficPolicy === "Local" && !isServedOn(service.endpoints, node.name)) {
    return reason("announce.no-local-endpoints", { node: node.name });
  }
  return undefined;
}

function routesOf(service: AnnouncedService, ad: BgpAdvertisement): BgpRoute[] {
  const routes: BgpRoute[] = [];
  for (const text of service.view.ingress) {
    const address = parseAddress(text);
    if (!address) continue;
    routes.push({
      prefix: maskAddress(address, lengthFor(address.family, ad)),
      advertisement: ad.name,
      peers: ad.peers,
      communities: ad.communities,
      localPref: ad.localPref,
    });
  }
  return routes;
}

/** The routes of each Service on this node, as last decided. */
export class NodeRoutes {
  readonly #routes = new Map<string, readonly BgpRoute[]>();

  get isEmpty(): boolean {
    return this.#routes.size === 0;
  }

  /** Stores the result and returns the change, if there is one. */
  set(service: string, { routes: after, blocked }: BgpAnnouncement): RouteChange | undefined {
    const before = this.#routes.get(service) ?? [];
    if (sameEach(before, after, sameRoute)) return undefined;
    if (after.length > 0) this.#routes.set(service, after);
    else this.#routes.delete(service);
    return { service, before, after, blocked };
  }
}

function sameRoute(a: BgpRoute, b: BgpRoute): boolean {
  const isSameText = (one: string, other: string) => one === other;
  return (
    a.prefix.length === b.prefix.length &&
    a.prefix.address.value === b.prefix.address.value &&
    a.prefix.address.family === b.prefix.address.family &&
    a.localPref === b.localPref &&
    sameEach(a.peers, b.peers, isSameText) &&
    sameEach(a.communities, b.communities, isSameText)
  );
}
