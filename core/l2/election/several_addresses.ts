import { assert } from "#core/bytes/mod.ts";
import type { GroupPart, Layer2Election, Rank } from "./elect.ts";
import type { ElectionGroup } from "./group.ts";

/*
 * A Service with `metallb.io/addresses` has an election for each of its addresses, and they go to different nodes where
 * possible. First they are dealt to the nodes as if every speaker worked. Then only those whose node cannot announce are
 * dealt again. So a node that fails takes away its own address, and the others stay.
 *
 * The result is passed on as a spread, which counts only while the extras are in force. Beside MetalLB's speakers all
 * addresses therefore have the one announcer that MetalLB elects.
 */

/** A node that could announce a part, ranked by the hash of that part. */
interface Offer extends Rank {
  readonly part: number;
}

/** The parts of a group with several announcers. Addresses of Services without endpoints go with the first. */
export function dealAddresses(whole: Layer2Election, compare: (a: Rank, b: Rank) => number): GroupPart[] {
  const { group, electorate } = whole;
  const parts = partsOf(group);
  const all = electorate.candidatesFor(group).all.filter(({ node }) => group.admits(node.name));
  const offers = parts
    .flatMap(([address = ""], part) =>
      all.map((candidate): Offer => ({ part, candidate, penalties: 0, address })),
    )
    .sort(compare);
  const planned = deal(
    parts.map(() => undefined),
    offers,
    new Set(all.map(({ node }) => node.name)),
  );
  assert(
    all.length < parts.length || new Set(planned).size === parts.length,
    "addresses go to different nodes where possible",
  );
  const order = whole.order();
  const dealWithout = (failed?: string) =>
    deal(planned, offers, bestOf(order.filter(({ candidate }) => candidate.node.name !== failed)));
  const rest = group.addresses.filter((address) => !parts.some((part) => part.includes(address)));
  return dealWithout().map((first, part) => {
    const own = parts[part] ?? [];
    const addresses = part === 0 ? [...own, ...rest] : own;
    if (first === undefined) return { addresses };
    const second = dealWithout(first)[part];
    assert(second !== first, "the backup is another node");
    return { addresses, spread: { first, second, address: own.join(", ") } };
  });
}

/** The nth IPv4 and the nth IPv6 address belong together. External IPs and former addresses start at the first again. */
function partsOf({ selected, addressCount }: ElectionGroup): string[][] {
  const parts: string[][] = [];
  const addresses = new Set(selected.flatMap(({ service }) => service.view.ingress));
  for (const family of Map.groupBy(addresses, (address) => address.includes(":")).values()) {
    for (const [index, address] of family.entries()) {
      parts[index % addressCount] = [...(parts[index % addressCount] ?? []), address];
    }
  }
  return parts;
}

/** The nodes that no criterion puts behind the first. */
function bestOf(order: readonly Rank[]): Set<string> {
  const best = order.filter(({ penalties }) => penalties === order[0]?.penalties);
  return new Set(best.map(({ candidate }) => candidate.node.name));
}

/** The node of each part. A part keeps its node if that is among `nodes`; the others go to those with the fewest. */
function deal(
  before: readonly (string | undefined)[],
  offers: readonly Offer[],
  nodes: ReadonlySet<string>,
): (string | undefined)[] {
  const dealt = before.map((node) => (node !== undefined && nodes.has(node) ? node : undefined));
  for (let load = 0; nodes.size > 0 && dealt.includes(undefined); load++) {
    for (const { part, candidate } of offers) {
      const node = candidate.node.name;
      if (dealt[part] !== undefined || !nodes.has(node)) continue;
      if (dealt.filter((other) => other === node).length <= load) dealt[part] = node;
    }
  }
  return dealt;
}
