import { type NodeFacts, sharedLinks } from "#core/cluster/mod.ts";
import type { StandInRequest, Target } from "#core/delivery/mod.ts";
import type { Layer2Address } from "#core/l2/announcement/mod.ts";
import { parseAddress, prefixContains } from "#core/net/mod.ts";
import type { CheckingNodes } from "./check_paths.ts";

const targetsMax = 3;

/**
 * A speaker that can answer for all that this node announces, and check the node meanwhile. `targetsFrom` gives the
 * addresses that answer that speaker through this node.
 */
export function chooseStandIn(
  { own, others }: CheckingNodes,
  records: readonly Layer2Address[],
  targetsFrom: (other: NodeFacts) => Target[],
): Omit<StandInRequest, "limitMs"> | undefined {
  const announced = records.filter(({ state, standIn }) => state === "announced" && !standIn);
  if (own.isShuttingDown || announced.length === 0) return undefined;
  for (const other of others) {
    if (other.facts?.standsInFor !== undefined || other.isShuttingDown || !covers(other, own, announced))
      continue;
    const targets = targetsFrom(other).slice(0, targetsMax);
    if (targets.length > 0) return { node: other.name, targets };
  }
  return undefined;
}

/** The other node is on a link on which each address is announced: on that of its subnet, if there is one. */
function covers(other: NodeFacts, own: NodeFacts, announced: readonly Layer2Address[]): boolean {
  const shared = new Set(sharedLinks(other.facts, own.facts).map(({ to }) => to));
  return announced.every(({ address: text, sentOn }) => {
    const address = parseAddress(text);
    const used = own.facts?.interfaces.filter(({ name }) => sentOn.some((on) => on.name === name)) ?? [];
    const home = used.filter(({ connected }) =>
      connected.some((prefix) => address && prefixContains(prefix, address)),
    );
    return home.length > 0
      ? home.some(({ name }) => shared.has(name))
      : used.some(({ name }) => shared.has(name));
  });
}
