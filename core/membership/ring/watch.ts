/*
 * The heartbeat ring detects a failed speaker in less than a second, so that another node can take over its addresses.
 *
 * Heartbeats from every node to every other would cost n² datagrams in each interval. And a timeout on one node cannot tell
 * whether the sender has failed, the path between the two is lossy, or the receiver itself is isolated or short of CPU. A
 * wrong guess makes two nodes answer for one address. The speakers are therefore ordered in a ring by the hashes of their
 * names, and each sends heartbeats to only five successors, its monitoring nodes. A timeout is only a suspicion, which must
 * pass three tests:
 *
 * - A second monitoring node must report the same failure. One that still receives heartbeats vetoes the report.
 * - A node that gets no second report, or that has lost most of the nodes that it monitors, must show that its own link
 *   works. Its default gateway must answer. The gateway may have failed too, so memberlist's report of the same failure also
 *   counts.
 * - A last set of probes, direct and through other members, must go unanswered.
 *
 * For example, with heartbeats every 150 ms, node3 loses power just after its heartbeat at time 0:
 *
 *     300 ms  node4 and node5, two of its monitoring nodes, probe it. They repeat that in each interval.
 *     600 ms  Four heartbeats are missing. Both suspect node3, and send a failure report to the other monitoring nodes.
 *     601 ms  node4 has node5's report, which makes a quorum of two. It probes node3 directly and through two other members.
 *     651 ms  No acknowledgment has come. node4 declares node3 dead, and tells its backup nodes and then all members.
 *
 * If only the path from node3 to node4 had failed, node5 would have answered node4's report at 600 ms with a veto. If
 * node4's own switch port had failed, its gateway would not have answered, and it would have declared nobody dead.
 *
 * "Dead" here means only that the speaker is unreachable. Its node and its Pods may still work.
 * core/cluster/node_verdicts.ts explains how the cluster decides that a node is dead.
 */
import { assert } from "#core/bytes/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Probes } from "./heartbeat.ts";
import type { Member, Roster, Self } from "./members.ts";
import { type Timing, watchersPerNode } from "./timing.ts";
import type { MessageOf, Post } from "./wire.ts";

/** How many successors are considered, in order to find other zones. It also limits how many members one node monitors. */
const reach = 3 * watchersPerNode;

/** A position in the ring: a member, or undefined for this node itself. */
type Place = Member | undefined;

/**
 * Returns the monitoring nodes of a member, or of this node if `place` is undefined. They are five of the next fifteen
 * members in the ring, spread over as many zones as possible, or all others in a ring of up to six. In the result, undefined
 * stands for this node. `isIn` decides who counts as alive.
 */
export function watchersOf(
  roster: Roster,
  place: Place,
  ownZone: string | undefined,
  isIn: (member: Member) => boolean = (member) => roster.isInRing(member),
): Place[] {
  const next: Place[] = [];
  for (const each of roster.walk("after", place?.id ?? roster.ownId)) {
    if (each && !isIn(each)) continue;
    next.push(each);
    if (next.length === reach) break;
  }
  if (next.length <= watchersPerNode) return next;
  const zoneOf = (each: Place): string | undefined => (each ? each.zone : ownZone);
  const isOneZone = next.every((each) => zoneOf(each) === ownZone);
  const watchers = isOneZone ? next.slice(0, watchersPerNode) : spread(next, zoneOf);
  assert(watchers.length === watchersPerNode && !watchers.includes(place), "five others watch a member");
  return watchers;
}

/** Returns the members that this node monitors. */
export function targetsOf(
  roster: Roster,
  ownZone: string | undefined,
  isIn: (member: Member) => boolean = (member) => roster.isInRing(member),
): Member[] {
  const targets: Member[] = [];
  let passed = 0;
  for (const each of roster.walk("before", roster.ownId)) {
    if (!each || !isIn(each)) continue;
    if (watchersOf(roster, each, ownZone, isIn).includes(undefined)) targets.push(each);
    if (++passed === reach) break;
  }
  return targets;
}

/** Picks the nearest position in the least used zone, again and again. */
function spread(places: readonly Place[], zoneOf: (place: Place) => string | undefined): Place[] {
  const taken = new Map<string | undefined, number>();
  const left = [...places];
  return Array.from({ length: watchersPerNode }, () => {
    let best = 0;
    const uses = (index: number) => taken.get(zoneOf(left[index])) ?? 0;
    for (let index = 1; index < left.length; index++) if (uses(index) < uses(best)) best = index;
    const [chosen] = left.splice(best, 1);
    taken.set(zoneOf(chosen), (taken.get(zoneOf(chosen)) ?? 0) + 1);
    return chosen;
  });
}

/**
 * This node's local health, as in memberlist's Lifeguard extension, where 0 is healthy. The level rises when the node's
 * timers run late, and when a veto shows that it has missed heartbeats for more than two intervals. It falls by one for each
 * second without either. The higher the level, the longer this node waits before it suspects others.
 */
export class Awareness {
  #level = 0;
  #betterAt: SteadyMs = Infinity;

  get level(): number {
    return this.#level;
  }

  worse(now: SteadyMs): void {
    this.#level = Math.min(this.#level + 1, levelMax);
    this.#betterAt = now + recoveryMs;
  }

  tick(now: SteadyMs): void {
    if (now < this.#betterAt) return;
    assert(this.#level > 0, "only a node that is unhealthy gets better");
    this.#level--;
    this.#betterAt = this.#level > 0 ? now + recoveryMs : Infinity;
  }

  /** Returns the extra time before a member is suspected, which is two intervals at most. */
  patienceMs(intervalMs: number): number {
    return (this.#level * intervalMs) / 4;
  }
}

/** The same limit as memberlist's AwarenessMaxMultiplier. */
const levelMax = 8;
const recoveryMs = 1_000;

/**
 * The result of asking the default gateway, which tests this node's own link: the gateway "confirms" it, stays "silent", or
 * is "absent" because the node has none. Without a gateway, only the link's carrier counts.
 */
export type WitnessAnswer = "confirms" | "silent" | "absent";

/** Caches the gateway's last answer, and asks again when it is too old. */
export class Witness {
  #answer: WitnessAnswer | undefined;
  #answeredAt: SteadyMs = -Infinity;
  #askedAt: SteadyMs = -Infinity;

  constructor(
    private readonly post: Post,
    private readonly timing: Timing,
  ) {}

  /** The last answer, while it is fresh. */
  answer(now: SteadyMs): WitnessAnswer | undefined {
    return now - this.#answeredAt < this.timing.witnessValidMs ? this.#answer : undefined;
  }

  confirms(now: SteadyMs): boolean {
    const answer = this.answer(now);
    return answer === "confirms" || answer === "absent";
  }

  ask(now: SteadyMs, pauseMs: number = 2 * this.timing.intervalMs): void {
    const isFresh = this.confirms(now) && now - this.#answeredAt < this.timing.witnessValidMs / 2;
    if (isFresh || now - this.#askedAt < pauseMs) return;
    this.#askedAt = now;
    this.post.put({ type: "ask-witness" });
  }

  answered(answer: WitnessAnswer, now: SteadyMs): void {
    this.#answer = answer;
    this.#answeredAt = now;
  }
}

/** How often an isolated node that monitors nobody asks its gateway. No failover waits for the answer. */
const isolatedAskEveryMs = 2_000;

/** The number of members that relay the last probes. More are used if no other monitoring node agrees. */
const helpersOfMany = 2;
const helpersOfOne = 5;

/** A member that this node has declared dead, and the evidence. */
export interface Finding {
  readonly member: Member;
  /** The other monitoring nodes that have reported the same failure. */
  readonly accusers: readonly string[];
  /** True if the decision relied on the gateway's answer. */
  readonly hasWitness: boolean;
  readonly silentMs: number;
}

/**
 * Decides which of the nodes that this node monitors are dead.
 *
 *   alive ──4 intervals of silence──► suspected ──second failure report, or alone for──► probed for the last time
 *     ▲                                  │         2 intervals and the gateway answers        │         │
 *     └────── heartbeat, ack, veto ──────┴─────────── ack, direct or through another ─────────┘    50 ms, dead
 */
export class Watch {
  #targets: Member[] = [];
  /** The roster's version for which the monitored nodes were computed. -1 forces a new computation. */
  #targetsOf = -1;
  #nextAt: SteadyMs = -Infinity;
  /** False while this node's own link is down. Missing heartbeats are then not the others' fault. */
  hasCarrier = true;
  /** Neither a monitored node nor the gateway answers. This lasts until one of them does, even if no monitored node is left. */
  isCutOff = false;

  constructor(
    private readonly roster: Roster,
    private readonly self: Self,
    private readonly post: Post,
    private readonly probes: Probes,
    private readonly witness: Witness,
    private readonly awareness: Awareness,
    private readonly timing: Timing,
  ) {}

  targets(): readonly Member[] {
    return this.#targets;
  }

  /** Returns the monitored nodes that have missed more than two heartbeats. */
  silentTargets(now: SteadyMs): Member[] {
    return this.#targets.filter((target) => now - this.#silenceBegan(target) >= this.timing.doubtMs);
  }

  nextDeadline(): SteadyMs {
    return this.#targetsOf === this.roster.version ? this.#nextAt : -Infinity;
  }

  /** Makes the next tick look for failures. Call it after any message that may change a decision. */
  reconsider(): void {
    this.#nextAt = -Infinity;
  }

  /** Discounts time in which this node was not listening, because the others were not silent then. */
  shift(byMs: number, now: SteadyMs): void {
    const later = (at: SteadyMs) => Math.min(at + byMs, now);
    for (const target of this.#targets) {
      target.heardAt = later(target.heardAt);
      target.vouchedAt = later(target.vouchedAt);
      target.watch.adoptedAt = later(target.watch.adoptedAt);
      this.#clear(target);
    }
  }

  /** Probes the monitored nodes that have given no recent sign of life. */
  tick(now: SteadyMs): void {
    const { probeMs, askFromMs, askUntilMs, takeoverDelayMs } = this.timing;
    for (const target of this.#targets) {
      if (now - target.lastSignAt >= probeMs) this.probes.ask(target, now);
      if (
        now - target.lastSignAt >= askFromMs &&
        now - this.#silenceBegan(target) < askUntilMs + takeoverDelayMs
      )
        this.post.put({ type: "ask-member", node: target.node });
    }
    this.reconsider();
  }

  /** Handles another node's failure report. It is vetoed if this node still receives heartbeats, and counted otherwise. */
  accuse(by: Member, { target: id, boot }: MessageOf<"accuse">, now: SteadyMs): void {
    const target = this.roster.byId(id);
    if (target?.standing?.boot !== boot) return;
    // The member is already dead or has left, and the reporting node has missed that change.
    if (!target.isAlive) {
      this.post.send(by, { kind: "verdict", arc: undefined, standings: this.roster.reportsOf(target) });
      return;
    }
    const ageMs = now - target.heardAt;
    if (ageMs < this.timing.silenceMs) {
      // The veto goes to all monitoring nodes, because their own failure reports may not reach this node.
      for (const doubter of new Set([by, ...this.#otherWatchers(target)]))
        this.post.send(doubter, { kind: "veto", target: id, boot, ageMs });
    } else {
      target.watch.accusers ??= new Map();
      target.watch.accusers.set(by.node, now);
      this.reconsider();
    }
  }

  /** Handles another node's statement that it has received a sign of life from a suspected member. */
  veto({ target: id, boot, ageMs }: MessageOf<"veto">, now: SteadyMs): void {
    const target = this.roster.byId(id);
    if (target?.standing?.boot !== boot) return;
    target.stats.vetoes++;
    const heardAt = now - ageMs;
    // If others have received one more heartbeat, the network may have lost it. If they have received more, this node is
    // probably at fault.
    if (heardAt - target.lastSignAt > 2 * this.timing.intervalMs) this.awareness.worse(now);
    target.vouchedAt = Math.max(target.vouchedAt, heardAt);
    this.reconsider();
  }

  /** Suspects and probes the nodes that have timed out, and returns those that are now dead. The caller publishes them. */
  findFailures(now: SteadyMs): Finding[] {
    this.#adopt(now);
    // If most monitored nodes are missing, it is more likely that this node is on the isolated side.
    const isInDoubt = this.silentTargets(now).length * 2 > this.#targets.length;
    if (isInDoubt) this.witness.ask(now);
    else if (this.isCutOff) this.witness.ask(now, isolatedAskEveryMs);
    if (this.#targets.length > 0 || this.isCutOff)
      this.isCutOff =
        this.#targets.every(({ heardAt }) => now - heardAt >= this.timing.silenceMs) &&
        !(this.hasCarrier && this.witness.confirms(now));
    const found: Finding[] = [];
    this.#nextAt = Infinity;
    for (const target of this.#targets) {
      assert(target.isAlive && target.watch.isTarget, "only living members are watched");
      if (now < this.#deadline(target)) this.#clear(target);
      else if (!this.hasCarrier || (isInDoubt && !this.#isWitnessed(target, now))) {
        this.#clear(target);
        continue;
      } else if (this.#press(target, now)) found.push(this.#finding(target, isInDoubt, now));
      this.#nextAt = Math.min(this.#nextAt, this.#nextStep(target));
    }
    return found;
  }

  /** Takes the next step for a member that has timed out. Returns true when the member is dead. */
  #press(target: Member, now: SteadyMs): boolean {
    const { intervalMs, aloneMs, verifyMs } = this.timing;
    const otherWatchers = this.#otherWatchers(target);
    if (!target.watch.suspicion) {
      target.watch.suspicion = { since: now, nextAccusationAt: now, verdictAt: Infinity };
      target.stats.accusations++;
      // The members before it in the ring may have lost all their monitoring nodes too.
      this.#targetsOf = -1;
    }
    const { suspicion } = target.watch;
    if (suspicion.nextAccusationAt <= now) {
      suspicion.nextAccusationAt = now + intervalMs;
      const { boot = 0 } = target.standing ?? {};
      const silentMs = now - this.#silenceBegan(target);
      for (const watcher of otherWatchers)
        this.post.send(watcher, { kind: "accuse", target: target.id, boot, silentMs });
    }
    if (suspicion.verdictAt !== Infinity) return suspicion.verdictAt <= now;
    const quorum = Math.min(2, otherWatchers.length + 1);
    const isQuorate = this.#accusers(target, now).length + 1 >= quorum;
    if (!isQuorate && now >= suspicion.since + intervalMs) this.witness.ask(now);
    if (isQuorate || (now >= suspicion.since + aloneMs && this.#isWitnessed(target, now))) {
      suspicion.verdictAt = now + verifyMs;
      this.probes.verify(target, isQuorate ? helpersOfMany : helpersOfOne, now);
    }
    return false;
  }

  #isWitnessed(target: Member, now: SteadyMs): boolean {
    return target.isGoneForMemberlist || this.witness.confirms(now);
  }

  #clear(target: Member): void {
    if (!target.watch.suspicion) return;
    target.watch.suspicion = undefined;
    // This node no longer has to monitor the members before it.
    this.#targetsOf = -1;
  }

  #nextStep(target: Member): SteadyMs {
    const { suspicion } = target.watch;
    if (!suspicion) return this.#deadline(target);
    if (suspicion.verdictAt !== Infinity) return suspicion.verdictAt;
    // The end of `aloneMs` coincides with one of these.
    return suspicion.nextAccusationAt;
  }

  #finding(member: Member, isInDoubt: boolean, now: SteadyMs): Finding {
    const accusers = this.#accusers(member, now);
    const hasWitness = (isInDoubt || accusers.length === 0) && this.witness.answer(now) === "confirms";
    return { member, accusers, hasWitness, silentMs: now - this.#silenceBegan(member) };
  }

  /**
   * Recomputes the monitored nodes, including those whose monitoring nodes are dead or suspected. A new one without a recent
   * heartbeat is probed at once.
   */
  #adopt(now: SteadyMs): void {
    if (this.#targetsOf === this.roster.version) return;
    this.#targetsOf = this.roster.version;
    const { zone } = this.self;
    const own = targetsOf(this.roster, zone);
    const suspects = this.#targets.filter((each) => each.watch.suspicion && this.roster.isListed(each));
    const beyond =
      suspects.length === 0
        ? []
        : targetsOf(this.roster, zone, (each) => this.roster.isInRing(each) && !each.watch.suspicion);
    const next = [...new Set([...own, ...suspects, ...beyond])].filter((each) => each.isAlive);
    for (const former of this.#targets) {
      if (next.includes(former)) continue;
      former.watch.isTarget = false;
      former.watch.suspicion = undefined;
    }
    for (const target of next) {
      if (target.watch.isTarget) continue;
      target.watch.isTarget = true;
      if (now - target.heardAt < this.timing.probeMs) continue;
      this.probes.ask(target, now);
      if (now - target.lastSignAt >= this.timing.probeMs) target.watch.adoptedAt = now;
    }
    this.#targets = next;
  }

  #otherWatchers(target: Member): Member[] {
    return watchersOf(this.roster, target, this.self.zone).filter((each) => each !== undefined);
  }

  /** Returns the nodes that have reported the failure within `silenceMs`, and after the member's last sign of life. */
  #accusers(target: Member, now: SteadyMs): string[] {
    const since = Math.max(target.lastSignAt, now - this.timing.silenceMs);
    return [...(target.watch.accusers ?? [])].filter(([, at]) => at >= since).map(([node]) => node);
  }

  #silenceBegan(target: Member): SteadyMs {
    return Math.max(target.lastSignAt, target.watch.adoptedAt);
  }

  #deadline(target: Member): SteadyMs {
    const { intervalMs, silenceMs, adoptionMs, takeoverDelayMs } = this.timing;
    const isHeard = target.lastSignAt >= target.watch.adoptedAt;
    const waitMs = (isHeard ? silenceMs : adoptionMs) + takeoverDelayMs;
    return this.#silenceBegan(target) + waitMs + this.awareness.patienceMs(intervalMs);
  }
}
