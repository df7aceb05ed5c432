/*
 * What this node knows about the members of the heartbeat ring (failure_detector.ts): a Member for each other speaker, the
 * Roster of all of them in ring order, and Self for this node. A run is the lifetime of one speaker process, and its `boot`
 * number identifies it. Facts are the opaque bytes that each speaker publishes about itself.
 */
import { assert, murmurFinalizer } from "#core/bytes/mod.ts";
import { setNewest } from "#core/rate/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";
import { DatagramLoss } from "./loss.ts";
import { ReplayWindow } from "./trust.ts";
import {
  type Arc,
  type Boot,
  idsEnd,
  type MemberStatus,
  type MessageOf,
  type NodeId,
  nodeId,
  type StatusReport,
  stateOrder,
} from "./wire.ts";

/** Returns whether `next` is newer than `present`. The higher incarnation wins, and then the later state. */
export function supersedes(next: MemberStatus, present: MemberStatus | undefined): boolean {
  if (!present) return true;
  if (next.incarnation !== present.incarnation) return next.incarnation > present.incarnation;
  const rise = stateOrder.indexOf(next.state) - stateOrder.indexOf(present.state);
  // Two runs have the same incarnation if the clock went back. Any order will do if all members use the same one.
  return rise !== 0 ? rise > 0 : next.boot > present.boot;
}

/** Returns a 32-bit hash of a member's status. A digest is the XOR of the hashes of several members. */
export function statusHash(
  id: NodeId,
  { boot, incarnation, state }: MemberStatus,
  factsVersion: number,
): number {
  let hash = stateOrder.indexOf(state);
  for (const value of [id, boot, incarnation, factsVersion])
    hash = mix(mix(hash, value % 2 ** 32), Math.floor(value / 2 ** 32));
  return hash >>> 0;
}

/** One round of MurmurHash3 (32 bits) with its finalizer. */
function mix(hash: number, word: number): number {
  let k = Math.imul(word, 0xcc9e2d51);
  k = Math.imul((k << 15) | (k >>> 17), 0x1b873593);
  let h = hash ^ k;
  h = (Math.imul((h << 13) | (h >>> 19), 5) + 0xe6546b64) | 0;
  return murmurFinalizer(h);
}

/** The state of a monitored node whose heartbeats have timed out. */
interface Suspicion {
  readonly since: SteadyMs;
  nextReportAt: SteadyMs;
  /** When the node will be declared dead. It is Infinity until the last probes have been sent. */
  verdictAt: SteadyMs;
}

interface Monitoring {
  isMonitored: boolean;
  /** When this node began to monitor the member without having a recent sign of life from it. */
  adoptedAt: SteadyMs;
  suspicion: Suspicion | undefined;
  /** The other monitoring nodes that receive nothing from the member, and when they reported that. */
  failureReports: Map<string, SteadyMs> | undefined;
}

/** A run of a speaker that is not trusted yet, because it has not sent enough heartbeats in a row. */
export interface UnprovenRun {
  readonly boot: Boot;
  readonly window: ReplayWindow;
  lastNumber: number;
  inARow: number;
  heardAt: SteadyMs;
}

/** What this node knows about another. A time of -Infinity means never. */
export class Member {
  readonly id: NodeId;
  zone: string | undefined;
  /** Undefined until the member is trusted or another member reports it. */
  status: MemberStatus | undefined;
  /** The newest facts that are known of the member. */
  facts: KnownFacts | undefined;
  /** The member's earlier runs, newest first. Their datagrams are refused, because they may be replays. */
  retiredBoots: readonly Boot[] = [];
  /** The run that was trusted before the member was missing from the list for a while. */
  provenBoot: Boot = 0;
  newRun: UnprovenRun | undefined;
  window = new ReplayWindow();
  /** The loss belongs to the link, so it outlasts a run. */
  readonly loss = new DatagramLoss();
  /** The member's run that has addressed a datagram to this node's present run. */
  freshBoot: Boot = 0;
  /** The sequence number of the last datagram that was sent to the member. */
  sequence = 0;

  /** When the last sign of life came from the member itself. */
  heardAt: SteadyMs = -Infinity;
  /** memberlist reports that the member is dead or has left. */
  isGoneForMemberlist = false;
  /** When the member was last known to be alive through another member. */
  vouchedAt: SteadyMs = -Infinity;
  /**
   * Until when the member's last answer on memberlist's port counts. It is no sign of life in the ring, and delays no
   * decision.
   */
  answersUntil: SteadyMs = -Infinity;
  /** The members to notify first when this member is declared dead. */
  backups: readonly NodeId[] = [];
  /** The times at which the member was declared dead, for flap damping. */
  lostAt: readonly SteadyMs[] = [];
  /** Whether the member's last death is in {@link lostAt}. */
  isLossCounted = false;
  /** A death that another member has reported, and that this member may still refute. */
  unconfirmedDeath:
    | { readonly status: MemberStatus; readonly silentMs: number; readonly until: SteadyMs }
    | undefined;
  /** When the member was last sent its own status or a greeting. It limits the rate of those. */
  remindedAt: SteadyMs = -Infinity;
  /** When the member was last told of a rejected datagram. */
  rejectedAt: SteadyMs = -Infinity;

  /** The state of {@link FailureDetector} for this member. */
  readonly monitoring: Monitoring = {
    isMonitored: false,
    adoptedAt: -Infinity,
    suspicion: undefined,
    failureReports: undefined,
  };
  /** The state of {@link Sync}: the number of differing digests in a row, the last comparison, the pause after it, and the last repetition of facts. */
  readonly sync = { mismatches: 0, comparedAt: -Infinity, waitMs: 0, factsSentAt: -Infinity };
  /** Values for the console and the metrics, which no decision uses. {@link RingMemberState} explains them. */
  readonly stats = {
    roundTripMs: undefined as number | undefined,
    awareness: 0,
    lateMs: 0,
    accusations: 0,
    vetoes: 0,
  };

  constructor(readonly node: string) {
    this.id = nodeId(node);
  }

  get isAlive(): boolean {
    return this.status?.state === "alive";
  }

  /** The run that our datagrams to it are addressed to. */
  get receiverBoot(): Boot {
    return this.freshBoot || this.status?.boot || this.newRun?.boot || 0;
  }

  /**
   * Returns whether the member answers on memberlist's port. A new run's answer does not count, because it has no addresses
   * yet.
   */
  isAnswering(now: SteadyMs): boolean {
    return now < this.answersUntil && !this.newRun;
  }

  get lastSignAt(): SteadyMs {
    return Math.max(this.heardAt, this.vouchedAt);
  }

  /** From when the member's silence counts, which is not before this node has begun to monitor it. */
  get silentSince(): SteadyMs {
    return Math.max(this.lastSignAt, this.monitoring.adoptedAt);
  }
}

const retiredBootsMax = 16;

/** Replaces a member's status. If the status belongs to another run, the earlier run is retired and its state is reset. */
export function setStatus(member: Member, next: MemberStatus): void {
  const before = member.status;
  member.status = next;
  member.unconfirmedDeath = undefined;
  member.monitoring.failureReports = undefined;
  member.monitoring.suspicion = undefined;
  if (before?.boot === next.boot) return;
  if (before) member.retiredBoots = [before.boot, ...member.retiredBoots].slice(0, retiredBootsMax);
  const isNewRun = member.newRun?.boot === next.boot;
  member.window = isNewRun && member.newRun ? member.newRun.window : new ReplayWindow();
  member.newRun = undefined;
  if (member.freshBoot !== next.boot) member.freshBoot = 0;
  if (!isNewRun) member.heardAt = -Infinity;
  member.vouchedAt = -Infinity;
}

/** What is kept of a member that is no longer listed, so that replays are still recognised when it returns. */
type MemberSnapshot = Pick<Member, "provenBoot" | "window" | "retiredBoots" | "sequence">;

/** Another speaker, as the main thread lists it. */
export interface RingPeer {
  readonly node: string;
  readonly zone?: string | undefined;
}

/** The number of ring segments whose digests are compared. Each has about 16 members in a cluster of 1,000. */
export const segmentCount = 64;
const segmentSize = idsEnd / segmentCount;
const snapshotsMax = 1_024;

/** All other members in ring order, and digests by which two nodes can tell whether they know the same about them. */
export class Roster {
  readonly #byNode = new Map<string, Member>();
  readonly #byId = new Map<NodeId, Member>();
  /** The members in ascending order of their ids. */
  #order: Member[] = [];
  readonly #snapshots = new Map<string, MemberSnapshot>();
  readonly #segments = new Uint32Array(segmentCount);
  readonly #hashes = new Map<NodeId, number>();
  #digest = 0;
  #unknown = 0;
  #gone: ReadonlySet<string> = new Set();
  /** The first sequence number for a new member. It is above all that were sent to a forgotten member. */
  #sequenceFloor: number;
  /** Increases with every change of the ring's members. */
  version = 0;
  /** During this node's startup, members that it has not seen yet count as alive. */
  areUnknownPresumed = true;

  readonly ownId: NodeId;

  constructor(
    readonly ownNode: string,
    sequenceFloor = 0,
  ) {
    this.#sequenceFloor = sequenceFloor;
    this.ownId = nodeId(ownNode);
  }

  get digest(): number {
    return this.#digest;
  }
  get segments(): readonly number[] {
    return [...this.#segments];
  }
  get unknownCount(): number {
    return this.#unknown;
  }
  get size(): number {
    return this.#order.length;
  }

  get(node: string): Member | undefined {
    return this.#byNode.get(node);
  }

  isListed(member: Member): boolean {
    return this.#byNode.get(member.node) === member;
  }

  byId(id: NodeId): Member | undefined {
    return this.#byId.get(id);
  }

  /** Returns the members in ring order. */
  members(): readonly Member[] {
    return this.#order;
  }

  /** Replaces the list of the other speakers. Returns true if one was added or removed. */
  setPeers(peers: readonly RingPeer[]): boolean {
    const wanted = new Map(peers.map((peer) => [peer.node, peer]));
    wanted.delete(this.ownNode);
    let isChanged = false;
    for (const member of this.#order) {
      if (wanted.has(member.node)) continue;
      this.#forget(member);
      isChanged = true;
    }
    for (const { node, zone } of wanted.values()) {
      const present = this.#byNode.get(node);
      if (present && present.zone !== zone) this.version++;
      const member = present ?? this.#enrol(node);
      member.zone = zone;
      isChanged ||= !present;
    }
    if (isChanged) {
      this.#order = [...this.#byNode.values()].sort((a, b) => a.id - b.id);
      this.version++;
      const unknown = this.#order.filter(({ status }) => !status);
      assert(unknown.length === this.#unknown, "every member without a standing is counted");
    }
    return isChanged;
  }

  /** Replaces the nodes that memberlist reports dead or left. They need not be listed yet. */
  setGone(nodes: readonly string[]): void {
    this.#gone = new Set(nodes);
    for (const member of this.#order) member.isGoneForMemberlist = this.#gone.has(member.node);
  }

  /** Replaces a member's status, and updates the counts and digests. */
  setStatus(member: Member, status: MemberStatus): void {
    assert(this.isListed(member), "a member that is forgotten gets no standing, and is in no digest");
    if (!member.status) this.#unknown--;
    setStatus(member, status);
    this.version++;
    this.rehash(member.id, status, member.facts?.version ?? 0);
  }

  /** Updates a member's part of the digests, or this node's own. */
  rehash(id: NodeId, status: MemberStatus | undefined, factsVersion: number): void {
    const before = this.#hashes.get(id) ?? 0;
    const after = status ? statusHash(id, status, factsVersion) : 0;
    this.#hashes.set(id, after);
    const segment = Math.floor(id / segmentSize);
    this.#segments[segment] = ((this.#segments[segment] ?? 0) ^ before ^ after) >>> 0;
    this.#digest = (this.#digest ^ before ^ after) >>> 0;
  }

  /** Returns the range of ids that a segment covers. */
  arcOf(segment: number): Arc {
    return { from: segment * segmentSize, to: (segment + 1) * segmentSize - 1 };
  }

  within({ from, to }: Arc): Member[] {
    return this.#order.filter(({ id }) => id >= from && id <= to);
  }

  living(): Member[] {
    return this.#order.filter((member) => member.isAlive);
  }

  isInRing(member: Member): boolean {
    return member.isAlive || (this.areUnknownPresumed && !member.status);
  }

  /** Yields the members after or before an id in ring order, each once. This node itself appears as undefined. */
  *walk(way: "after" | "before", id: NodeId): Generator<Member | undefined> {
    const step = way === "after" ? 1 : -1;
    const order = this.#order;
    const count = order.length;
    let index = this.#firstAtLeast(id);
    if (step === 1 && order[index]?.id === id) index++;
    if (step === -1) index--;
    let previous = id;
    let isOwnDue = id !== this.ownId;
    for (let taken = 0; taken < count; taken++, index += step) {
      const member = order[((index % count) + count) % count] as Member;
      if (isOwnDue && isBetween(this.ownId, previous, member.id, step)) {
        isOwnDue = false;
        yield undefined;
      }
      if (member.id === id) continue;
      yield member;
      previous = member.id;
    }
    if (isOwnDue) yield undefined;
  }

  #firstAtLeast(id: NodeId): number {
    let low = 0;
    let high = this.#order.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#order[middle]?.id ?? idsEnd) < id) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the member's status in the form that is sent to others. The list is empty if the status is unknown. */
  reportsOf(member: Member, silentMs = 0): StatusReport[] {
    const { id, status, facts } = member;
    return status ? [{ id, ...status, factsVersion: facts?.version ?? 0, silentMs }] : [];
  }

  #enrol(node: string): Member {
    const member = new Member(node);
    const snapshot = this.#snapshots.get(node);
    member.sequence = this.#sequenceFloor;
    member.isGoneForMemberlist = this.#gone.has(node);
    if (snapshot) {
      const { window, ...kept } = snapshot;
      Object.assign(member, kept);
      if (kept.provenBoot !== 0)
        member.newRun = { boot: kept.provenBoot, window, lastNumber: 0, inARow: 0, heardAt: -Infinity };
    }
    this.#byNode.set(node, member);
    this.#byId.set(member.id, member);
    this.#unknown++;
    return member;
  }

  #forget(member: Member): void {
    if (!member.status) this.#unknown--;
    this.rehash(member.id, undefined, 0);
    this.#hashes.delete(member.id);
    this.#byNode.delete(member.node);
    this.#byId.delete(member.id);
    this.#sequenceFloor = Math.max(this.#sequenceFloor, member.sequence);
    const { node, status, window, retiredBoots, sequence, provenBoot } = member;
    const snapshot = { provenBoot: status?.boot ?? provenBoot, window, retiredBoots, sequence };
    setNewest(this.#snapshots, node, snapshot, snapshotsMax);
  }
}

/** Whether `id` comes before `end` when walking from `start` in the direction of `step`. */
function isBetween(id: NodeId, start: NodeId, end: NodeId, step: 1 | -1): boolean {
  const way = (to: NodeId) => ((((to - start) * step) % idsEnd) + idsEnd) % idsEnd || idsEnd;
  return way(id) < way(end);
}

/** What a member has published about itself. */
export interface KnownFacts {
  readonly boot: Boot;
  readonly version: number;
  readonly bytes: Uint8Array;
  /** Since when the member has run without a failure, by this node's clock. It is sent as an age, because clocks differ. */
  readonly stableAt: SteadyMs | undefined;
}

export function factsMessage(
  member: NodeId,
  { boot, version, bytes, stableAt }: KnownFacts,
  now: SteadyMs,
): MessageOf<"facts"> {
  const stableMs = stableAt === undefined ? undefined : now - stableAt;
  return { kind: "facts", arc: undefined, member, boot, version, facts: bytes, stableMs };
}

/** This node, as it reports itself to the others. */
export class Self {
  readonly id: NodeId;
  zone: string | undefined;
  state: "alive" | "left" = "alive";
  /** Another member knows this run. Until then there is no failure report to refute. */
  isIntroduced = false;
  incarnation: number;
  #factsVersion: number;
  facts: Uint8Array | undefined;
  factsChangedAt: SteadyMs = -Infinity;
  #stableAt: SteadyMs | undefined;
  readonly #roster: Roster;

  constructor(
    readonly node: string,
    public boot: Boot,
    /** The start time is higher than the last run's incarnation, unless the clock went back. */
    startedAt: WallMs,
    roster: Roster,
  ) {
    this.id = roster.ownId;
    this.incarnation = startedAt;
    this.#factsVersion = startedAt;
    this.#roster = roster;
    this.#rehash();
  }

  get factsVersion(): number {
    return this.facts ? this.#factsVersion : 0;
  }

  get publishedFacts(): KnownFacts | undefined {
    return (
      this.facts && {
        boot: this.boot,
        version: this.#factsVersion,
        bytes: this.facts,
        stableAt: this.#stableAt,
      }
    );
  }

  setFacts(facts: Uint8Array, now: SteadyMs, stableAt?: SteadyMs): void {
    this.factsChangedAt = now;
    this.#stableAt = stableAt;
    this.facts = facts;
    this.#factsVersion++;
    this.#rehash();
  }

  /** Called when another member has facts of an earlier run with the same or a higher version. */
  raiseFactsAbove(version: number): void {
    assert(version >= this.#factsVersion, "the version of the facts only rises");
    this.#factsVersion = version + 1;
    this.#rehash();
  }

  /** Raises the incarnation above that of a report, which refutes the report. */
  raiseAbove(incarnation: number): void {
    assert(incarnation >= this.incarnation, "the incarnation only rises");
    this.incarnation = incarnation + 1;
    this.#rehash();
  }

  /** Continues as a new run, whose incarnation and facts supersede those of the earlier one. */
  beginRun(boot: Boot): void {
    this.boot = boot;
    this.incarnation++;
    this.#factsVersion++;
    this.#rehash();
  }

  leave(): void {
    this.state = "left";
    this.#rehash();
  }

  report(): StatusReport {
    const { id, boot, incarnation, state, factsVersion } = this;
    return { id, boot, incarnation, state, factsVersion, silentMs: 0 };
  }

  #rehash(): void {
    const { boot, incarnation, state } = this;
    this.#roster.rehash(this.id, { boot, incarnation, state }, this.factsVersion);
  }
}
