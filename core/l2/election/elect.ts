import { assert, sha256 } from "#core/bytes/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { penaltiesOf, whyLastResort, whyLost, whyWon } from "./criteria.ts";
import type { Candidate, Electorate } from "./electorate.ts";
import { type ElectionGroup, interfacesOn } from "./group.ts";
import { dealAddresses } from "./several_addresses.ts";
import type { NodeRank, RankedNode, SpreadPlace } from "./types.ts";

/*
 * The layer 2 election: which node answers for a group of addresses. Every speaker and the controller run it on the same
 * facts and get the same result, so nothing is agreed over the network.
 *
 * 1. A group without endpoints, or without an advertisement, has no announcer (group.ts).
 * 2. A node is a candidate if it has a live speaker, the advertisements select it, and the group admits it: under
 *    externalTrafficPolicy Local it needs an endpoint (electorate.ts).
 * 3. Candidates are ordered by their penalties (criteria.ts), then by the weight of preferredNodeSelectors, then by
 *    sha256(node + "#" + address). The first one announces, and the second is its backup.
 *
 * Weight and hash are MetalLB's whole order. Penalties are extras: they count only while every live speaker sends its
 * facts, so that a cluster with some of MetalLB's speakers never has two announcers.
 */

/**
 * The elections of a group: one, or one for each part of a Service with `metallb.io/addresses`. `spread` is the group's
 * place from `planSpread`.
 */
export function elect(
  group: ElectionGroup,
  electorate: Electorate,
  nowMs: WallMs,
  spread?: SpreadPlace,
): [Layer2Election, ...Layer2Election[]] {
  const whole = new Layer2Election(group, electorate, nowMs, { addresses: group.addresses, spread });
  if (group.addressCount === 1) return [whole];
  const [first = whole, ...others] = dealAddresses(whole, compareRanks).map(
    (part) => new Layer2Election(group, electorate, nowMs, part),
  );
  return [first, ...others];
}

/** Addresses of a group that have one announcer. */
export interface GroupPart {
  readonly addresses: readonly string[];
  readonly spread?: SpreadPlace;
}

/** A candidate with the values that order it. */
export interface Rank {
  readonly candidate: Candidate;
  /** One bit for each criterion that puts it behind others, the first criterion in the highest bit. */
  readonly penalties: number;
  readonly address: string;
  /** Computed only if penalties and weight are equal. */
  hash?: Uint8Array;
}

/** Negative if `a` comes before `b`. */
function compareRanks(a: Rank, b: Rank): number {
  return (
    a.penalties - b.penalties || b.candidate.weight - a.candidate.weight || compareBytes(hashOf(a), hashOf(b))
  );
}

function hashOf(rank: Rank): Uint8Array {
  rank.hash ??= electionHash(rank.candidate.node.name, rank.address);
  return rank.hash;
}

const encoder = new TextEncoder();

/** MetalLB's: sha256 of the ASCII text `node#address`. */
export function electionHash(node: string, address: string): Uint8Array {
  return sha256(encoder.encode(`${node}#${address}`));
}

/** Like bytes.Compare in Go. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  for (let at = 0; at < a.length; at++) {
    const difference = (a[at] ?? 0) - (b[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** One election. Each result is computed when it is read: a speaker needs only its own rank, and no reasons. */
export class Layer2Election {
  readonly addresses: readonly string[];
  readonly spread: SpreadPlace | undefined;
  #winner: Candidate | undefined;
  #ranking: readonly RankedNode[] | undefined;

  constructor(
    readonly group: ElectionGroup,
    readonly electorate: Electorate,
    readonly nowMs: WallMs,
    { addresses, spread }: GroupPart,
  ) {
    this.addresses = addresses;
    this.spread = spread;
  }

  get winner(): string | undefined {
    this.#winner ??= this.#best();
    return this.#winner?.node.name;
  }

  /** The winner if that node were no candidate. */
  winnerWithout(node: string): string | undefined {
    return this.#best(node)?.node.name;
  }

  /** Why there is no winner. */
  get blocked(): Reason | undefined {
    return this.group.blocked ?? (this.winner === undefined ? reason("announce.no-candidate") : undefined);
  }

  /** Interfaces that the winner answers on; empty means every usable one. */
  get interfaces(): readonly string[] {
    return this.winner === undefined ? [] : this.interfacesOf(this.winner);
  }

  interfacesOf(node: string): readonly string[] {
    const facts = this.electorate.node(node);
    return facts ? interfacesOn(facts, this.group.ads) : [];
  }

  /** Set where extras are configured but not in force. */
  get note(): Reason | undefined {
    return this.winner === undefined ? undefined : this.electorate.whyExtrasAreOff(this.group);
  }

  /** Every candidate, best first. */
  order(): Rank[] {
    return this.#candidates()
      .filter(({ node }) => this.group.admits(node.name))
      .map((candidate) => this.rank(candidate))
      .sort(compareRanks);
  }

  rank(candidate: Candidate): Rank {
    const penalties = penaltiesOf(candidate, this);
    assert(
      penalties === 0 || this.electorate.areElectionExtensionsInForce,
      "beside MetalLB's speakers the order is MetalLB's",
    );
    return { candidate, penalties, address: this.group.firstAddress };
  }

  /** Every node with the reason for its rank: the candidates, best first, then the others by name. */
  get ranking(): readonly RankedNode[] {
    if (this.#ranking) return this.#ranking;
    const { group, electorate } = this;
    const order = this.order();
    const candidates = order.map((rank, index) => ({
      node: rank.candidate.node.name,
      rank: index + 1,
      why: index === 0 ? whyWon(order, this) : whyLost(rank, order[0] as Rank, this),
    }));
    const others = electorate.nodes.flatMap(({ name: node }) => {
      const why = electorate.whyIneligible(node, group);
      return why ? { node, rank: 0, why } : [];
    });
    this.#ranking = [...candidates, ...others.sort((a, b) => (a.node < b.node ? -1 : 1))];
    assert(
      this.#ranking.length === electorate.nodes.length,
      "each node is a candidate or has a reason, not both",
    );
    assert(!this.#winner || this.#winner === order[0]?.candidate, "the first in the order announces");
    return this.#ranking;
  }

  /**
   * The rank of one node, without sorting the others: the search ends as soon as two nodes are found that come before
   * it. With a thousand candidates that takes some fifteen hashes on average.
   */
  rankOf(node: string): NodeRank {
    const own = this.#rankOf(node);
    if (!own) {
      const why = this.electorate.whyIneligible(node, this.group);
      assert(why, "a node that is no candidate has a reason");
      return { rank: "none", why };
    }
    const candidates = this.#candidates();
    const start = startOf(own.address, candidates.length);
    let winner: string | undefined;
    let backup: Rank | undefined;
    for (let step = 0; step < candidates.length; step++) {
      const candidate = candidates[(start + step) % candidates.length] as Candidate;
      if (candidate === own.candidate || !this.group.admits(candidate.node.name)) continue;
      const other = this.rank(candidate);
      if (compareRanks(other, own) > 0) {
        if (winner === undefined && (!backup || compareRanks(other, backup) < 0)) backup = other;
      } else if (winner === undefined) winner = candidate.node.name;
      else return { rank: "later", rivals: [winner, candidate.node.name] };
    }
    if (winner !== undefined) return { rank: "second", winner };
    return { rank: "first", backup: backup?.candidate.node.name };
  }

  /** Whether the node is a candidate, and the other one comes after it or is none. */
  precedes(node: string, other: string | undefined): boolean {
    const own = this.#rankOf(node);
    const behind = own && other !== undefined ? this.#rankOf(other) : undefined;
    return own !== undefined && (!behind || compareRanks(own, behind) < 0);
  }

  /** The fault or the drain that puts the node behind the winner, if any. */
  whyLastResort(node: string, winner: string): Reason | undefined {
    const [own, other] = [this.#rankOf(node), this.#rankOf(winner)];
    return own && other && whyLastResort(own, other, this);
  }

  #rankOf(node: string): Rank | undefined {
    const candidate = this.electorate.candidatesFor(this.group).byName.get(node);
    return candidate && this.group.admits(node) ? this.rank(candidate) : undefined;
  }

  #best(except?: string): Candidate | undefined {
    let best: Rank | undefined;
    for (const candidate of this.#candidates()) {
      const { name } = candidate.node;
      if (name === except || !this.group.admits(name)) continue;
      const rank = this.rank(candidate);
      if (!best || compareRanks(rank, best) < 0) best = rank;
    }
    return best?.candidate;
  }

  #candidates(): readonly Candidate[] {
    return this.electorate.candidatesFor(this.group).live;
  }
}

/**
 * Each group starts at another index; otherwise the first nodes in the list would be the rivals of nearly all groups.
 */
function startOf(text: string, count: number): number {
  let mixed = 0;
  for (let at = 0; at < text.length; at++) mixed = (Math.imul(mixed, 31) + text.charCodeAt(at)) | 0;
  return (Math.imul(mixed, 0x9e3779b1) >>> 0) % count;
}
