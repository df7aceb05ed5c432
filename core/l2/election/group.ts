import type { AnnouncedService, NodeFacts, NodeOwnAddress } from "#core/cluster/mod.ts";
import {
  hasEgressPods,
  hasEndpoint,
  isServedFromAll,
  lacksNdp,
  matchingAdvertisements,
  onlyEgressNode,
  readyNodes,
  servingNodes,
  unroutedAddress,
  whyAddressIsForeign,
} from "#core/cluster/mod.ts";
import {
  addressCount,
  type L2Advertisement,
  matchesAnySelector,
  serviceAnnotations,
} from "#core/config/mod.ts";
import { addressOfText, exactInterface, type IpAddress, parseAddresses } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { agreedNode } from "./preferred_node.ts";

/** An `AddressGroup` with its Services. */
export interface GroupInput {
  readonly addresses: readonly string[];
  /** The address that is hashed. */
  readonly firstAddress: string;
  readonly services: readonly AnnouncedService[];
  /** The last announcer, from the ServiceL2Status of its Services. */
  readonly incumbent: string | undefined;
  /** `Electorate.isForwardingKnown` */
  readonly isForwardingKnown: boolean;
}

/** What an address group asks of its announcer. All its Services count, so that an address has one announcer. */
export class ElectionGroup {
  readonly addresses: readonly string[];
  readonly firstAddress: string;
  readonly incumbent: string | undefined;
  /** The group's Services that have an endpoint, or else those whose Pods use egress. */
  readonly selected: readonly SelectedService[];
  /** Why no node can announce it. */
  readonly blocked: Reason | undefined;
  /** The advertisements of all the group's Services, each once. */
  readonly ads: readonly L2Advertisement[];
  /** Groups with the same key are selected by the same advertisements. */
  readonly adsKey: string;
  readonly policy: GroupPolicy;
  /** `metallb.io/addresses` of its only Service. Above 1 the group is split: see several_addresses.ts. */
  readonly addressCount: number;
  /** The node with all Pods that call out from it. */
  readonly caller: string | undefined;
  /** The node that its Services name in `metallb.io/preferred-node`. */
  readonly preferredNode: string | undefined;
  readonly #local: LocalEndpoints[] = [];
  /** The announcer passes each port to the nodes with its Pods, so it needs a Pod of only one Service. */
  readonly #isPassedOn: boolean;
  readonly #ownAddresses: NodeOwnAddress[] = [];
  readonly #routed: readonly IpAddress[];
  readonly #ipv6: readonly IpAddress[];

  constructor(
    { addresses, firstAddress, services, incumbent, isForwardingKnown }: GroupInput,
    readonly advertisements: readonly L2Advertisement[],
  ) {
    const isServed = services.some(hasEndpoint);
    const served = services
      .filter(isServed ? hasEndpoint : hasEgressPods)
      .map((service) => ({ service, ads: matchingAdvertisements(service, advertisements) }));
    this.blocked = whyBlocked(served);
    const selected = this.blocked ? [] : served;
    const only = selected.length === 1 ? selected[0] : undefined;
    const count = only && addressCount(only.service.view.annotations);
    this.addresses = addresses;
    this.#ipv6 = parseAddresses(addresses.filter((address) => address.includes(":")));
    this.firstAddress = firstAddress;
    this.selected = selected;
    this.addressCount = typeof count === "number" ? count : 1;
    // A ServiceL2Status does not say which of several addresses its node has.
    this.incumbent = this.addressCount > 1 ? undefined : incumbent;
    this.caller = this.addressCount > 1 ? undefined : onlyEgressNode(services);
    this.preferredNode = this.addressCount > 1 ? undefined : agreedNode(services);
    this.ads = only ? only.ads : [...new Set(selected.flatMap(({ ads }) => ads))];
    this.adsKey = only ? namesOf(only) : selected.map(namesOf).join("|");
    this.policy = policyOf(this.ads, this.addressCount > 1);
    for (const { service } of selected) {
      if (isServed && service.view.externalTrafficPolicy === "Local")
        this.#local.push(localEndpoints(service));
      if (service.ownAddresses) this.#ownAddresses.push(...service.ownAddresses);
    }
    this.#isPassedOn =
      isForwardingKnown &&
      this.#local.length > 1 &&
      selected.every(({ service }) => isServedFromAll(service, advertisements));
    this.#routed = this.policy.requiresConnectedRoute
      ? selected.flatMap(({ service }) => service.view.ingress.map(addressOfText))
      : [];
  }

  /** Each Service has an advertisement that selects the node. */
  selects({ labels }: NodeFacts): boolean {
    return this.selected.every(({ ads }) => ads.some((ad) => matchesAnySelector(ad.nodeSelectors, labels)));
  }

  /** Each Service with the policy Local has an endpoint there that can serve, and no address is another node's. */
  admits(node: string): boolean {
    return (
      this.#local[this.#isPassedOn ? "some" : "every"](({ serving }) => serving.has(node)) &&
      this.#ownAddresses.every(({ nodes }) => nodes.includes(node))
    );
  }

  whyNotAdmitted(node: string): Reason | undefined {
    if (this.admits(node)) return undefined;
    return whyAddressIsForeign(this.#ownAddresses, node) ?? reason("announce.no-local-endpoints", { node });
  }

  isTerminatingOn(node: string): boolean {
    return this.#local.some(({ serving, ready }) => serving.has(node) && !ready.has(node));
  }

  /** When the node has had its endpoints for `metallb.io/endpoint-delay`. */
  endpointReadyAtMs(node: string): WallMs {
    const since = this.#local.map((each) => each.since?.get(node) ?? Number.NEGATIVE_INFINITY);
    return Math.max(Number.NEGATIVE_INFINITY, ...since) + this.policy.endpointDelayMs;
  }

  /** The address to which the node has no connected route, if the policy requires one. */
  unroutedOn(node: NodeFacts): IpAddress | undefined {
    if (!this.policy.requiresConnectedRoute || !node.facts) return undefined;
    return unroutedAddress(node.facts, interfacesOn(node, this.ads), this.#routed);
  }

  /** Whether the group has an IPv6 address for which the node cannot answer NDP. */
  lacksNdpOn(node: NodeFacts): boolean {
    const { facts } = node;
    if (this.#ipv6.length === 0 || !facts?.interfaces.some((each) => each.lacksNdp)) return false;
    return this.#ipv6.some((address) => lacksNdp(facts, interfacesOn(node, this.ads), address));
  }

  isIncumbent(node: string): boolean {
    return this.policy.failbackAfterMs > 0 && node === this.incumbent;
  }

  /** Groups with the same key have the same candidates in the same order, except for spread and hash. */
  get placementKey(): string | undefined {
    const { failbackAfterMs, requiresConnectedRoute } = this.policy;
    if (requiresConnectedRoute || this.caller || this.#local.length + this.#ownAddresses.length > 0)
      return undefined;
    const incumbent = failbackAfterMs > 0 ? (this.incumbent ?? "") : "";
    return `${failbackAfterMs} ${incumbent} ${this.preferredNode ?? ""} ${this.adsKey}`;
  }
}

/** A Service with an endpoint, and the advertisements that select it. */
interface SelectedService {
  readonly service: AnnouncedService;
  readonly ads: readonly L2Advertisement[];
}

/** Why no node can announce the Services. The checks are in MetalLB's order. */
function whyBlocked(selected: readonly SelectedService[]): Reason | undefined {
  if (selected.length === 0) return reason("announce.no-endpoints");
  for (const { service, ads } of selected) {
    if (ads.length === 0)
      return reason("announce.no-advertisement", { protocol: "layer 2", pool: service.pool });
    const selecting = ads.find(({ serviceSelectors }) => serviceSelectors.length > 0);
    if (selecting && serviceAnnotations.sharingKey.text(service.view) !== undefined)
      return reason("announce.shared-with-service-selectors", { advertisement: selecting.name });
  }
  return undefined;
}

/** If the advertisements of a group differ, the most cautious value counts. */
interface GroupPolicy {
  /** The longest: 0 means at once, Infinity never. */
  readonly failbackAfterMs: number;
  /** Set only if all advertisements want it: the first one by name, over whose groups the addresses are spread. */
  readonly spreadBy?: string;
  /** Set if any advertisement wants it. */
  readonly requiresConnectedRoute: boolean;
  /** The longest. */
  readonly endpointDelayMs: number;
}

const noPolicy: GroupPolicy = { failbackAfterMs: 0, requiresConnectedRoute: false, endpointDelayMs: 0 };

function policyOf(ads: readonly L2Advertisement[], isSplit: boolean): GroupPolicy {
  if (!ads.some(({ policy }) => policy)) return noPolicy;
  const policies = ads.flatMap(({ policy }) => policy ?? []);
  const isSpread = !isSplit && ads.every(({ policy }) => policy?.isSpread);
  const [spreadBy] = ads.map(({ name }) => name).sort();
  return {
    failbackAfterMs: Math.max(...policies.map(({ failbackAfterMs }) => failbackAfterMs)),
    requiresConnectedRoute: policies.some(({ requiresConnectedRoute }) => requiresConnectedRoute),
    endpointDelayMs: Math.max(...policies.map(({ endpointDelayMs }) => endpointDelayMs)),
    spreadBy: isSpread ? spreadBy : undefined,
  };
}

/** The endpoints of a Service with externalTrafficPolicy Local: its node must have one. */
interface LocalEndpoints {
  readonly serving: ReadonlySet<string>;
  readonly ready: ReadonlySet<string>;
  readonly since?: ReadonlyMap<string, WallMs>;
}

function localEndpoints({ endpoints, endpointsSince }: AnnouncedService): LocalEndpoints {
  const serving = servingNodes(endpoints);
  const ready = endpoints.some(({ isTerminating }) => isTerminating) ? readyNodes(endpoints) : serving;
  return { serving, ready, since: endpointsSince };
}

function namesOf({ ads }: SelectedService): string {
  return ads.map(({ name }) => name).join(",");
}

const everyInterface: readonly string[] = [];

/** Patterns for the interfaces of all advertisements that select the node; one without interfaces means every interface. */
export function interfacesOn(
  node: Pick<NodeFacts, "labels">,
  ads: Iterable<L2Advertisement>,
): readonly string[] {
  const names = new Set<string>();
  for (const ad of ads) {
    if (!matchesAnySelector(ad.nodeSelectors, node.labels)) continue;
    if (ad.interfaces.length === 0 && !ad.interfacePatterns) return everyInterface;
    for (const name of ad.interfaces) names.add(exactInterface(name));
    for (const pattern of ad.interfacePatterns ?? []) names.add(pattern);
  }
  return names.size === 0 ? everyInterface : [...names].sort();
}
