/*
 * The heartbeat ring detects a failed speaker in less than a second, so that another node can take over its addresses.
 *
 * Heartbeats from every node to every other would cost n² datagrams in each interval. And a timeout on one node cannot tell
 * whether the sender has failed, the path between the two is lossy, or the receiver itself is isolated or short of CPU. A
 * wrong guess makes two nodes answer for one address. The speakers are therefore ordered in a ring by the hashes of their
 * names, and each sends heartbeats to only five successors, its monitoring nodes (monitoring.ts). A timeout is only a
 * suspicion, which must pass three tests:
 *
 * - A second monitoring node must report the same failure. One that still receives heartbeats vetoes the report.
 * - A node that gets no second report, or that has lost most of the nodes that it monitors, must show that its own link
 *   works. Its default gateway must answer. The gateway may have failed too, so memberlist's report of the same failure also
 *   counts (own_link.ts).
 * - A last set of probes, direct and through other members, must go unanswered.
 *
 * A member that has lately lost most of its datagrams gets more time (loss.ts). All get more if this node is late (awareness.ts).
 *
 * For example, with heartbeats every 150 ms, node3 loses power just after its heartbeat at time 0:
 *
 *     300 ms  node4 and node5, two of its monitoring nodes, probe it, directly and through its other monitoring nodes.
 *     600 ms  Four heartbeats are missing. Both suspect node3, and send a failure report to the other monitoring nodes.
 *     601 ms  node4 has node5's report, which makes a quorum of two. It probes node3 directly and through two other members.
 *     651 ms  No acknowledgment has come. node4 declares node3 dead, and tells its backup nodes and then all members.
 *
 * If only the path from node3 to node4 had failed, node5 would have relayed node3's answer at 300 ms, or else have vetoed
 * node4's report at 600 ms. If node4's own switch port had failed, its gateway would not have answered, and it would have
 * declared nobody dead.
 *
 * "Dead" here means only that the speaker is unreachable. Its node and its Pods may still work.
 * core/cluster/node_verdicts.ts explains how the cluster decides that a node is dead.
 */
import { assert } from "#core/bytes/mod.ts";
import { heavyLossDelayMs, type SteadyMs } from "#core/time/mod.ts";
import type { Awareness } from "./awareness.ts";
import type { Probes } from "./heartbeat.ts";
import type { Member, Roster, Self } from "./members.ts";
import { monitoredNodesOf, monitoringNodesOf } from "./monitoring.ts";
import type { OwnLink } from "./own_link.ts";
import type { Timing } from "./timing.ts";
import type { MessageOf, Outbox } from "./wire.ts";

/** The number of members that relay the last probes. More are used if no other monitoring node agrees. */
const helpersOfMany = 2;
const helpersOfOne = 5;

/** A member that this node has declared dead, and the evidence. */
export interface DetectedFailure {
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
export class FailureDetector {
  #monitored: Member[] = [];
  /** The roster's version for which the monitored nodes were computed. -1 forces a new computation. */
  #rosterVersion = -1;
  #nextAt: SteadyMs = -Infinity;

  constructor(
    private readonly roster: Roster,
    private readonly self: Self,
    private readonly outbox: Outbox,
    private readonly probes: Probes,
    private readonly ownLink: OwnLink,
    private readonly awareness: Awareness,
    private readonly timing: Timing,
  ) {}

  monitoredNodes(): readonly Member[] {
    return this.#monitored;
  }

  /** Returns the monitored nodes that have missed more than two heartbeats. */
  overdueNodes(now: SteadyMs): Member[] {
    return this.#monitored.filter((member) => now - member.silentSince >= this.timing.doubtMs);
  }

  nextDeadline(): SteadyMs {
    return this.#rosterVersion === this.roster.version ? this.#nextAt : -Infinity;
  }

  /** Makes the next tick look for failures. Call it after any message that may change a decision. */
  reconsider(): void {
    this.#nextAt = -Infinity;
  }

  /** Discounts time in which this node was not listening, because the others were not silent then. */
  shift(byMs: number, now: SteadyMs): void {
    const later = (at: SteadyMs) => Math.min(at + byMs, now);
    for (const member of this.#monitored) {
      member.heardAt = later(member.heardAt);
      member.vouchedAt = later(member.vouchedAt);
      member.answersUntil = Math.min(member.answersUntil + byMs, now + this.timing.answerValidMs);
      member.monitoring.adoptedAt = later(member.monitoring.adoptedAt);
      this.#clear(member);
    }
  }

  /**
   * Probes the monitored nodes that have given no recent sign of life, and pings them on memberlist's port. The pings have no
   * time limit, because a late thread or a silent gateway can put the decision off for any time. Until a node times out, it is
   * also probed through its other monitoring nodes, which on full nodes need longer to relay an answer than the last probes allow.
   */
  tick(now: SteadyMs): void {
    const { probeMs, silenceMs } = this.timing;
    for (const member of this.#monitored) {
      const silentMs = now - member.lastSignAt;
      if (silentMs < probeMs) continue;
      this.probes.ask(member, now);
      this.outbox.send(member, { kind: "second-port", isReply: false });
      if (silentMs < silenceMs + member.loss.delayMs)
        for (const monitor of this.#otherMonitors(member)) this.probes.askThrough(monitor, member, now);
    }
    this.reconsider();
  }

  /** Handles another node's failure report. It is vetoed if this node still receives heartbeats, and counted otherwise. */
  failureReported(by: Member, { target: id, boot }: MessageOf<"failure-report">, now: SteadyMs): void {
    const member = this.roster.byId(id);
    if (member?.status?.boot !== boot) return;
    // The member is already dead or has left, and the reporting node has missed that change.
    if (!member.isAlive) {
      this.outbox.send(by, { kind: "verdict", arc: undefined, statuses: this.roster.reportsOf(member) });
      return;
    }
    const ageMs = now - member.heardAt;
    if (ageMs < this.timing.silenceMs) {
      // The veto goes to all monitoring nodes, because their own failure reports may not reach this node.
      for (const monitor of new Set([by, ...this.#otherMonitors(member)]))
        this.outbox.send(monitor, { kind: "veto", target: id, boot, ageMs });
    } else {
      member.monitoring.failureReports ??= new Map();
      member.monitoring.failureReports.set(by.node, now);
      this.reconsider();
    }
  }

  /** Handles another node's statement that it has received a sign of life from a suspected member. */
  veto({ target: id, boot, ageMs }: MessageOf<"veto">, now: SteadyMs): void {
    const member = this.roster.byId(id);
    if (member?.status?.boot !== boot) return;
    member.stats.vetoes++;
    const heardAt = now - ageMs;
    // If others have received one more heartbeat, the network may have lost it. If they have received more, this node is
    // probably at fault.
    if (heardAt - member.lastSignAt > 2 * this.timing.intervalMs) this.awareness.worse(now);
    member.vouchedAt = Math.max(member.vouchedAt, heardAt);
    this.reconsider();
  }

  /** Suspects and probes the nodes that have timed out, and returns those that are now dead. The caller publishes them. */
  findFailures(now: SteadyMs): DetectedFailure[] {
    const { ownLink } = this;
    this.#adopt(now);
    // If most monitored nodes are missing, it is more likely that this node is on the isolated side.
    const isInDoubt = this.overdueNodes(now).length * 2 > this.#monitored.length;
    ownLink.judgeIsolation(this.#monitored, isInDoubt, now);
    const found: DetectedFailure[] = [];
    this.#nextAt = Infinity;
    for (const member of this.#monitored) {
      assert(member.isAlive && member.monitoring.isMonitored, "only living members are watched");
      if (now < this.#deadline(member)) this.#clear(member);
      else if (!ownLink.hasCarrier || (isInDoubt && !ownLink.isConfirmed(member, this.#monitored, now))) {
        this.#clear(member);
        continue;
      } else if (this.#escalate(member, now)) found.push(this.#failureOf(member, isInDoubt, now));
      this.#nextAt = Math.min(this.#nextAt, this.#nextStep(member));
    }
    return found;
  }

  /** Takes the next step for a member that has timed out. Returns true when the member is dead. */
  #escalate(member: Member, now: SteadyMs): boolean {
    const { intervalMs, aloneMs, verifyMs, takeoverDelayMs } = this.timing;
    const otherMonitors = this.#otherMonitors(member);
    if (!member.monitoring.suspicion) {
      member.monitoring.suspicion = { since: now, nextReportAt: now, verdictAt: Infinity };
      member.stats.accusations++;
      // The members before it in the ring may have lost all their monitoring nodes too.
      this.#rosterVersion = -1;
    }
    const { suspicion } = member.monitoring;
    if (suspicion.nextReportAt <= now) {
      suspicion.nextReportAt = now + intervalMs;
      const { boot = 0 } = member.status ?? {};
      const silentMs = now - member.silentSince;
      for (const monitor of otherMonitors)
        this.outbox.send(monitor, { kind: "failure-report", target: member.id, boot, silentMs });
    }
    if (suspicion.verdictAt !== Infinity) return suspicion.verdictAt <= now;
    const otherReports = this.#reportingNodes(member, now).length;
    // A flooded link passes datagrams in streaks, after which the loss of each member looks light. The failover delay counts towards that wait.
    const lossDelayEndsAt = suspicion.since + heavyLossDelayMs - takeoverDelayMs;
    if (this.ownLink.isLossy && otherReports === 0 && now < lossDelayEndsAt) return false;
    const isQuorate = otherReports + 1 >= Math.min(2, otherMonitors.length + 1);
    if (!isQuorate && now >= suspicion.since + intervalMs) this.ownLink.askGateway(now);
    const hasWaitedAlone = now >= suspicion.since + aloneMs;
    if (isQuorate || (hasWaitedAlone && this.ownLink.isConfirmed(member, this.#monitored, now))) {
      suspicion.verdictAt = now + verifyMs;
      this.probes.verify(member, isQuorate ? helpersOfMany : helpersOfOne, now);
    }
    return false;
  }

  #clear(member: Member): void {
    if (!member.monitoring.suspicion) return;
    member.monitoring.suspicion = undefined;
    // This node no longer has to monitor the members before it.
    this.#rosterVersion = -1;
  }

  #nextStep(member: Member): SteadyMs {
    const { suspicion } = member.monitoring;
    if (!suspicion) return this.#deadline(member);
    if (suspicion.verdictAt !== Infinity) return suspicion.verdictAt;
    // The end of `aloneMs` coincides with one of these.
    return suspicion.nextReportAt;
  }

  #failureOf(member: Member, isInDoubt: boolean, now: SteadyMs): DetectedFailure {
    const accusers = this.#reportingNodes(member, now);
    const hasWitness = (isInDoubt || accusers.length === 0) && this.ownLink.gatewayAnswer(now) === "confirms";
    return { member, accusers, hasWitness, silentMs: now - member.silentSince };
  }

  /**
   * Recomputes the monitored nodes, including those whose monitoring nodes are dead or suspected. A new one without a recent
   * heartbeat is probed at once.
   */
  #adopt(now: SteadyMs): void {
    if (this.#rosterVersion === this.roster.version) return;
    this.#rosterVersion = this.roster.version;
    const { zone } = this.self;
    const own = monitoredNodesOf(this.roster, zone);
    const suspects = this.#monitored.filter(
      (each) => each.monitoring.suspicion && this.roster.isListed(each),
    );
    const isUnsuspected = (each: Member): boolean => this.roster.isInRing(each) && !each.monitoring.suspicion;
    const beyond = suspects.length === 0 ? [] : monitoredNodesOf(this.roster, zone, isUnsuspected);
    const next = [...new Set([...own, ...suspects, ...beyond])].filter((each) => each.isAlive);
    for (const former of this.#monitored) {
      if (next.includes(former)) continue;
      former.monitoring.isMonitored = false;
      former.monitoring.suspicion = undefined;
    }
    for (const member of next) {
      if (member.monitoring.isMonitored) continue;
      member.monitoring.isMonitored = true;
      if (now - member.heardAt < this.timing.probeMs) continue;
      this.probes.ask(member, now);
      if (now - member.lastSignAt >= this.timing.probeMs) member.monitoring.adoptedAt = now;
    }
    this.#monitored = next;
  }

  #otherMonitors(member: Member): Member[] {
    return monitoringNodesOf(this.roster, member, this.self.zone).filter((each) => each !== undefined);
  }

  /** Returns the nodes that have reported the failure within `silenceMs`, and after the member's last sign of life. */
  #reportingNodes(member: Member, now: SteadyMs): string[] {
    const since = Math.max(member.lastSignAt, now - this.timing.silenceMs);
    return [...(member.monitoring.failureReports ?? [])]
      .filter(([, at]) => at >= since)
      .map(([node]) => node);
  }

  #deadline(member: Member): SteadyMs {
    const { intervalMs, silenceMs, adoptionMs, takeoverDelayMs } = this.timing;
    const isHeard = member.lastSignAt >= member.monitoring.adoptedAt;
    const waitMs = (isHeard ? silenceMs : adoptionMs) + Math.max(takeoverDelayMs, member.loss.delayMs);
    const timeoutAt = member.silentSince + waitMs + this.awareness.extraTimeoutMs(intervalMs);
    return Math.max(timeoutAt, this.ownLink.graceEndsAt);
  }
}
