/*
 * Finds the next hop by which one node forwards the packets for a Service's address to another node. The speakers and
 * the status report both use these functions, so they agree.
 */
import { isCutOff, isInNetwork, type NodeFacts, type SpeakerFacts } from "#core/cluster/mod.ts";
import {
  formatAddress,
  formatPrefix,
  type IpAddress,
  isInPrefixes,
  type Prefix,
  parseAddress,
  parsePrefix,
  prefixContains,
} from "#core/net/mod.ts";

/** A direct link between a sending and a receiving node. */
export interface ForwardingPath {
  /**
   * The receiving node's address. It must be on-link, because a router would send the packets back to the announcing
   * node.
   */
  readonly gateway: string;
  /** The sending node's own address on that link. */
  readonly sender: string | undefined;
  readonly subnet: Prefix | undefined;
}

/**
 * Chooses the path for packets to the address `text`. The link of that address is preferred, because there the
 * receiver's `rp_filter` treats a forwarded packet like the client's. Then comes the link of the receiver's InternalIP,
 * and then any other link that both nodes have. A network from which one of them is cut off is left out, so its fault does
 * not count as a blocked path, which would delay every failover in the cluster.
 */
export function pathTo(to: NodeFacts, from: NodeFacts, text: string): ForwardingPath | undefined {
  const address = parseAddress(text);
  if (!address || !from.facts || to.name === from.name) return undefined;
  const addressesOf = ({ addresses = [], facts }: NodeFacts): IpAddress[] =>
    [...addresses, ...(facts?.linkAddresses ?? [])]
      .flatMap((each) => parseAddress(each) ?? [])
      .filter(({ family }) => family === address.family);
  const [own, subnets] = [addressesOf(from), subnetsIn(from.facts)];
  const subnetOf = (each: IpAddress): Prefix | undefined =>
    subnets.find((subnet) => prefixContains(subnet, each));
  const isWorking = (each: IpAddress): boolean =>
    [from, to].every(
      ({ faultyNetworks = [] }) =>
        !faultyNetworks.some((network) => isCutOff(network) && isInNetwork(network, each)),
    );
  // A bridge for containers may have the same address on every node.
  const near = addressesOf(to)
    .filter(isWorking)
    .filter(
      (each) => (from.facts?.isTruncated || subnetOf(each)) && !own.some(({ value }) => value === each.value),
    );
  const gateway = near.find((each) => subnetOf(each) && subnetOf(each) === subnetOf(address)) ?? near[0];
  if (!gateway) return undefined;
  const subnet = subnetOf(gateway);
  const sender = own.find((each) => subnetOf(each) === subnet) ?? own[0];
  return { gateway: formatAddress(gateway), sender: sender && formatAddress(sender), subnet };
}

/** Returns the next hop from one node to the other, unless a path probe between them has failed in either direction. */
export function gatewayTo(to: NodeFacts, from: NodeFacts, address: string): string | undefined {
  const path = pathTo(to, from, address);
  return path && !isBlocked(from.facts, path.gateway) && !isBlocked(to.facts, path.sender)
    ? path.gateway
    : undefined;
}

/** Whether a node reports that its path probes to `gateway`, an address of another node, are lost. */
export function isBlocked(facts: SpeakerFacts | undefined, gateway = ""): boolean {
  const blocked = (facts?.blockedPaths ?? []).flatMap((text) => parsePrefix(text) ?? []);
  return isInPrefixes(gateway, blocked);
}

/** Whether the node sends path probes back. Speakers without NET_ADMIN do not, so their paths are not tested. */
export function returnsProbes({ facts }: NodeFacts): boolean {
  return facts?.linkAddresses !== undefined;
}

/** Returns the subnets to which a node is directly connected. */
export function subnetsIn(facts: SpeakerFacts | undefined): Prefix[] {
  return facts?.interfaces.flatMap(({ connected }) => connected) ?? [];
}

/**
 * Returns a key for the link of an address. Addresses with the same key have the same paths from a node with these
 * subnets.
 */
export function linkOf(subnets: readonly Prefix[], text: string): string {
  const address = parseAddress(text);
  const holding = subnets.filter((subnet) => address && prefixContains(subnet, address));
  return [address?.family, ...holding.map(formatPrefix)].join(" ");
}
