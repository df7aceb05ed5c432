/**
 * Elects the node that answers for an address. Every speaker, the controller and the CLI get the same result.
 *
 * ```ts
 * const electorate = new Electorate({ nodes, ignoreExcludeLabel });
 * const group = new ElectionGroup({ addresses, firstAddress, services, incumbent }, config.l2Advertisements);
 * const spread = planSpread(allGroups, electorate, nowMs); // only if an advertisement asks for it
 * for (const { addresses, winner, ranking } of elect(group, electorate, nowMs, spread.get(firstAddress)))
 *   console.log(addresses, winner, ranking);
 * ```
 */

export { elect, type Layer2Election } from "./elect.ts";
export { Electorate } from "./electorate.ts";
export { ElectionGroup, interfacesOn } from "./group.ts";
export { electDhcpNode, nodesOfPool } from "./pool_nodes.ts";
export { whyNotPreferred } from "./preferred_node.ts";
export { planSpread } from "./spread.ts";
export type { Layer2Change, Layer2Entry, NodeRank, SpreadPlace, StandingIn } from "./types.ts";
