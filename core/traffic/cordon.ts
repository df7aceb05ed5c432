/*
 * Decides whether a cordon may move a node's traffic. Nobody has asked for that move, so it must break no connection. Connections
 * survive only if the nodes that receive them next can forward their packets, which works only within a subnet.
 *
 * The speakers and the report both use these functions. A node whose speaker is missing counts as long as its facts are known,
 * because a fault or an update must not start a drain.
 */
import { type Cluster, isInNetwork, type NodeFacts, whyNodeIsExcluded } from "#core/cluster/mod.ts";
import {
  type BgpAdvertisement,
  type Config,
  type L2Advertisement,
  matchesAnySelector,
} from "#core/config/mod.ts";
import { type AddressRange, parseAddress, prefixContains } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { searchNodesMax } from "./forwarding.ts";
import { subnetsIn } from "./paths.ts";

/** Why connections would break if a cordon moved the node's BGP routes, or undefined if they would survive. */
export function whyCordonKeepsRoutes(own: NodeFacts, cluster: Cluster, config: Config): Reason | undefined {
  const hasPeer = ({ labels }: NodeFacts): boolean =>
    config.peers.some(({ nodeSelectors }) => matchesAnySelector(nodeSelectors, labels));
  const receivers = receiversFor(own, cluster, config.bgpAdvertisements).filter(hasPeer);
  if (!hasPeer(own) || receivers.length === 0) return undefined;
  // A node that gets an unknown connection searches all speakers of its subnet for it, whether they announce or not.
  const searched = cluster.nodes.filter((node) => node.facts && shareSubnet(own, node));
  if (searched.length > searchNodesMax)
    return reason("cordon.too-many-nodes", { node: own.name, limit: searchNodesMax });
  const other = firstInOtherSubnet(own, receivers);
  return other === undefined ? undefined : reason("cordon.keeps-routes", { node: own.name, other });
}

/** Why connections would break if a cordon moved the node's layer 2 addresses, or undefined if they would survive. */
export function whyCordonKeepsAddresses(
  own: NodeFacts,
  cluster: Cluster,
  config: Config,
): Reason | undefined {
  // With that annotation, an address moves only between nodes that have its subnet.
  const advertisements = config.l2Advertisements.filter(({ policy }) => !policy?.requiresConnectedRoute);
  const wouldTake = ({ faultyNetworks }: NodeFacts, pool: string): boolean => {
    const isOutside = ({ first }: AddressRange): boolean | undefined =>
      faultyNetworks?.some((network) => network.fault === "not-connected" && isInNetwork(network, first));
    return !faultyNetworks || !config.pools.find(({ name }) => name === pool)?.ranges.every(isOutside);
  };
  const other = firstInOtherSubnet(own, receiversFor(own, cluster, advertisements, wouldTake));
  return other === undefined ? undefined : reason("cordon.keeps-addresses", { node: own.name, other });
}

/** The other nodes that may announce one of the node's pools. */
function receiversFor(
  own: NodeFacts,
  { nodes, ignoreExcludeLabel }: Cluster,
  advertisements: readonly (L2Advertisement | BgpAdvertisement)[],
  wouldTake: (node: NodeFacts, pool: string) => boolean = () => true,
): NodeFacts[] {
  const poolsOf = (node: NodeFacts): string[] => {
    if (!node.facts || whyNodeIsExcluded(node, ignoreExcludeLabel)) return [];
    return advertisements
      .filter(({ nodeSelectors }) => matchesAnySelector(nodeSelectors, node.labels))
      .flatMap(({ pools }) => [...pools])
      .filter((pool) => wouldTake(node, pool));
  };
  const ownPools = new Set(poolsOf(own));
  return nodes.filter((node) => node.name !== own.name && poolsOf(node).some((pool) => ownPools.has(pool)));
}

function firstInOtherSubnet(own: NodeFacts, others: readonly NodeFacts[]): string | undefined {
  const apart = others.filter((other) => !shareSubnet(own, other));
  return apart.map(({ name }) => name).sort()[0];
}

/** Both directions are tried, because a node without a carrier reports no subnet. */
function shareSubnet(one: NodeFacts, other: NodeFacts): boolean {
  return one.name === other.name || isOnLink(one, other) || isOnLink(other, one);
}

function isOnLink(from: NodeFacts, to: NodeFacts): boolean {
  const subnets = subnetsIn(from.facts);
  return (
    [...(to.addresses ?? []), ...(to.facts?.linkAddresses ?? [])]
      // A bridge for containers may have the same address on every node.
      .filter((text) => !from.facts?.linkAddresses?.includes(text))
      .flatMap((text) => parseAddress(text) ?? [])
      .some((address) => subnets.some((subnet) => prefixContains(subnet, address)))
  );
}
