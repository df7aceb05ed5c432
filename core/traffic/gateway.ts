import { type NodeFacts, unroutedAddress } from "#core/cluster/mod.ts";
import { formatAddress, parseAddress } from "#core/net/mod.ts";

/**
 * The next hop by which one node passes packets for an address on to another: an InternalIP of the same family, in one
 * of the sender's subnets. A router in between would send them back to the announcer.
 */
export function gatewayTo(to: NodeFacts, { facts }: NodeFacts, address: string): string | undefined {
  const family = parseAddress(address)?.family;
  const gateway = to.addresses
    ?.flatMap((text) => parseAddress(text) ?? [])
    .find((each) => each.family === family && facts && !unroutedAddress(facts, [], [each]));
  return gateway && formatAddress(gateway);
}
