import { assert, murmurFinalizer } from "#core/bytes/mod.ts";
import { faultyNetworkOf } from "#core/cluster/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { penaltiesOfWholeNode } from "./criteria.ts";
import { elect } from "./elect.ts";
import type { Candidate, Electorate } from "./electorate.ts";
import type { ElectionGroup } from "./group.ts";
import type { SpreadPlace } from "./types.ts";

/** How many more groups than the average a node may announce. */
const slack = 1.25;

/** An address group that needs a node. */
interface Seeker {
  readonly key: string;
  readonly hash: number;
  /** The group's best candidates, which are equal in all criteria before spread. */
  readonly among: readonly Candidate[];
  at?: Candidate;
  /** The group's preference for the node that refused it last. */
  refusedAt?: number;
}

/**
 * Bounded-load rendezvous hashing: every group goes to the node it prefers by hash, unless that node already has
 * {@link capacityOf} groups that match it better; then to the next. That is a stable matching, found by deferred
 * acceptance (Gale and Shapley 1962), whose outcome does not depend on the order of the proposals, so every speaker with
 * the same facts finds the same. When a node fails, its groups move, and a few that the bound then pushes on.
 *
 * Preferred nodes come first up to the bound. A group with a single candidate goes there, whatever the bound says; a
 * group that all nodes refuse goes to the one it prefers.
 *
 * Returns the places by {@link ElectionGroup.firstAddress}, for the groups whose advertisements ask for it.
 */
export function planSpread(
  groups: Iterable<ElectionGroup>,
  electorate: Electorate,
  nowMs: WallMs,
): Map<string, SpreadPlace> {
  const places = new Map<string, SpreadPlace>();
  if (!electorate.areElectionExtensionsInForce) return places;
  for (const [by, domain] of Map.groupBy(groups, ({ policy }) => policy.spreadBy)) {
    if (by === undefined) continue;
    for (const [key, place] of match(domain, electorate, nowMs)) places.set(key, place);
  }
  return places;
}

export function capacityOf(groups: number, candidates: number): number {
  return Math.ceil((slack * groups) / Math.max(1, candidates));
}

function match(
  domain: readonly ElectionGroup[],
  electorate: Electorate,
  nowMs: WallMs,
): [string, SpreadPlace][] {
  const shared = new Map<string | ElectionGroup, Candidate[]>();
  const faulty = electorate.nodes.filter(({ faultyNetworks }) => faultyNetworks);
  const lackingNdp = electorate.nodes.filter(({ facts }) =>
    facts?.interfaces.some(({ lacksNdp }) => lacksNdp),
  );
  const seekers = domain.map((group): Seeker => {
    const faults = faulty.map((node) => faultyNetworkOf(node, group.addresses)?.fault);
    const withoutNdp = lackingNdp.map((node) => group.lacksNdpOn(node));
    const among = shared.getOrInsertComputed(
      group.placementKey ? `${group.placementKey} ${faults} ${withoutNdp}` : group,
      () => bestCandidates(group, electorate, nowMs),
    );
    const [only] = among;
    const key = group.firstAddress;
    return { key, hash: hash32(key), among, at: among.length === 1 ? only : undefined };
  });
  const nodes = new Set(shared.values().flatMap((best) => best.map(({ node }) => node.name)));
  const capacity = capacityOf(domain.length, nodes.size);
  const weights = new Weights();
  const held = new Map<Candidate, Seeker[]>();
  const room = new Map<Candidate, number>();
  for (const { at } of seekers) if (at) room.set(at, (room.get(at) ?? capacity) - 1);

  let free = seekers.filter(({ at, among }) => !at && among.length > 0);
  while (free.length > 0) {
    const asked = new Set<Candidate>();
    for (const seeker of free) {
      const next = weights.best(seeker, seeker.refusedAt);
      // All candidates have refused it, so it goes to its preferred one, over the bound.
      const at = next ?? (weights.best(seeker) as Candidate);
      seeker.at = at;
      if (!next) continue;
      asked.add(at);
      held.getOrInsert(at, []).push(seeker);
    }
    free = [];
    for (const candidate of asked) {
      const holders = held.get(candidate) ?? [];
      const most = Math.max(0, room.get(candidate) ?? capacity);
      if (holders.length <= most) continue;
      holders.sort(
        (a, b) => weights.fit(b, candidate) - weights.fit(a, candidate) || (a.key < b.key ? -1 : 1),
      );
      for (const refused of holders.splice(most)) {
        refused.refusedAt = weights.preference(refused, candidate);
        free.push(refused);
      }
    }
  }
  for (const [candidate, holders] of held)
    assert(
      holders.length <= Math.max(0, room.get(candidate) ?? capacity),
      "no node accepts groups beyond the bound",
    );
  const isFull = (candidate: Candidate) =>
    (held.get(candidate)?.length ?? 0) >= (room.get(candidate) ?? capacity);
  return seekers.flatMap((seeker): [string, SpreadPlace][] => {
    const { at, key } = seeker;
    if (!at) return [];
    const second = weights.second(seeker, at, isFull);
    assert(second !== at, "the backup is another node");
    return [[key, { first: at.node.name, second: second?.node.name }]];
  });
}

/** Preferences as numbers: the weight of preferredNodeSelectors, then the hash of node and group. */
class Weights {
  readonly #nodes = new Map<Candidate, number>();

  /** How well node and group match; the same for both. */
  fit({ hash }: Seeker, candidate: Candidate): number {
    const node =
      this.#nodes.get(candidate) ?? this.#nodes.getOrInsert(candidate, hash32(candidate.node.name));
    return murmurFinalizer(hash ^ node);
  }

  preference(seeker: Seeker, candidate: Candidate): number {
    return candidate.weight * 2 ** 32 + this.fit(seeker, candidate);
  }

  /**
   * The preferred node among those with a preference below `below`. If hashes are equal the first name counts, so that
   * no node is asked twice.
   */
  best(seeker: Seeker, below = Number.POSITIVE_INFINITY): Candidate | undefined {
    let found: Candidate | undefined;
    let most = -1;
    for (const candidate of seeker.among) {
      const preference = this.preference(seeker, candidate);
      if (preference >= below || preference < most) continue;
      if (preference === most && found && found.node.name < candidate.node.name) continue;
      found = candidate;
      most = preference;
    }
    return found;
  }

  /** The next node for the group: one that has room, else the preferred one. */
  second(seeker: Seeker, first: Candidate, isFull: (candidate: Candidate) => boolean): Candidate | undefined {
    let found: Candidate | undefined;
    let most = -1;
    for (const candidate of seeker.among) {
      if (candidate === first) continue;
      const preference = this.preference(seeker, candidate) + (isFull(candidate) ? 0 : 2 ** 50);
      if (preference <= most) continue;
      found = candidate;
      most = preference;
    }
    return found;
  }
}

/** The candidates that no criterion before spread puts behind others. */
function bestCandidates(group: ElectionGroup, electorate: Electorate, nowMs: WallMs): Candidate[] {
  const [election] = elect(group, electorate, nowMs);
  const admitted = electorate.candidatesFor(group).live.filter(({ node }) => group.admits(node.name));
  const byPenalties = Map.groupBy(admitted, (each) => penaltiesOfWholeNode(each, election));
  return byPenalties.get(Math.min(...byPenalties.keys())) ?? [];
}

/** FNV-1a over the text's UTF-16 units, made even by {@link murmurFinalizer}. */
function hash32(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return murmurFinalizer(hash);
}
