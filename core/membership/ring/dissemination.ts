/*
 * How every member of the heartbeat ring (failure_detector.ts) learns of a change: a member's new status, or the new facts
 * that it publishes about itself. Dissemination pushes each change to all members once, and Sync repairs what was lost on
 * the way.
 */
import { setNewest } from "#core/rate/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { factsMessage, type Member, type Roster, type Self, segmentCount, supersedes } from "./members.ts";
import type { Timing } from "./timing.ts";
import {
  type Arc,
  type MessageOf,
  type NodeId,
  type Outbox,
  type RingMessage,
  type StatusReport,
  statusesMax,
} from "./wire.ts";

/** Up to this many members get a change directly. In a larger ring it takes two hops, through about √n groups of √n members. */
const directMax = 32;
/** Each group has two relays, because one may have failed together with the member that the change is about. */
const relaysPerGroup = 2;
/** A relay combines the changes that reach it within this time. */
const relayGapMs = 10;
const relayedMax = 4_096;

/** Spreads state changes and facts of members to all members. */
export class Dissemination {
  /** The members whose status this node will spread at the given time, unless another member does so first. */
  readonly #scheduled = new Map<NodeId, number>();
  /** The keys of the changes that were already relayed, so that none circulates forever. */
  readonly #relayed = new Map<string, true>();
  #queue: { arc: Arc; statuses: StatusReport[]; from: Member }[] = [];
  #relayFreeAt: SteadyMs = -Infinity;

  constructor(
    private readonly roster: Roster,
    private readonly self: Self,
    private readonly outbox: Outbox,
    private readonly random: () => number,
  ) {}

  nextDeadline(): SteadyMs {
    let next = this.#queue.length > 0 ? this.#relayFreeAt : Infinity;
    if (this.#scheduled.size > 0) for (const dueAt of this.#scheduled.values()) next = Math.min(next, dueAt);
    return next;
  }

  tick(now: SteadyMs): void {
    const due = [...this.#scheduled].filter(([, dueAt]) => dueAt <= now).map(([id]) => id);
    for (const id of due) this.#scheduled.delete(id);
    this.spread(due.flatMap((id) => this.reportsOf(id)));
    if (this.#queue.length > 0 && this.#relayFreeAt <= now) this.#relayQueued(now);
  }

  /** Sends the reports to all living members, in one hop or two. */
  spread(statuses: readonly StatusReport[]): void {
    for (const part of chunks(statuses, statusesMax))
      this.fanOut((arc) => ({ kind: "verdict", arc, statuses: part }));
  }

  /** Spreads a member's status at `dueAt`, unless it arrives from another member before. */
  spreadAt(id: NodeId, dueAt: SteadyMs): void {
    this.#scheduled.set(id, Math.min(this.#scheduled.get(id) ?? Infinity, dueAt));
  }

  /** Cancels {@link spreadAt}, because another member has spread the status. */
  cancelSpread(id: NodeId): void {
    this.#scheduled.delete(id);
  }

  /** Sends a message to all living members. `make` gets the range of members that the receiver should relay it to, if any. */
  fanOut(make: (arc: Arc | undefined) => RingMessage): void {
    const living = this.roster.living();
    if (living.length <= directMax) {
      for (const member of living) this.outbox.send(member, make(undefined));
      return;
    }
    for (const group of chunks(living, Math.ceil(Math.sqrt(living.length)))) {
      const arc = { from: group[0]?.id ?? 0, to: group.at(-1)?.id ?? 0 };
      const first = Math.floor(this.random() * group.length);
      for (let relay = first; relay < first + relaysPerGroup; relay++)
        this.outbox.send(group[relay % group.length] as Member, make(arc));
    }
  }

  /** Relays reports to the members of the arc, either at once or together with changes that follow closely. */
  relay(arc: Arc, statuses: readonly StatusReport[], from: Member, now: SteadyMs): void {
    const isNew = (each: StatusReport) => this.#isFirst(`${each.id} ${each.incarnation} ${each.state}`);
    const first = statuses.filter(isNew);
    if (first.length === 0) return;
    this.#queue.push({ arc, statuses: first, from });
    if (this.#relayFreeAt <= now) this.#relayQueued(now);
  }

  relayFacts(arc: Arc, message: RingMessage & { kind: "facts" }, from: Member): void {
    if (this.#isFirst(`${message.member} ${message.version}`))
      for (const member of this.#audience(arc, from))
        this.outbox.send(member, { ...message, arc: undefined });
  }

  reportsOf(id: NodeId): StatusReport[] {
    if (id === this.self.id) return [this.self.report()];
    const member = this.roster.byId(id);
    return member ? this.roster.reportsOf(member) : [];
  }

  #relayQueued(now: SteadyMs): void {
    const queue = this.#queue;
    this.#queue = [];
    this.#relayFreeAt = now + relayGapMs;
    const perMember = new Map<Member, StatusReport[]>();
    for (const { arc, statuses, from } of queue)
      for (const member of this.#audience(arc, from)) perMember.getOrInsert(member, []).push(...statuses);
    for (const [member, statuses] of perMember)
      for (const part of chunks(statuses, statusesMax))
        this.outbox.send(member, { kind: "verdict", arc: undefined, statuses: part });
  }

  #audience(arc: Arc, from: Member): Member[] {
    return this.roster.within(arc).filter((member) => member.isAlive && member !== from);
  }

  #isFirst(key: string): boolean {
    if (this.#relayed.has(key)) return false;
    setNewest(this.#relayed, key, true, relayedMax);
    return true;
  }
}

function chunks<T>(list: readonly T[], size: number): T[][] {
  const parts: T[][] = [];
  for (let at = 0; at < list.length; at += size) parts.push(list.slice(at, at + size));
  return parts;
}

/** The longest pause between two comparisons. A repair takes four datagrams, so on a lossy link most attempts fail. */
const syncWaitMaxMs = { usual: 30_000, lossy: 1_000 };
/** How many members' facts are requested at a time, so that the answers fit into the receive buffer of the socket. */
const factsPerRequest = 32;
const factsAnswerMs = 100;
/** For this long after a change, a node repeats its own facts in each interval to a member whose digest differs. */
const factsRepeatedMs = 30_000;

/**
 * The anti-entropy protocol, which repairs lost messages. Each heartbeat carries one digest of everything that its sender
 * knows about the members. If the digest differs twice in a row, the two members compare the digests of 64 segments of the
 * ring. They then exchange the statuses in the segments that differ, and request newer facts from each other.
 */
export class Sync {
  /** The facts of which another member has a newer version, and that member. */
  readonly #wanted = new Map<NodeId, { version: number; from: Member }>();
  #asked = new Set<NodeId>();
  #askedAt: SteadyMs = -Infinity;

  constructor(
    private readonly roster: Roster,
    private readonly self: Self,
    private readonly outbox: Outbox,
    private readonly timing: Timing,
  ) {}

  /**
   * Compares a member's digest with our own. `isUrgent` is true if this node has just started, and cannot wait for a second
   * mismatch.
   */
  compare(member: Member, digest: number, isUrgent: boolean, now: SteadyMs): void {
    if (digest === this.roster.digest) {
      member.sync.mismatches = 0;
      member.sync.waitMs = 0;
      return;
    }
    if (++member.sync.mismatches < 2 && !isUrgent) return;
    this.#repeatOwnFacts(member, now);
    // Some differences last, such as different lists of speakers, so the comparisons back off exponentially.
    const waitMs = Math.min(member.sync.waitMs, syncWaitMaxMs[member.loss.isLossy ? "lossy" : "usual"]);
    if (now < member.sync.comparedAt + waitMs) return;
    member.sync.waitMs = Math.max(2 * waitMs, this.timing.intervalMs);
    member.sync.comparedAt = now;
    this.outbox.send(member, { kind: "digest", segments: this.roster.segments });
  }

  /** Sends all that this node knows about the segments that differ. */
  answerDigest(member: Member, { segments }: MessageOf<"digest">): void {
    if (segments.length !== segmentCount) return;
    const own = this.roster.segments;
    for (let first = 0; first < segmentCount; first++) {
      if (segments[first] === own[first]) continue;
      let last = first;
      while (last + 1 < segmentCount && segments[last + 1] !== own[last + 1]) last++;
      const { from } = this.roster.arcOf(first);
      const { to } = this.roster.arcOf(last);
      this.#sendAll(member, { from, to });
      first = last;
    }
  }

  /** Sends the statuses that are newer here than in the list that the member has sent. */
  answerStatuses(member: Member, { arc, statuses }: MessageOf<"statuses">): void {
    const listed = new Map(statuses.map((each) => [each.id, each]));
    const better = this.#known(arc).filter((own) => {
      const theirs = listed.get(own.id);
      return !theirs || supersedes(own, theirs) || own.factsVersion > theirs.factsVersion;
    });
    for (const part of chunks(better, statusesMax))
      this.outbox.send(member, { kind: "statuses", arc, isReply: true, statuses: part });
  }

  /** Notes that `from` has newer facts about a member. */
  want(each: StatusReport, from: Member): void {
    const member = this.roster.byId(each.id);
    if (!member || each.factsVersion <= (member.facts?.version ?? 0)) return;
    if (each.factsVersion <= (this.#wanted.get(each.id)?.version ?? 0)) return;
    this.#wanted.set(each.id, { version: each.factsVersion, from });
  }

  gotFacts(id: NodeId, version: number): void {
    if ((this.#wanted.get(id)?.version ?? 0) <= version) this.#wanted.delete(id);
    this.#asked.delete(id);
  }

  /** Requests the next facts once the last requests are answered or timed out. */
  pump(now: SteadyMs): void {
    if (this.#wanted.size === 0 || (this.#asked.size > 0 && now < this.#askedAt + factsAnswerMs)) return;
    const perMember = new Map<Member, NodeId[]>();
    this.#asked = new Set();
    this.#askedAt = now;
    for (const [id, { from }] of this.#wanted) {
      if (this.#asked.size === factsPerRequest) break;
      this.#asked.add(id);
      perMember.getOrInsert(from, []).push(id);
      // Facts are requested only once. If the answer is lost, the next digest mismatch brings them up again.
      this.#wanted.delete(id);
    }
    for (const [member, members] of perMember) this.outbox.send(member, { kind: "ask-facts", members });
  }

  answerFacts(member: Member, { members }: MessageOf<"ask-facts">, now: SteadyMs): void {
    for (const id of members.slice(0, factsPerRequest)) {
      const known = id === this.self.id ? this.self.publishedFacts : this.roster.byId(id)?.facts;
      if (known) this.outbox.send(member, factsMessage(id, known, now));
    }
  }

  /** If nine of ten datagrams are lost, a comparison hardly ever succeeds, but a single datagram soon arrives. */
  #repeatOwnFacts(member: Member, now: SteadyMs): void {
    const { id, publishedFacts, factsChangedAt } = this.self;
    const isDue =
      now < factsChangedAt + factsRepeatedMs && now >= member.sync.factsSentAt + this.timing.intervalMs / 2;
    if (!publishedFacts || !isDue) return;
    member.sync.factsSentAt = now;
    this.outbox.send(member, factsMessage(id, publishedFacts, now));
  }

  #sendAll(member: Member, { from, to }: Arc): void {
    const parts = chunks(this.#known({ from, to }), statusesMax);
    let start = from;
    for (const [index, statuses] of [...parts, ...(parts.length === 0 ? [[]] : [])].entries()) {
      const end = index >= parts.length - 1 ? to : (statuses.at(-1)?.id ?? to);
      this.outbox.send(member, {
        kind: "statuses",
        arc: { from: start, to: end },
        isReply: false,
        statuses,
      });
      start = end + 1;
    }
  }

  /** Returns the statuses of the members in the arc, including this node, sorted by id. */
  #known(arc: Arc): StatusReport[] {
    const others = this.roster.within(arc).flatMap((each) => this.roster.reportsOf(each));
    const { id } = this.self;
    if (id < arc.from || id > arc.to) return others;
    return [...others, this.self.report()].sort((a, b) => a.id - b.id);
  }
}
