/* Interprets the answers that a checking node got when it asked for one of this node's addresses (core/delivery/other_hosts.ts). */
import { type SharedLink, sharedLinks } from "#core/cluster/mod.ts";
import type { Layer2Address } from "#core/l2/announcement/mod.ts";
import { formatAddress, parseAddress, parseAddresses, prefixContains } from "#core/net/mod.ts";
import type { View } from "../part.ts";

/**
 * Returns the link on which the request of the node `by` has arrived. The result is undefined if the address has begun to move
 * since the request, because two nodes may then answer.
 */
export function askedLink(
  { address, state, standIn, sentOn }: Layer2Address,
  by: string,
  { nodeFacts, settings }: View<"nodeFacts">,
): SharedLink | undefined {
  const parsed = parseAddress(address);
  if (!parsed || state !== "announced" || standIn) return undefined;
  const [theirs, own] = [by, settings.nodeName].map(
    (node) => nodeFacts.find(({ name }) => name === node)?.facts,
  );
  return sharedLinks(theirs, own)
    .filter(({ prefix }) => prefixContains(prefix, parsed))
    .find(({ to }) => sentOn.some(({ name }) => name === to));
}

/** Returns those of the addresses that are in the link's subnet. */
export function addressesOn({ prefix }: SharedLink, addresses: readonly string[] = []): string[] {
  return parseAddresses(addresses)
    .filter((address) => prefixContains(prefix, address))
    .map(formatAddress);
}

/**
 * Returns the MAC addresses of the cluster's nodes. A node that answers delivers the traffic through its own proxy, and other
 * problems report why it answers. The kernel's neighbour table has the MACs of nodes without a speaker.
 */
export function nodeMacs({
  nodeFacts,
  interfaces = [],
  tables,
}: View<"nodeFacts" | "interfaces">): Set<string> {
  const neighbours = tables.neighbourMacs();
  return new Set([
    ...interfaces.map(({ mac }) => mac),
    ...nodeFacts.flatMap(({ facts }) => facts?.macs ?? []),
    ...nodeFacts.flatMap(({ addresses = [] }) => addresses.flatMap((each) => neighbours.get(each) ?? [])),
  ]);
}
