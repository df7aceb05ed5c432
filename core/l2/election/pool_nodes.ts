import type { NodeFacts } from "#core/cluster/mod.ts";
import { hasInterface } from "#core/cluster/mod.ts";
import { type L2Advertisement, matchesAnySelector, type Pool } from "#core/config/mod.ts";
import { compareBytes, electionHash } from "./elect.ts";

/**
 * The nodes on the network of a pool, whose interfaces give it its prefix or its leases: those that its
 * L2Advertisements select, or all if these select none.
 */
export function nodesOfPool(
  pool: string,
  advertisements: readonly L2Advertisement[],
  nodes: readonly NodeFacts[],
): readonly NodeFacts[] {
  const ads = advertisements.filter(({ pools }) => pools.has(pool));
  const selected = nodes.filter(({ labels }) =>
    ads.some(({ nodeSelectors }) => matchesAnySelector(nodeSelectors, labels)),
  );
  return selected.length > 0 ? selected : nodes;
}

/**
 * The node that runs the DHCP clients of a pool. If no node has the interface, one is elected all the same, to report
 * that. Two nodes that both believe to be elected do no harm: the server sees the same clients.
 */
export function electDhcpNode(
  { name, dhcp }: Pool,
  advertisements: readonly L2Advertisement[],
  nodes: readonly NodeFacts[],
): string | undefined {
  if (!dhcp) return undefined;
  const ranked = nodesOfPool(name, advertisements, nodes)
    .filter(({ hasSpeaker, standIn }) => hasSpeaker && !standIn)
    .map(({ name: node, facts }) => ({
      node,
      // A speaker without facts may be MetalLB's.
      penalty: !facts ? 2 : hasInterface(facts, [dhcp.interface]) ? 0 : 1,
      hash: electionHash(node, name),
    }));
  return ranked.sort((a, b) => a.penalty - b.penalty || compareBytes(a.hash, b.hash))[0]?.node;
}
