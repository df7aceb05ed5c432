/** Elects the node that answers for an address. Every speaker, the controller and the CLI get the same result. */

export { electLayer2 } from "./elect.ts";
export { Layer2Places } from "./places.ts";
export { electDhcpNode, nodesOfPool } from "./pool_nodes.ts";
export { electEachAddress } from "./several_addresses.ts";
export { spreadOf } from "./spread.ts";
export type { GroupFacts, Layer2Change, Layer2Election, Layer2Entry, SpreadPlace } from "./types.ts";
