/* Interprets the answers that a checking node got when it asked for one of this node's addresses (core/delivery/other_hosts.ts). */
import { sharedLinks } from "#core/cluster/mod.ts";
import type { Layer2Address } from "#core/l2/announcement/mod.ts";
import { parseAddress, prefixContains } from "#core/net/mod.ts";
import type { View } from "../part.ts";

/**
 * Returns the interface on which the request of the node `by` has arrived. The result is undefined if the address has begun to move
 * since the request, because two nodes may then answer.
 */
export function askedInterface(
  { address, state, standIn, sentOn }: Layer2Address,
  by: string,
  { nodeFacts, settings }: View<"nodeFacts">,
): Layer2Address["sentOn"][number] | undefined {
  const parsed = parseAddress(address);
  if (!parsed || state !== "announced" || standIn) return undefined;
  const [theirs, own] = [by, settings.nodeName].map(
    (node) => nodeFacts.find(({ name }) => name === node)?.facts,
  );
  return sharedLinks(theirs, own)
    .filter(({ prefix }) => prefixContains(prefix, parsed))
    .flatMap(({ to }) => sentOn.filter(({ name }) => name === to))[0];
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
