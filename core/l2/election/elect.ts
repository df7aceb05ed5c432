import { sha256 } from "#core/bytes/mod.ts";
import type { AddressOwner, AnnouncedService, Cluster, NodeFacts } from "#core/cluster/mod.ts";
import {
  areExtrasInForce,
  dampedUntilMs,
  hasEndpoint,
  hasInterface,
  isReadinessRanked,
  matchingAdvertisements,
  nodeBarrier,
  ownerBarrier,
  readyNodes,
  servingNodes,
  stableAtMs,
  unroutedAddress,
} from "#core/cluster/mod.ts";
import { addressCount, type L2Advertisement, matchesAnySelector, matchesSelector } from "#core/config/mod.ts";
import { exactInterface, formatAddress, type IpAddress, parseAddress } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { GroupFacts, Layer2Election, RankedNode } from "./types.ts";
import { utcText } from "./utc.ts";

/*
 * The layer 2 election, from top to bottom: what keeps a group from being announced at all, which nodes are candidates,
 * by which criteria they are ordered, which place a node has, and why.
 *
 * Every speaker computes it from the same facts and finds the same announcer; nothing is agreed over the network. The
 * last two criteria, weight and hash, are MetalLB's whole order. Those above them are extras: they count only while
 * every live speaker sends its facts, so that a cluster with some of MetalLB's speakers never has two announcers.
 */

/** Elects the announcer of an address group, with every node's rank and the reason for it. */
export function electLayer2(
  services: readonly AnnouncedService[],
  firstAddress: string,
  advertisements: readonly L2Advertisement[],
  cluster: Cluster,
  facts: GroupFacts = {},
  nowMs = Number.POSITIVE_INFINITY,
): Layer2Election {
  const election = electionOf(services, firstAddress, advertisements, facts);
  const snapshot = snapshotOf(cluster, nowMs);
  if (!(election instanceof Election)) {
    const ranking = cluster.nodes.map((node) => ({ node: node.name, rank: 0, why: election }));
    return { interfaces: [], blocked: election, ranking };
  }
  const order = election.order(snapshot);
  const ranking = order.map((_, index) => rankedNode(order, index, election, snapshot));
  const barriers: RankedNode[] = [];
  for (const node of cluster.nodes) {
    const why = election.barrier(node, snapshot);
    if (why) barriers.push({ node: node.name, rank: 0, why });
  }
  ranking.push(...barriers.sort((a, b) => (a.node < b.node ? -1 : 1)));
  const [winner] = order;
  if (!winner) return { interfaces: [], blocked: reason("announce.no-candidate"), ranking };
  const { node } = winner.candidate;
  const note = noteOn(election, snapshot);
  return {
    winner: node.name,
    interfaces: interfacesOn(node, election.ads),
    ranking,
    ...(note && { note }),
  };
}

/** The nodes at one moment, shared by all elections of that moment. */
export interface Snapshot extends Cluster {
  readonly nowMs: number;
  readonly areExtrasInForce: boolean;
  readonly isReadinessRanked: boolean;
}

export function snapshotOf(cluster: Cluster, nowMs: number): Snapshot {
  const { nodes } = cluster;
  return {
    ...cluster,
    nowMs,
    areExtrasInForce: areExtrasInForce(nodes),
    isReadinessRanked: isReadinessRanked(nodes),
  };
}

// 1. What keeps every node from announcing the group.

const sharingAnnotations = ["metallb.io/allow-shared-ip", "metallb.universe.tf/allow-shared-ip"];

/** The election for a group, or why no node can announce it; in MetalLB's order of checks. */
export function electionOf(
  services: readonly AnnouncedService[],
  firstAddress: string,
  advertisements: readonly L2Advertisement[],
  facts: GroupFacts,
): Election | Reason {
  const served = services.filter(hasEndpoint);
  if (served.length === 0) return reason("announce.no-endpoints");
  const selected = served.map((service) => ({
    service,
    ads: matchingAdvertisements(service, advertisements),
  }));
  for (const { service, ads } of selected) {
    if (ads.length === 0)
      return reason("announce.no-advertisement", { protocol: "layer 2", pool: service.pool });
    const selecting = ads.find(({ serviceSelectors }) => serviceSelectors.length > 0);
    if (selecting && sharingAnnotations.some((name) => service.view.annotations[name] !== undefined))
      return reason("announce.shared-with-service-selectors", { advertisement: selecting.name });
  }
  return new Election(selected, firstAddress, facts);
}

/** A Service with an endpoint, and the advertisements that select it. */
interface SelectedService {
  readonly service: AnnouncedService;
  readonly ads: readonly L2Advertisement[];
}

/** If the advertisements of a group differ, the most cautious value counts. */
interface GroupPolicy {
  /** The longest: 0 means at once, Infinity never. */
  readonly failbackAfterMs: number;
  /** Set only if all advertisements want it: the first one by name, over whose groups the addresses are spread. */
  readonly spreadBy?: string;
  /** Set if any advertisement wants it. */
  readonly requiresConnectedRoute: boolean;
  /** The longest. */
  readonly endpointDelayMs: number;
}

const noPolicy: GroupPolicy = { failbackAfterMs: 0, requiresConnectedRoute: false, endpointDelayMs: 0 };

function policyOf(ads: readonly L2Advertisement[], isSplit: boolean): GroupPolicy {
  if (!ads.some(({ policy }) => policy)) return noPolicy;
  const policies = ads.flatMap(({ policy }) => policy ?? []);
  const isSpread = !isSplit && ads.every(({ policy }) => policy?.isSpread);
  const [spreadBy] = ads.map(({ name }) => name).sort();
  return {
    failbackAfterMs: Math.max(...policies.map(({ failbackAfterMs }) => failbackAfterMs)),
    requiresConnectedRoute: policies.some(({ requiresConnectedRoute }) => requiresConnectedRoute),
    endpointDelayMs: Math.max(...policies.map(({ endpointDelayMs }) => endpointDelayMs)),
    ...(isSpread && spreadBy !== undefined && { spreadBy }),
  };
}

/** The endpoints of a Service with externalTrafficPolicy Local: its node must have one. */
interface LocalEndpoints {
  readonly serving: ReadonlySet<string>;
  readonly ready: ReadonlySet<string>;
  readonly since?: ReadonlyMap<string, number>;
}

function localEndpoints({ endpoints, endpointsSince }: AnnouncedService): LocalEndpoints {
  const serving = servingNodes(endpoints);
  const ready = endpoints.some(({ isTerminating }) => isTerminating) ? readyNodes(endpoints) : serving;
  return { serving, ready, ...(endpointsSince && { since: endpointsSince }) };
}

function namesOf({ ads }: SelectedService): string {
  return ads.map(({ name }) => name).join(",");
}

/**
 * One address group with everything that decides its announcer. All its Services count, so that an address has one
 * announcer.
 */
export class Election {
  readonly firstAddress: string;
  readonly selected: readonly SelectedService[];
  /** Of all its Services, each once. */
  readonly ads: readonly L2Advertisement[];
  readonly policy: GroupPolicy;
  /** Elections with the same key have the same {@link EligibleNodes}. */
  readonly adsKey: string;
  /** `metallb.io/addresses` of its only Service. Above 1 the group is split: see several_addresses.ts. */
  readonly addressCount: number;
  facts: GroupFacts;
  readonly #local: LocalEndpoints[] = [];
  readonly #owners: AddressOwner[] = [];
  readonly #addresses: readonly IpAddress[];

  constructor(selected: readonly SelectedService[], firstAddress: string, facts: GroupFacts) {
    this.selected = selected;
    this.firstAddress = firstAddress;
    const [only] = selected;
    const count = selected.length === 1 && only ? addressCount(only.service.view.annotations) : 1;
    this.addressCount = typeof count === "number" ? count : 1;
    // A ServiceL2Status does not say which of the addresses its node has.
    this.facts = this.addressCount > 1 && !facts.spread ? {} : facts;
    this.ads = selected.length === 1 && only ? only.ads : [...new Set(selected.flatMap(({ ads }) => ads))];
    this.policy = policyOf(this.ads, this.addressCount > 1);
    this.adsKey = selected.length === 1 && only ? namesOf(only) : selected.map(namesOf).join("|");
    for (const { service } of selected) {
      if (service.view.externalTrafficPolicy === "Local") this.#local.push(localEndpoints(service));
      if (service.owners) this.#owners.push(...service.owners);
    }
    this.#addresses = this.policy.requiresConnectedRoute
      ? selected.flatMap(({ service }) => service.view.ingress.flatMap((text) => parseAddress(text) ?? []))
      : [];
  }

  withFacts(facts: GroupFacts): Election {
    return new Election(this.selected, this.firstAddress, facts);
  }

  // 2. Which nodes are candidates.

  /** Why the node is no candidate, in MetalLB's order of checks. */
  barrier(node: NodeFacts, cluster: Cluster): Reason | undefined {
    const barrier = barrierByAds(node, this.selected, cluster) ?? ownerBarrier(this.#owners, node.name);
    if (barrier) return barrier;
    if (!this.admits(node.name)) return reason("announce.no-local-endpoints", { node: node.name });
    return node.hasSpeaker ? undefined : reason("announce.speaker-absent", { node: node.name });
  }

  /** Each Service with the policy Local has an endpoint there that can serve, and no address is another node's. */
  admits(node: string): boolean {
    return (
      this.#local.every(({ serving }) => serving.has(node)) &&
      this.#owners.every(({ nodes }) => nodes.includes(node))
    );
  }

  isTerminatingOn(node: string): boolean {
    return this.#local.some(({ ready }) => !ready.has(node));
  }

  /** When the node has had its endpoints for `metallb.io/endpoint-delay`, epoch ms. */
  endpointReadyAtMs(node: string): number {
    const since = this.#local.map((each) => each.since?.get(node) ?? Number.NEGATIVE_INFINITY);
    return Math.max(Number.NEGATIVE_INFINITY, ...since) + this.policy.endpointDelayMs;
  }

  /** The address to which the node has no connected route, if the policy requires one. */
  unroutedOn(node: NodeFacts): IpAddress | undefined {
    if (!this.policy.requiresConnectedRoute || !node.facts) return undefined;
    return unroutedAddress(node.facts, interfacesOn(node, this.ads), this.#addresses);
  }

  isIncumbent(node: string): boolean {
    return this.policy.failbackAfterMs > 0 && node === this.facts.incumbent;
  }

  /** Groups with the same key have the same candidates in the same order, except for spread and hash. */
  get placementKey(): string | undefined {
    const { failbackAfterMs, requiresConnectedRoute } = this.policy;
    if (requiresConnectedRoute || this.#local.length + this.#owners.length > 0) return undefined;
    const incumbent = failbackAfterMs > 0 ? (this.facts.incumbent ?? "") : "";
    return `${failbackAfterMs} ${incumbent} ${this.adsKey}`;
  }

  // 3. Their order.

  rank(candidate: Candidate, snapshot: Snapshot): RankedCandidate {
    let setbacks = 0;
    if (snapshot.areExtrasInForce)
      for (const { isBehind } of criteria)
        setbacks = setbacks * 2 + (isBehind(candidate, this, snapshot) ? 1 : 0);
    return { candidate, setbacks };
  }

  /** Negative if `a` comes before `b`. */
  compare(a: RankedCandidate, b: RankedCandidate): number {
    return (
      a.setbacks - b.setbacks ||
      b.candidate.weight - a.candidate.weight ||
      compareBytes(this.#hash(a), this.#hash(b))
    );
  }

  /** Every candidate, best first. */
  order(snapshot: Snapshot): RankedCandidate[] {
    return eligibleNodes(this, snapshot)
      .candidates.filter(({ node }) => this.admits(node.name))
      .map((candidate) => this.rank(candidate, snapshot))
      .sort((a, b) => this.compare(a, b));
  }

  #hash(ranked: RankedCandidate): Uint8Array {
    ranked.hash ??= electionHash(ranked.candidate.node.name, this.firstAddress);
    return ranked.hash;
  }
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

/** A node that may announce under a set of advertisements, with the values that do not depend on the address. */
export interface Candidate {
  readonly node: NodeFacts;
  /** Sum of the weights of preferredNodeSelectors. */
  readonly weight: number;
  /** It has no usable interface, or its self-check fails. */
  readonly isUnable: boolean;
  readonly isDamped: boolean;
}

/** A candidate's rank in one election. */
export interface RankedCandidate {
  readonly candidate: Candidate;
  /** One bit for each of the {@link criteria} that puts it behind others, the first criterion in the highest bit. */
  readonly setbacks: number;
  /** Computed only if all other criteria are equal. */
  hash?: Uint8Array;
}

interface Criterion {
  /** Candidates for which it is true come after the others. */
  isBehind(candidate: Candidate, election: Election, snapshot: Snapshot): boolean;
  /** Why the candidate came after the winner, if this criterion decided. */
  whyLost(candidate: Candidate, election: Election, winner: string, snapshot: Snapshot): Reason;
  /** Why the winner came before the second; absent if it simply came first. */
  whyWon?(node: string, count: number, election: Election): Reason;
  /** Such a node announces only if no other can. */
  readonly isLastResort?: true;
}

/** The extras in order: the first difference between two candidates decides. */
const criteria: readonly Criterion[] = [
  {
    isLastResort: true,
    isBehind: ({ isUnable, node }, election) => isUnable || election.unroutedOn(node) !== undefined,
    whyLost: ({ node }, election) => whyUnable(node, election),
  },
  {
    isLastResort: true,
    isBehind: ({ node }, election, { isReadinessRanked }) =>
      isReadinessRanked && election.isTerminatingOn(node.name),
    whyLost: ({ node }) => reason("announce.endpoint-terminating", { node: node.name }),
  },
  {
    isLastResort: true,
    isBehind: ({ node }) => node.isDraining === true,
    whyLost: ({ node }) => reason("announce.draining", { node: node.name }),
  },
  {
    isLastResort: true,
    // An incumbent that failed but announces again keeps the address: another move would not help.
    isBehind: ({ node, isDamped }, election) => isDamped && !election.isIncumbent(node.name),
    whyLost: ({ node: { name, facts } }) => {
      const until = utcText((facts && dampedUntilMs(facts)) ?? 0);
      return reason("announce.damped", { node: name, flaps: facts?.flaps ?? 0, until });
    },
  },
  {
    // The incumbent already serves from its endpoint, even if it is new.
    isBehind: ({ node: { name } }, election, { nowMs }) =>
      election.policy.endpointDelayMs > 0 &&
      name !== election.facts.incumbent &&
      election.endpointReadyAtMs(name) > nowMs,
    whyLost: ({ node: { name } }, election, winner) => {
      const until = utcText(election.endpointReadyAtMs(name));
      return reason("announce.endpoint-young", { node: name, winner, until });
    },
    whyWon: (node, count) => reason("announce.won-older-endpoint", { node, count }),
  },
  {
    isBehind: ({ node }, election, { nowMs }) => {
      const { failbackAfterMs } = election.policy;
      if (failbackAfterMs === 0 || election.isIncumbent(node.name)) return false;
      return !node.facts || !(stableAtMs(node.facts, failbackAfterMs) <= nowMs);
    },
    whyLost: ({ node: { name, facts } }, { policy: { failbackAfterMs } }, winner, { nowMs }) => {
      const names = { node: name, winner };
      if (!Number.isFinite(failbackAfterMs) || !facts) return reason("announce.incumbent-stays", names);
      const until = utcText(Math.max(stableAtMs(facts, failbackAfterMs), nowMs));
      return reason("announce.held-back", { ...names, until });
    },
    whyWon: (node, count, election) =>
      reason(election.isIncumbent(node) ? "announce.won-incumbent" : "announce.won", { node, count }),
  },
  {
    isBehind: ({ node }, { facts: { spread } }) => spread !== undefined && node.name !== spread.first,
    whyLost: whySpreadElsewhere,
    whyWon: (node, count, { facts: { spread } }) =>
      spread?.address === undefined
        ? reason("announce.won-spread", { node, count })
        : reason("announce.won-own-address", { node, address: spread.address }),
  },
  {
    isBehind: ({ node }, { facts: { spread } }) =>
      spread !== undefined && node.name !== spread.first && node.name !== spread.second,
    whyLost: whySpreadElsewhere,
  },
];
const spreadCriteria = 2;

/** The setbacks except those by which bounded spread orders; used to plan the spread. */
export function setbacksBeforeSpread({ setbacks }: RankedCandidate): number {
  return setbacks >> spreadCriteria;
}

/** The nodes that may announce under a set of advertisements; groups with the same advertisements share them. */
export interface EligibleNodes {
  readonly candidates: readonly Candidate[];
  readonly byName: ReadonlyMap<string, Candidate>;
}

export function eligibleNodes({ selected, ads }: Election, snapshot: Snapshot): EligibleNodes {
  const candidates = snapshot.nodes
    .filter((node) => node.hasSpeaker && !barrierByAds(node, selected, snapshot))
    .map((node): Candidate => {
      const { facts } = node;
      const dampedUntil = facts && dampedUntilMs(facts);
      return {
        node,
        weight: weightOf(node, ads),
        isUnable: facts !== undefined && !(facts.isAnswering && hasInterface(facts, interfacesOn(node, ads))),
        isDamped: dampedUntil !== undefined && dampedUntil > snapshot.nowMs,
      };
    });
  return { candidates, byName: new Map(candidates.map((each) => [each.node.name, each])) };
}

function barrierByAds(
  node: NodeFacts,
  selected: readonly SelectedService[],
  { ignoreExcludeLabel }: Cluster,
): Reason | undefined {
  const barrier = nodeBarrier(node, ignoreExcludeLabel);
  if (barrier) return barrier;
  const isSelected = selected.every(({ ads }) =>
    ads.some((ad) => matchesAnySelector(ad.nodeSelectors, node.labels)),
  );
  return isSelected ? undefined : reason("announce.node-not-selected", { node: node.name });
}

/** Each advertisement that selects the node counts once. */
function weightOf(node: NodeFacts, ads: readonly L2Advertisement[]): number {
  let sum = 0;
  for (const ad of ads) {
    if (ad.preferredNodeSelectors.length === 0 || !matchesAnySelector(ad.nodeSelectors, node.labels))
      continue;
    for (const { weight, preference } of ad.preferredNodeSelectors)
      if (matchesSelector(preference, node.labels)) sum += weight;
  }
  return sum;
}

const everyInterface: readonly string[] = [];

/** Patterns for the interfaces of all advertisements that select the node; one without interfaces means every interface. */
export function interfacesOn(
  node: Pick<NodeFacts, "labels">,
  ads: Iterable<L2Advertisement>,
): readonly string[] {
  const names = new Set<string>();
  for (const ad of ads) {
    if (!matchesAnySelector(ad.nodeSelectors, node.labels)) continue;
    if (ad.interfaces.length === 0 && !ad.interfacePatterns) return everyInterface;
    for (const name of ad.interfaces) names.add(exactInterface(name));
    for (const pattern of ad.interfacePatterns ?? []) names.add(pattern);
  }
  return names.size === 0 ? everyInterface : [...names].sort();
}

// 4. The place of one node, for its own speaker.

/** A node's place in an election, as far as its speaker needs it. */
export type Place =
  /** It announces; the backup is next. */
  | { readonly is: "first"; readonly backup?: string }
  /** It is the backup: it takes over when the winner fails. */
  | { readonly is: "second"; readonly winner: string }
  /** At least these two come before it. */
  | { readonly is: "later"; readonly rivals: readonly [string, string] }
  /** It is no candidate. */
  | { readonly is: "none"; readonly why: Reason };

/**
 * Finds the place of one node without ranking the others: the search ends as soon as two nodes are found that come
 * before it. With a thousand candidates that takes some fifteen hashes on average.
 */
export function placeOf(
  election: Election,
  { byName, candidates }: EligibleNodes,
  nodeName: string,
  snapshot: Snapshot,
): Place {
  const own = byName.get(nodeName);
  if (!own || !election.admits(nodeName)) {
    const node = snapshot.nodes.find(({ name }) => name === nodeName);
    const absent = reason("announce.speaker-absent", { node: nodeName });
    return { is: "none", why: (node && election.barrier(node, snapshot)) ?? absent };
  }
  const ranked = election.rank(own, snapshot);
  let rival: string | undefined;
  let backup: RankedCandidate | undefined;
  const start = startOf(election.firstAddress, candidates.length);
  for (let step = 0; step < candidates.length; step++) {
    const candidate = candidates[(start + step) % candidates.length];
    if (!candidate || candidate === own || !election.admits(candidate.node.name)) continue;
    const other = election.rank(candidate, snapshot);
    if (election.compare(other, ranked) > 0) {
      if (rival === undefined && (!backup || election.compare(other, backup) < 0)) backup = other;
    } else if (rival === undefined) rival = candidate.node.name;
    else return { is: "later", rivals: [rival, candidate.node.name] };
  }
  if (rival !== undefined) return { is: "second", winner: rival };
  return backup ? { is: "first", backup: backup.candidate.node.name } : { is: "first" };
}

/**
 * Each group starts at another index; otherwise the first nodes in the list would be the rivals of nearly all groups.
 */
function startOf(text: string, count: number): number {
  let mixed = 0;
  for (let at = 0; at < text.length; at++) mixed = (Math.imul(mixed, 31) + text.charCodeAt(at)) | 0;
  return count === 0 ? 0 : (Math.imul(mixed, 0x9e3779b1) >>> 0) % count;
}

/** Only the announcer, without the ranking; `except` leaves out one node. */
export function winnerOf(
  election: Election,
  { candidates }: EligibleNodes,
  snapshot: Snapshot,
  except?: string,
): string | undefined {
  let winner: RankedCandidate | undefined;
  for (const candidate of candidates) {
    const { name } = candidate.node;
    if (name === except || !election.admits(name)) continue;
    const ranked = election.rank(candidate, snapshot);
    if (!winner || election.compare(ranked, winner) < 0) winner = ranked;
  }
  return winner?.candidate.node.name;
}

// 5. The reasons.

function rankedNode(
  order: readonly RankedCandidate[],
  index: number,
  election: Election,
  snapshot: Snapshot,
): RankedNode {
  const [winner, ranked] = [order[0] as RankedCandidate, order[index] as RankedCandidate];
  const why =
    index === 0
      ? whyWon(ranked, order[1], election, order.length)
      : whyLost(ranked, winner, election, snapshot);
  return { node: ranked.candidate.node.name, rank: index + 1, why };
}

function whyWon(
  winner: RankedCandidate,
  second: RankedCandidate | undefined,
  election: Election,
  count: number,
): Reason {
  const node = winner.candidate.node.name;
  if (criteria.some(({ isLastResort }, index) => isLastResort && isSetBack(winner, index)))
    return reason("announce.last-resort", { node, count });
  const { weight } = winner.candidate;
  const decisive = second && decisiveCriterion(second, winner);
  if (decisive?.whyWon) return decisive.whyWon(node, count, election);
  if (second && !decisive && second.candidate.weight < weight)
    return reason("announce.won-preference", { node, count, weight });
  return reason("announce.won", { node, count });
}

function whyLost(
  loser: RankedCandidate,
  winner: RankedCandidate,
  election: Election,
  snapshot: Snapshot,
): Reason {
  const names = { node: loser.candidate.node.name, winner: winner.candidate.node.name };
  const decisive = decisiveCriterion(loser, winner);
  if (decisive) return decisive.whyLost(loser.candidate, election, names.winner, snapshot);
  const [ours, theirs] = [loser.candidate.weight, winner.candidate.weight];
  if (ours < theirs) return reason("announce.lost-preference", { ...names, ours, theirs });
  return reason("announce.lost", names);
}

/** The first criterion that puts the loser after the winner. */
function decisiveCriterion(loser: RankedCandidate, winner: RankedCandidate): Criterion | undefined {
  return criteria.find((_, index) => isSetBack(loser, index) && !isSetBack(winner, index));
}

function isSetBack({ setbacks }: RankedCandidate, index: number): boolean {
  return ((setbacks >> (criteria.length - 1 - index)) & 1) === 1;
}

function whySpreadElsewhere(
  { node: { name: node } }: Candidate,
  { facts }: Election,
  winner: string,
): Reason {
  const address = facts.spread?.address;
  if (address === undefined) return reason("announce.spread-elsewhere", { node, winner });
  return reason("announce.address-elsewhere", { node, winner, address });
}

function whyUnable(node: NodeFacts, election: Election): Reason {
  const { name, facts } = node;
  if (!facts?.isAnswering) return reason("announce.not-answering", { node: name });
  const named = interfacesOn(node, election.ads);
  if (!hasInterface(facts, named)) {
    if (named.length === 0) return reason("announce.no-usable-interface", { node: name });
    return reason("announce.no-matching-interface", { node: name, interfaces: named.join(", ") });
  }
  const address = election.unroutedOn(node);
  return reason("announce.no-connected-route", {
    node: name,
    address: address ? formatAddress(address) : "",
  });
}

/** Warns if configured extras have no effect, and names the node that causes it. */
function noteOn({ ads, addressCount }: Election, { nodes, areExtrasInForce }: Snapshot): Reason | undefined {
  if (areExtrasInForce) return undefined;
  const isConfigured =
    addressCount > 1 ||
    nodes.some(({ isDraining }) => isDraining) ||
    ads.some(
      ({ policy, interfaces, interfacePatterns }) => policy || interfacePatterns || interfaces.length > 0,
    );
  const silent = nodes.filter((node) => node.hasSpeaker && !node.facts).map(({ name }) => name);
  const [node = ""] = silent.sort();
  return isConfigured ? reason("announce.extras-off", { node, count: silent.length }) : undefined;
}
