import {
  type Candidate,
  type Election,
  electionHash,
  electionOf,
  electLayer2,
  eligibleNodes,
  type RankedCandidate,
  type Snapshot,
  setbacksBeforeSpread,
  snapshotOf,
} from "./elect.ts";
import type { Layer2Election } from "./types.ts";

/*
 * A Service with `metallb.io/addresses` has an election for each of its addresses, and they go to different nodes where
 * possible. First they are dealt to the nodes as if every speaker worked. Then only those whose node cannot announce are
 * dealt again. So a node that fails takes away its own address, and the others stay.
 *
 * The result is passed on as a spread, which counts only while the extras are in force. Beside MetalLB's speakers all
 * addresses therefore have the one announcer that MetalLB elects.
 */

/** Addresses of a group that have one announcer. */
export interface GroupPart {
  readonly addresses: readonly string[];
  readonly election: Election;
}

/** A node that could announce a part, with its rank by the hash of that part. */
interface Offer {
  readonly part: number;
  readonly node: string;
  readonly ranked: RankedCandidate;
}

/** Undefined if the whole group has one announcer. */
export function splitGroup(election: Election, snapshot: Snapshot): GroupPart[] | undefined {
  if (election.addressCount === 1) return undefined;
  const parts = partsOf(election);
  const nodes = snapshot.nodes.map((node) => ({ ...node, hasSpeaker: true }));
  const all = eligibleNodes(election, { ...snapshot, nodes }).candidates.filter(({ node }) =>
    election.admits(node.name),
  );
  const offers = offersOf(election, parts, all);
  const planned = deal(
    parts.map(() => undefined),
    offers,
    new Set(all.map(({ node }) => node.name)),
  );
  const order = election.order(snapshot);
  const dealWithout = (failed?: string) =>
    deal(planned, offers, bestOf(order.filter(({ candidate }) => candidate.node.name !== failed)));
  return dealWithout().map((first, part) => {
    const addresses = parts[part] ?? [];
    const second = dealWithout(first)[part];
    const spread = first !== undefined && {
      first,
      ...(second !== undefined && { second }),
      address: addresses.join(", "),
    };
    return { addresses, election: election.withFacts(spread ? { spread } : {}) };
  });
}

/** The nth IPv4 and the nth IPv6 address belong together. External IPs and former addresses start at the first again. */
function partsOf({ selected, addressCount }: Election): string[][] {
  const parts: string[][] = [];
  const addresses = new Set(selected.flatMap(({ service }) => service.view.ingress));
  for (const family of Map.groupBy(addresses, (address) => address.includes(":")).values()) {
    for (const [index, address] of family.entries()) {
      parts[index % addressCount] = [...(parts[index % addressCount] ?? []), address];
    }
  }
  return parts;
}

/** The best first: by the weight of the node, then by hash. */
function offersOf(
  election: Election,
  parts: readonly (readonly string[])[],
  candidates: readonly Candidate[],
): Offer[] {
  const offers = parts.flatMap(([address = ""], part) =>
    candidates.map((candidate): Offer => {
      const node = candidate.node.name;
      return { part, node, ranked: { candidate, setbacks: 0, hash: electionHash(node, address) } };
    }),
  );
  return offers.sort((a, b) => election.compare(a.ranked, b.ranked));
}

/** The nodes that no criterion puts behind the first. */
function bestOf(order: readonly RankedCandidate[]): Set<string> {
  const least = order[0] && setbacksBeforeSpread(order[0]);
  return new Set(
    order.filter((each) => setbacksBeforeSpread(each) === least).map(({ candidate }) => candidate.node.name),
  );
}

/** The node of each part. A part keeps its node if that is among `nodes`; the others go to those with the fewest. */
function deal(
  before: readonly (string | undefined)[],
  offers: readonly Offer[],
  nodes: ReadonlySet<string>,
): (string | undefined)[] {
  const dealt = before.map((node) => (node !== undefined && nodes.has(node) ? node : undefined));
  for (let load = 0; nodes.size > 0 && dealt.includes(undefined); load++) {
    for (const { part, node } of offers) {
      if (dealt[part] !== undefined || !nodes.has(node)) continue;
      if (dealt.filter((other) => other === node).length <= load) dealt[part] = node;
    }
  }
  return dealt;
}

/** As `electLayer2`, but with the result for each address of the group. */
export function electEachAddress(
  addresses: readonly string[],
  ...input: Parameters<typeof electLayer2>
): Map<string, Layer2Election> {
  const [services, firstAddress, advertisements, cluster, facts = {}, nowMs = Number.POSITIVE_INFINITY] =
    input;
  const whole = electLayer2(...input);
  const results = new Map(addresses.map((address) => [address, whole]));
  const election = electionOf(services, firstAddress, advertisements, facts);
  if ("code" in election || election.addressCount === 1) return results;
  const parts = splitGroup(election, snapshotOf(cluster, nowMs)) ?? [];
  for (const part of parts) {
    const result = electLayer2(services, firstAddress, advertisements, cluster, part.election.facts, nowMs);
    // Addresses of Services without endpoints go with the first part, as on the speakers.
    for (const address of part === parts[0] ? addresses : part.addresses) results.set(address, result);
  }
  return results;
}
