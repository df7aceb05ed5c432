import type {
  AddressGroup,
  AddressGroups,
  AnnouncedService,
  KnownServices,
  NodeFacts,
} from "#core/cluster/mod.ts";
import { dampedUntilMs, sameEach, stableAtMs } from "#core/cluster/mod.ts";
import type { L2Advertisement } from "#core/config/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import {
  Election,
  type EligibleNodes,
  electionOf,
  eligibleNodes,
  interfacesOn,
  type Place,
  placeOf,
  type Snapshot,
  snapshotOf,
  winnerOf,
} from "./elect.ts";
import { splitGroup } from "./several_addresses.ts";
import { planSpread } from "./spread.ts";
import type { GroupFacts, Layer2Change, Layer2Entry, SpreadPlace } from "./types.ts";

const backupsMax = 32;
/** A handover takes 10 s at most, and starts again when the announcer changes. */
const followedMs = 30_000;
const noFacts: GroupFacts = {};
const noSpread: ReadonlyMap<string, SpreadPlace> = new Map();
/** Most entries have none, and share this list. */
const noInterfaces: readonly string[] = [];

/** A group to decide, with its election, or why no node can announce it. */
interface OpenGroup {
  readonly group: AddressGroup;
  readonly election: Election | Reason;
}

export interface Layer2PlacesOptions {
  readonly node: string;
  readonly ignoreExcludeLabel: boolean;
  readonly groups: AddressGroups;
  readonly incumbents: Pick<KnownServices, "of">;
  announced(service: string): AnnouncedService | undefined;
  /** Whether it is not proven yet that this node serves the Service. */
  isUnproven(service: string): boolean;
}

/**
 * This node's place in every layer 2 election. Only groups whose result may change are decided again: {@link begin}
 * finds them, {@link decide} decides them.
 */
export class Layer2Places {
  readonly #options: Layer2PlacesOptions;
  readonly #decided = new DecidedGroups();
  readonly #entries = new Map<string, Layer2Entry>();
  /** Addresses that a node has announced, kept as long as a Service uses them. All others are probed for. */
  readonly #announced = new Set<string>();
  /** When this node lost an address, epoch ms. It follows the announcer for a while, to hand over to the right one. */
  readonly #givenUpAtMs = new Map<string, number>();
  /** By {@link Election.adsKey}. */
  readonly #eligible = new Map<string, EligibleNodes>();
  readonly #deadlines = new NodeDeadlines();
  #advertisements: readonly L2Advertisement[] = [];
  #snapshot: Snapshot;
  /** As of the last decision. */
  #snapshotBefore: Snapshot;
  #spread = noSpread;
  /** Nodes that changed since the last decision. */
  readonly #changed = new Set<string>();
  #isRefreshed = false;

  constructor(options: Layer2PlacesOptions) {
    this.#options = options;
    this.#snapshot = snapshotOf({ nodes: [], ignoreExcludeLabel: options.ignoreExcludeLabel }, 0);
    this.#snapshotBefore = this.#snapshot;
  }

  setAdvertisements(advertisements: readonly L2Advertisement[]): void {
    this.#advertisements = advertisements;
    this.#isRefreshed = true;
  }

  /** Returns true if every group must be decided again. */
  setNodes(nodes: readonly NodeFacts[], change: readonly NodeFacts[] | "any"): boolean {
    const before = this.#snapshot;
    const { ignoreExcludeLabel } = this.#options;
    this.#snapshot = snapshotOf({ nodes, ignoreExcludeLabel }, before.nowMs);
    this.#isRefreshed = true;
    const isSameOrder =
      before.areExtrasInForce === this.#snapshot.areExtrasInForce &&
      before.isReadinessRanked === this.#snapshot.isReadinessRanked;
    if (change === "any" || !isSameOrder) return true;
    for (const { name } of change) this.#changed.add(name);
    return false;
  }

  /** Returns true if this node is the backup for one of them, and would have probed for it. */
  setAnnounced(addresses: readonly string[]): boolean {
    for (const address of addresses) this.#announced.add(address);
    return addresses.some((address) => {
      const entry = this.#entries.get(address);
      return entry?.place === "second" && entry.isProbed;
    });
  }

  /** Whether a group must be decided again when its last announcer changes. */
  get followsIncumbents(): boolean {
    return this.#advertisements.some(
      ({ policy }) => policy && (policy.failbackAfterMs > 0 || policy.endpointDelayMs > 0),
    );
  }

  entries(): IterableIterator<Layer2Entry> {
    return this.#entries.values();
  }

  /** The backups for the addresses that this node announces, those with the most addresses first. */
  backups(): string[] {
    const counts = this.#decided.addressesByBackup;
    const backups = [...counts].sort(([a, most], [b, least]) => least - most || (a < b ? -1 : 1));
    return backups.slice(0, backupsMax).map(([node]) => node);
  }

  /** The announcer of the Service's addresses, whatever this node's place is; undefined if it has none. */
  announcerOf(service: string): { readonly node: string } | { readonly blocked: Reason } | undefined {
    const group = this.#options.groups.groupOf(service);
    if (!group) return undefined;
    const { election } = this.#open(group);
    if (!(election instanceof Election)) return { blocked: election };
    const node = winnerOf(election, this.#nodesOf(election), this.#snapshot);
    return node === undefined ? { blocked: reason("announce.no-candidate") } : { node };
  }

  /** When a result changes by time alone, epoch ms. */
  nextDeadline(): number | undefined {
    return this.#snapshot.areExtrasInForce ? this.#deadlines.next : undefined;
  }

  /** Called before a decision: returns the Services whose place depends on changed nodes or on the time. */
  begin(nowMs: number): { isEverything: boolean; touched: ReadonlySet<string> } {
    const isSetBack = nowMs < this.#snapshot.nowMs;
    this.#snapshot = { ...this.#snapshot, nowMs };
    if (this.#isRefreshed || isSetBack)
      this.#deadlines.set(this.#snapshot.nodes, this.#advertisements, nowMs);
    else if (this.#snapshot.areExtrasInForce)
      for (const { name } of this.#deadlines.take(nowMs)) this.#changed.add(name);
    if (this.#isRefreshed || isSetBack || this.#changed.size > 0) this.#eligible.clear();
    // If the clock was set back, nodes may have to wait again.
    let isEverything = isSetBack && this.#deadlines.next !== undefined;
    const touched = new Set<string>();
    for (const name of this.#changed) {
      if (name === this.#options.node) isEverything = true;
      else for (const service of this.#touchedBy(name)) touched.add(service);
    }
    for (const [address, atMs] of this.#givenUpAtMs) {
      if (nowMs - atMs > followedMs) this.#givenUpAtMs.delete(address);
      else if (this.#changed.size === 0) break;
      else for (const service of this.#options.groups.holdersOf(address)) touched.add(service);
    }
    return { isEverything, touched };
  }

  /** Decides the groups of these Services, and drops the given addresses if no Service uses them any longer. */
  decide(services: Iterable<string>, leftAddresses: Iterable<string>) {
    const changes: Layer2Change[] = [];
    const { ledVersion } = this.#decided;
    for (const open of this.#openGroups(services).values()) this.#decideGroup(open, changes);
    for (const address of leftAddresses) {
      if (this.#options.groups.isHeld(address)) continue;
      this.#announced.delete(address);
      const before = this.#entries.get(address);
      if (!before) continue;
      this.#entries.delete(address);
      changes.push({ address, before });
    }
    this.#changed.clear();
    this.#isRefreshed = false;
    this.#snapshotBefore = this.#snapshot;
    return {
      layer2: changes,
      areBackupsChanged: this.#decided.ledVersion !== ledVersion,
    };
  }

  /** The groups of the Services, and those that bounded spread moves because of them. */
  #openGroups(services: Iterable<string>): Map<string, OpenGroup> {
    const open = new Map<string, OpenGroup>();
    let isSpreadTouched = this.#isRefreshed || this.#changed.size > 0;
    for (const key of services) {
      const group = this.#options.groups.groupOf(key);
      isSpreadTouched ||= this.#spread.size > 0;
      this.#decided.forget(key);
      if (!group || open.has(group.firstAddress)) continue;
      const each = this.#open(group);
      open.set(group.firstAddress, each);
      isSpreadTouched ||= each.election instanceof Election && each.election.policy.spreadBy !== undefined;
    }
    if (isSpreadTouched) this.#spreadAgain(open);
    return open;
  }

  #open(group: AddressGroup): OpenGroup {
    const announced = group.services.flatMap((service) => this.#options.announced(service) ?? []);
    const incumbent = this.#incumbentOf(group);
    const facts = incumbent === undefined ? noFacts : { incumbent };
    return { group, election: electionOf(announced, group.firstAddress, this.#advertisements, facts) };
  }

  #spreadAgain(open: Map<string, OpenGroup>): void {
    const before = this.#spread;
    const isSpread = this.#advertisements.some(({ policy }) => policy?.isSpread);
    const kept = new Map<string, OpenGroup>();
    if (isSpread && this.#snapshot.areExtrasInForce) {
      for (const { group, election } of this.#decided.all())
        if (election?.policy.spreadBy !== undefined) kept.set(group.firstAddress, { group, election });
      const elections = [...kept.values(), ...open.values()].flatMap(({ election }) =>
        election instanceof Election ? [election] : [],
      );
      this.#spread = planSpread(elections, (election) => this.#nodesOf(election), this.#snapshot);
    } else this.#spread = noSpread;
    for (const [key, each] of kept) {
      const [was, is] = [before.get(key), this.#spread.get(key)];
      if (was?.first !== is?.first || was?.second !== is?.second) open.set(key, each);
    }
    for (const [key, { election }] of open) {
      const spread = this.#spread.get(key);
      if (!(election instanceof Election) || election.facts.spread === spread) continue;
      const { spread: _, ...facts } = election.facts;
      election.facts = { ...facts, ...(spread && { spread }) };
    }
  }

  /** Adds its changes to the list. */
  #decideGroup(open: OpenGroup, changes: Layer2Change[]): void {
    const { group, election } = open;
    const parts = partsOf(open, this.#snapshot)?.map((part) => ({
      ...part,
      place: this.#placeIn(part.election, group),
    }));
    if (parts?.[0]) {
      this.#decided.set({ group, place: parts[0].place, parts });
      for (const part of parts) this.#decideAddresses(part, part.place, changes);
      return;
    }
    const place = this.#placeIn(election, group);
    const isSpread = election instanceof Election && election.policy.spreadBy !== undefined;
    this.#decided.set(isSpread ? { group, place, election } : { group, place });
    this.#decideAddresses(open, place, changes);
  }

  #decideAddresses(open: OpenGroup, place: Place, changes: Layer2Change[]): void {
    for (const address of open.group.addresses) {
      const before = this.#entries.get(address);
      if (place.is === "first") this.#givenUpAtMs.delete(address);
      else if (before?.place === "first") this.#givenUpAtMs.set(address, this.#snapshot.nowMs);
      const after = this.#entryOf(address, open, place);
      if (before && sameEntry(before, after)) continue;
      this.#entries.set(address, after);
      const known = this.#withAnnouncer(before, open, place);
      changes.push(known ? { address, after, before: known } : { address, after });
    }
  }

  /**
   * A node that must still prove that it serves takes no part: the others already count on it, and the old announcer
   * answers until this node does. Bounded spread includes it, so that all nodes get the same result.
   */
  #placeIn(election: Election | Reason, group: AddressGroup): Place {
    if (!(election instanceof Election)) return { is: "none", why: election };
    const { node, isUnproven } = this.#options;
    const place = placeOf(election, this.#nodesOf(election), node, this.#snapshot);
    if (place.is === "none" || !group.services.some(isUnproven)) return place;
    return { is: "none", why: reason("announce.serving-unproven", { node }) };
  }

  #entryOf(address: string, { group, election }: OpenGroup, place: Place): Layer2Entry {
    const { node, groups } = this.#options;
    const services = group.services.length === 1 ? group.services : [...groups.holdersOf(address)].sort();
    const hashed = group.firstAddress;
    const common = { address, services, place: place.is, hashed, interfaces: noInterfaces };
    if (!(election instanceof Election)) return { ...common, blocked: election, barrier: election };
    if (place.is === "later" || place.is === "none") {
      // The announcer matters only to the node that announced before, and to one that waits to do so.
      const isNeeded = this.#givenUpAtMs.has(address) || group.services.some(this.#options.isUnproven);
      if (!isNeeded && place.is === "later") return common;
      const winner = isNeeded
        ? winnerOf(election, this.#nodesOf(election), this.#snapshot, place.is === "none" ? node : undefined)
        : undefined;
      const blocked = isNeeded && winner === undefined ? reason("announce.no-candidate") : undefined;
      return {
        ...common,
        ...(place.is === "none" && { barrier: place.why }),
        ...(winner !== undefined && { winner }),
        ...(blocked && { blocked }),
      };
    }
    const own = this.#snapshot.nodes.find(({ name }) => name === node);
    const interfaces = own ? interfacesOn(own, election.ads) : noInterfaces;
    const winner = place.is === "second" ? place.winner : node;
    const entry = { address, services, place: place.is, hashed, interfaces, winner };
    return this.#announced.has(address) ? entry : { ...entry, isProbed: true };
  }

  /** The entry, with the old announcer if this node takes the address without being its backup. */
  #withAnnouncer(
    before: Layer2Entry | undefined,
    { group, election }: OpenGroup,
    place: Place,
  ): Layer2Entry | undefined {
    const isUnknown = before && !before.blocked && (before.place === "later" || before.place === "none");
    if (!isUnknown || place.is !== "first" || !(election instanceof Election)) return before;
    const { node } = this.#options;
    const { winner: _, ...was } = before;
    const nodes = eligibleNodes(election, this.#snapshotBefore);
    const part = splitGroup(election, this.#snapshotBefore)?.find(({ addresses }) =>
      addresses.includes(before.address),
    );
    const winner = winnerOf(part?.election ?? election, nodes, this.#snapshotBefore);
    if (winner === undefined) return { ...was, blocked: reason("announce.no-candidate") };
    if (winner !== node) return { ...was, winner };
    // This node is first because of its own endpoint, so another node had the address before.
    const others = [
      before.winner,
      this.#incumbentOf(group),
      winnerOf(election, nodes, this.#snapshotBefore, node),
    ];
    const announcer = others.find((each) => each !== undefined && each !== node);
    return announcer === undefined ? was : { ...was, winner: announcer };
  }

  /** The known announcer of the first such Service by name. */
  #incumbentOf({ services }: AddressGroup): string | undefined {
    for (const service of services) {
      const node = this.#options.incumbents.of(service).incumbent;
      if (node !== undefined) return node;
    }
    return undefined;
  }

  /** The Services of groups in which a change of the other node may change this node's place. */
  *#touchedBy(name: string): Generator<string> {
    for (const { group } of this.#decided.dependingOn(name)) yield* group.services;
    for (const { group } of this.#decided.parts()) yield* group.services;
    // A failed node overtakes nobody, and a takeover must not wait for the search.
    if (!this.#snapshot.nodes.some((node) => node.name === name && node.hasSpeaker)) return;
    for (const { group, place, election = this.#open(group).election } of this.#decided.near())
      if (election instanceof Election && this.#comesBetween(name, place, election)) yield* group.services;
  }

  /** Whether the node now comes before this one, or before its backup. */
  #comesBetween(name: string, place: Place, election: Election): boolean {
    const { byName } = this.#nodesOf(election);
    const candidate = byName.get(name);
    if (!candidate || !election.admits(name)) return false;
    const behind = byName.get((place.is === "first" ? place.backup : undefined) ?? this.#options.node);
    if (!behind || (place.is === "first" && place.backup === undefined)) return true;
    const ranked = election.rank(candidate, this.#snapshot);
    return election.compare(ranked, election.rank(behind, this.#snapshot)) < 0;
  }

  #nodesOf(election: Election): EligibleNodes {
    let nodes = this.#eligible.get(election.adsKey);
    if (!nodes) {
      nodes = eligibleNodes(election, this.#snapshot);
      this.#eligible.set(election.adsKey, nodes);
    }
    return nodes;
  }
}

/** The parts of a group with several announcers. Addresses of Services without endpoints go with the first. */
function partsOf(
  { group, election }: OpenGroup,
  snapshot: Snapshot,
): { group: AddressGroup; election: Election }[] | undefined {
  const parts = election instanceof Election ? splitGroup(election, snapshot) : undefined;
  if (!parts) return undefined;
  const rest = group.addresses.filter(
    (address) => !parts.some(({ addresses }) => addresses.includes(address)),
  );
  return parts.map((part, index) => ({
    group: { ...group, addresses: index === 0 ? [...part.addresses, ...rest] : part.addresses },
    election: part.election,
  }));
}

/** A change of the announcer makes no difference if this node does not need to know it. */
function sameEntry(a: Layer2Entry, b: Layer2Entry): boolean {
  const isSameText = (one: string, other: string) => one === other;
  return (
    a.place === b.place &&
    (b.winner === undefined || a.winner === b.winner) &&
    a.hashed === b.hashed &&
    (b.place !== "second" || a.isProbed === b.isProbed) &&
    a.blocked?.code === b.blocked?.code &&
    a.barrier?.code === b.barrier?.code &&
    sameEach(a.interfaces, b.interfaces, isSameText) &&
    sameEach(a.services, b.services, isSameText)
  );
}

/** The result for a group. */
interface DecidedGroup {
  readonly group: AddressGroup;
  readonly place: Place;
  /** Kept only with bounded spread, where a change of any group can move this one. */
  readonly election?: Election;
  /** The result for each part, if the addresses have several announcers. */
  readonly parts?: readonly DecidedGroup[];
}

/**
 * The decided groups, indexed by the nodes that the result depends on. If two nodes come before this one, only a change
 * of these two can improve its place, so a node that fails or returns affects few groups.
 */
class DecidedGroups {
  readonly #byService = new Map<string, DecidedGroup>();
  readonly #byNode = new Map<string, Set<DecidedGroup>>();
  readonly #near = new Set<DecidedGroup>();
  readonly #split = new Set<DecidedGroup>();
  /** Incremented with every change of a group that this node announces. */
  ledVersion = 0;
  /** How many of the addresses that this node announces each backup would take. */
  readonly addressesByBackup = new Map<string, number>();

  /** A group with several Services is listed several times. */
  all(): IterableIterator<DecidedGroup> {
    return this.#byService.values();
  }

  /** Replaces the previous groups of its Services. */
  set(decided: DecidedGroup): void {
    const { group, place } = decided;
    for (const service of group.services) {
      this.forget(service);
      this.#byService.set(service, decided);
    }
    this.#countBackups(decided, 1);
    if (decided.parts) {
      this.#split.add(decided);
      this.ledVersion++;
      return;
    }
    for (const node of dependenciesOf(place)) {
      const groups = this.#byNode.get(node);
      if (groups) groups.add(decided);
      else this.#byNode.set(node, new Set([decided]));
    }
    if (place.is === "first" || place.is === "second") this.#near.add(decided);
    if (place.is === "first") this.ledVersion++;
  }

  /** Drops the group of the Service. */
  forget(service: string): void {
    const decided = this.#byService.get(service);
    if (decided) this.#remove(decided);
  }

  dependingOn(node: string): Iterable<DecidedGroup> {
    return this.#byNode.get(node) ?? [];
  }

  /** The groups in which this node is first or second: any node that improves can change these. */
  near(): Iterable<DecidedGroup> {
    return this.#near;
  }

  /** The parts of all groups with several announcers: they depend on every node. */
  *parts(): Generator<DecidedGroup> {
    for (const { parts = [] } of this.#split) yield* parts;
  }

  #countBackups(decided: DecidedGroup, sign: 1 | -1): void {
    for (const { group, place } of decided.parts ?? [decided]) {
      if (place.is !== "first" || place.backup === undefined) continue;
      const count = (this.addressesByBackup.get(place.backup) ?? 0) + sign * group.addresses.length;
      if (count > 0) this.addressesByBackup.set(place.backup, count);
      else this.addressesByBackup.delete(place.backup);
    }
  }

  #remove(decided: DecidedGroup): void {
    for (const service of decided.group.services) this.#byService.delete(service);
    this.#countBackups(decided, -1);
    this.#near.delete(decided);
    if (this.#split.delete(decided) || decided.place.is === "first") this.ledVersion++;
    for (const node of dependenciesOf(decided.place)) {
      const groups = this.#byNode.get(node);
      groups?.delete(decided);
      if (groups?.size === 0) this.#byNode.delete(node);
    }
  }
}

function dependenciesOf(place: Place): readonly string[] {
  if (place.is === "first") return place.backup === undefined ? [] : [place.backup];
  if (place.is === "second") return [place.winner];
  return place.is === "later" ? place.rivals : [];
}

/**
 * When time alone improves a node's place: its damping ends, or it has been stable for as long as a failback policy
 * requires.
 */
class NodeDeadlines {
  #moments: { atMs: number; node: NodeFacts }[] = [];

  set(nodes: readonly NodeFacts[], advertisements: readonly L2Advertisement[], nowMs: number): void {
    const waits = new Set(
      advertisements.flatMap(({ policy }) => {
        const ms = policy?.failbackAfterMs ?? 0;
        return ms > 0 && Number.isFinite(ms) ? [ms] : [];
      }),
    );
    this.#moments = nodes.flatMap((node) => {
      const { facts } = node;
      if (!facts || !node.hasSpeaker) return [];
      const damped = dampedUntilMs(facts);
      const moments = [...waits].map((ms) => stableAtMs(facts, ms));
      if (damped !== undefined) moments.push(damped);
      return moments.filter((atMs) => atMs > nowMs).map((atMs) => ({ atMs, node }));
    });
    this.#moments.sort((a, b) => a.atMs - b.atMs);
  }

  get next(): number | undefined {
    return this.#moments[0]?.atMs;
  }

  /** Returns the nodes whose deadline has passed, each once. */
  take(nowMs: number): NodeFacts[] {
    const due = this.#moments.filter(({ atMs }) => atMs <= nowMs);
    this.#moments.splice(0, due.length);
    return [...new Set(due.map(({ node }) => node))];
  }
}
