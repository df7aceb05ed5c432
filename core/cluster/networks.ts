/*
 * The state of a node in a network. Heartbeats show only that a node works on one of its cards, but clients must reach it in the
 * subnet of a layer 2 address. Each speaker therefore judges its own node in each such subnet (core/speaker/networks), and publishes
 * the result among its facts. Whatever depends on that state reads it with the functions of this file.
 */
import { type IpAddress, type PrefixText, parseAddress, parsePrefix, prefixContains } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";

/**
 * What a node's ARP or NDP requests to its neighbours show. "doubtful" means that some requests were lost lately, and "lossy" that
 * many are. The order of these lists is part of the facts' encoding.
 */
export const linkResults = ["untested", "works", "doubtful", "lossy", "unreachable", "no-carrier"] as const;
export const gatewayResults = ["untested", "answers", "silent", "none"] as const;
/** "not-connected" is no defect: the node has no card in the subnet, as in another rack. */
export const networkFaults = [
  "no-carrier",
  "unreachable",
  "packet-loss",
  "no-gateway",
  "not-connected",
] as const;
export type NetworkFault = (typeof networkFaults)[number];

/** The faults with which a node still serves some clients. */
export const loadFaults = ["packet-loss", "no-gateway"] as const;
export type LoadFault = (typeof loadFaults)[number];

export interface NetworkResult {
  readonly link: (typeof linkResults)[number];
  readonly gateway: (typeof gatewayResults)[number];
}

/** How a node works in a subnet that holds a layer 2 pool, a BGP peer or its own address. Only speakers know the results from which it has judged that. */
export interface NetworkState extends Partial<NetworkResult> {
  readonly subnet: PrefixText;
  /** The node's card and address in the subnet. Both are absent if it has no address there. */
  readonly interface?: string;
  readonly address?: string;
  /** A lasting fault that another node is known not to have. The subnet's addresses leave this node. */
  readonly fault?: NetworkFault;
  /** A lasting fault while no node is known to do better. It is only reported. */
  readonly sharedFault?: NetworkFault;
  /** Lasting packet loss, which the traffic may cause. Only quiet addresses leave this node (lossy_cards.ts). */
  readonly loadFault?: LoadFault;
  /** A `fault` that is only reported, because the subnet has no layer 2 pool, or a move would break connections that still work. */
  readonly sparedFault?: LoadFault;
}

export type FaultyNetwork = NetworkState & { readonly fault: NetworkFault };

/** The networks in which the node has a fault, without the results that change while it lasts. The worst faults come first. */
export function faultyNetworksOf(networks: readonly NetworkState[] = []): FaultyNetwork[] {
  return networks
    .flatMap(({ subnet, interface: card, fault }) => (fault ? { subnet, interface: card, fault } : []))
    .sort((a, b) => Number(isCutOff(b)) - Number(isCutOff(a)));
}

/** The node's worst fault in the networks of these addresses. */
export function faultyNetworkOf(
  node: { readonly faultyNetworks?: readonly FaultyNetwork[] } | undefined,
  addresses: readonly string[],
): FaultyNetwork | undefined {
  return node?.faultyNetworks?.find((network) =>
    addresses.some((text) => isInNetwork(network, parseAddress(text))),
  );
}

export function isInNetwork(
  { subnet }: { readonly subnet: string },
  address: IpAddress | undefined,
): boolean {
  const prefix = parsePrefix(subnet);
  return prefix !== undefined && address !== undefined && prefixContains(prefix, address);
}

/** Returns a node's IPv4 address on the card that is in the subnet of this address. The ARP table has no IPv6 addresses. */
export function ipv4AddressNear(address: string, networks: readonly NetworkState[]): string | undefined {
  const card = networks.find((each) => isInNetwork(each, parseAddress(address)))?.interface;
  return networks.find((each) => each.interface === card && each.address?.includes("."))?.address;
}

/** Whether no client reaches the node there. With the other faults, some requests still arrive. */
export function isCutOff(network: FaultyNetwork | undefined): boolean {
  return network !== undefined && network.fault !== "packet-loss" && network.fault !== "no-gateway";
}

/** Whether the node loses some of its packets in the network of this address, so that a lost probe there shows nothing else. */
export function losesPacketsIn(node: WithNetworks | undefined, address: IpAddress | undefined): boolean {
  return (node?.facts?.networks ?? []).some(
    (network) =>
      (network.link === "doubtful" || network.link === "lossy" || network.loadFault === "packet-loss") &&
      isInNetwork(network, address),
  );
}

/** Whether one of the node's cards is known to lose packets, and still did at the last requests of the network check. */
export function hasLossyCard({ facts }: WithNetworks): boolean {
  return (facts?.networks ?? []).some(
    ({ link, fault, loadFault }) => (fault ?? loadFault) === "packet-loss" && link !== "works",
  );
}

interface WithNetworks {
  readonly facts?: { readonly networks?: readonly NetworkState[] };
}

/** The sentence that names the node, its card and the fault. */
export function whyNetworkFails(
  node: string,
  { fault, subnet, interface: card = "" }: FaultyNetwork,
): Reason {
  if (fault === "not-connected") return reason("announce.not-connected", { node, subnet });
  return reason(`network.${fault}`, { node, interface: card, subnet });
}
