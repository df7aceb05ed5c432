/*
 * Applies changes to the status (alive, dead or left) of the heartbeat ring's members, whether this node has detected them
 * (failure_detector.ts) or another member reports them. As in SWIM, a member refutes a false report of its death by raising
 * its incarnation number.
 */
import { assert } from "#core/bytes/mod.ts";
import { dampedCountKeptMs, dampedFromFlaps, flapWindowMs, type SteadyMs } from "#core/time/mod.ts";
import type { Dissemination } from "./dissemination.ts";
import type { DetectedFailure } from "./failure_detector.ts";
import { factsMessage, type Member, type Roster, type Self, supersedes } from "./members.ts";
import { monitoringNodesOf } from "./monitoring.ts";
import type { Verdict } from "./state.ts";
import type { Timing } from "./timing.ts";
import type { MemberStatus, Outbox, StatusReport } from "./wire.ts";

/** How often others have declared this node dead within {@link flapWindowMs}, as its monitoring nodes report it. */
export class FlapCount {
  #at: readonly SteadyMs[] = [];

  constructor(private readonly outbox: Outbox) {}

  get count(): number {
    return this.#at.length;
  }

  /**
   * Takes the count of one monitoring node. All of them count the same failures, so the highest count is used, and not the
   * sum.
   */
  reported(count: number, isNewLoss: boolean, now: SteadyMs): void {
    const recent = this.#recent(now);
    const added = Math.max(count - recent.length, isNewLoss ? 1 : 0);
    if (added === 0) return;
    // Old losses are dropped in a step of their own, because the driver recognizes a new loss by a rising count.
    this.#set(recent);
    this.#set([...recent, ...Array.from({ length: added }, () => now)]);
  }

  tick(now: SteadyMs): void {
    const lastAt = this.#at.at(-1);
    if (lastAt === undefined) return;
    if (this.count < dampedFromFlaps || now - lastAt >= dampedCountKeptMs) this.#set(this.#recent(now));
  }

  #recent(now: SteadyMs): SteadyMs[] {
    return this.#at.filter((at) => now - at < flapWindowMs);
  }

  #set(at: readonly SteadyMs[]): void {
    if (at.length !== this.count) this.outbox.put({ type: "flaps", count: at.length });
    this.#at = at;
  }
}

const lossesMax = 32;
const verdictsMax = 32;
/** Incarnations and versions start at epoch ms. Near the end of their 48 bits a refutation would wrap to 0. */
const plausibleMax = 2 ** 47;

/** How a status reached this node. */
type Channel =
  /** Another member has spread it as a change, such as a death or a return. */
  | "change"
  /**
   * It came up in a comparison of all that another member knows. That member may have been isolated, and be wrong about the
   * members that it lost.
   */
  | "comparison";

/**
 * Receives reports about members, decides which to accept, and publishes the changes. A false death heals here: the member
 * receives the report about itself, raises its incarnation, and spreads its new status.
 */
export class StatusUpdates {
  /** The members that another member has reported as dead, and that still have time to refute it. */
  readonly #unconfirmedDeaths = new Set<Member>();
  /** The last deaths, newest first. */
  verdicts: readonly Verdict[] = [];

  constructor(
    private readonly roster: Roster,
    private readonly self: Self,
    private readonly outbox: Outbox,
    private readonly dissemination: Dissemination,
    private readonly timing: Timing,
  ) {}

  nextDeadline(): SteadyMs {
    let next = Infinity;
    if (this.#unconfirmedDeaths.size > 0)
      for (const { unconfirmedDeath } of this.#unconfirmedDeaths)
        next = Math.min(next, unconfirmedDeath?.until ?? -Infinity);
    return next;
  }

  /** Accepts reported deaths that were not refuted in time. */
  tick(now: SteadyMs): void {
    for (const member of this.#unconfirmedDeaths) {
      const { unconfirmedDeath } = member;
      if (unconfirmedDeath && unconfirmedDeath.until > now) continue;
      this.#unconfirmedDeaths.delete(member);
      member.unconfirmedDeath = undefined;
      const isListed = this.roster.isListed(member);
      if (!unconfirmedDeath || !isListed || member.heardAt > unconfirmedDeath.until - this.timing.silenceMs)
        continue;
      this.set(member, unconfirmedDeath.status, now, unconfirmedDeath.silentMs);
      this.dissemination.spreadAt(member.id, now + this.timing.intervalMs);
    }
  }

  /**
   * Stores a status without further checks, and tells the driver of a change. A death that this node declares while it is
   * isolated does not count for flap damping, because the member has probably not failed.
   */
  set(member: Member, status: MemberStatus, now: SteadyMs, silentMs = 0, isIsolated = false): void {
    const { state: before, boot } = member.status ?? {};
    this.roster.setStatus(member, status);
    const { state, isAnswering } = status;
    // The member that reports a return or a restart received something from it lately.
    if (state === "alive" && (before !== state || boot !== status.boot)) member.vouchedAt = now;
    if (before === state) return;
    if (state === "dead") member.isLossCounted = before === "alive" && !isAnswering && !isIsolated;
    if (state === "dead" && member.isLossCounted)
      member.lostAt = [...member.lostAt.slice(1 - lossesMax), now];
    // A member takes each welcome for a new failure, unless it has restarted and needs its earlier count.
    if (before === "dead" && state === "alive" && (member.isLossCounted || boot !== status.boot))
      this.#welcome(member, now);
    const { node, facts } = member;
    this.outbox.put({
      type: "member",
      node,
      state,
      lastHeardAt: now - silentMs,
      ...(isAnswering && { isAnswering }),
    });
    // The user of the ring may have dropped the facts with the lost member, and the member does not send them again.
    if (state === "alive" && facts?.boot === status.boot)
      this.outbox.put({ type: "facts", node, facts: facts.bytes, stableAt: facts.stableAt });
  }

  /** Handles a report about a member. Returns true if it was new and was accepted. */
  learn(report: StatusReport, from: Member, channel: Channel, now: SteadyMs): boolean {
    if (Math.max(report.incarnation, report.factsVersion) > plausibleMax) return false;
    if (report.id === this.self.id) {
      this.#learnAboutSelf(report, from, now);
      return false;
    }
    const member = this.roster.byId(report.id);
    if (!member || !supersedes(report, member.status)) return false;
    const { boot, incarnation, state, silentMs } = report;
    // A new run is trusted because of its heartbeats, or because members that received those report it; never because
    // of its own report.
    if (member === from && boot !== member.status?.boot) return false;
    // The reporting member may have missed the answer.
    const isAnswering = state === "dead" && (report.isAnswering || member.isAnswering(now));
    const status: MemberStatus = { boot, incarnation, state, ...(isAnswering && { isAnswering }) };
    const isDeathOfLiving = state === "dead" && member.isAlive && member.status?.boot === boot;
    const isHeard = now - member.heardAt < 2 * this.timing.intervalMs;
    if (isDeathOfLiving && (isHeard || channel === "comparison")) {
      if (!member.unconfirmedDeath) this.#ask(member, status, silentMs, now);
      return false;
    }
    if (isDeathOfLiving)
      this.#note({ at: now, node: member.node, by: from.node, accusers: [], hasWitness: false, silentMs });
    this.set(member, status, now, silentMs);
    return true;
  }

  /**
   * Publishes the deaths that this node has detected: to the dead node's backup nodes first, then locally, then to all
   * members. An isolated node tells nobody, because it may merely be unable to receive. If it is right, the other members learn
   * of the deaths when they compare their states with it.
   */
  publish(failures: readonly DetectedFailure[], isIsolated: boolean, now: SteadyMs): void {
    if (failures.length === 0) return;
    const fallen = new Set(failures.map(({ member }) => member));
    const reports = failures.flatMap(({ member, silentMs }) => {
      const statuses = this.roster.reportsOf(member, silentMs).map((each) => deathOf(member, each, now));
      for (const backup of member.backups.map((id) => this.roster.byId(id)))
        if (backup?.isAlive && !fallen.has(backup) && !isIsolated)
          this.outbox.send(backup, { kind: "verdict", arc: undefined, statuses });
      return statuses;
    });
    for (const { member, accusers, hasWitness, silentMs } of failures) {
      const { status, node, monitoring } = member;
      assert(
        monitoring.suspicion && monitoring.suspicion.verdictAt <= now,
        "a verdict follows an accusation and the last probes",
      );
      if (status) this.set(member, deathOf(member, status, now), now, silentMs, isIsolated);
      this.#note({ at: now, node, by: this.self.node, accusers, hasWitness, silentMs: Math.round(silentMs) });
    }
    if (!isIsolated) this.dissemination.spread(reports);
  }

  #note(verdict: Verdict): void {
    this.verdicts = [verdict, ...this.verdicts].slice(0, verdictsMax);
  }

  /** Sends a member its own status, so that it can refute a false death. */
  remind(member: Member, now: SteadyMs): void {
    if (!member.status || now - member.remindedAt < this.timing.intervalMs / 4) return;
    member.remindedAt = now;
    this.outbox.send(
      member,
      { kind: "verdict", arc: undefined, statuses: this.roster.reportsOf(member) },
      member.freshBoot,
    );
  }

  /** Returns how often the member was declared dead within {@link flapWindowMs}. */
  flaps(member: Member, now: SteadyMs): number {
    return member.lostAt.filter((at) => now - at < flapWindowMs).length;
  }

  /** Gives a member that was reported dead as much time to refute that as it has for a heartbeat, because it may be short of CPU time. */
  #ask(member: Member, status: MemberStatus, silentMs: number, now: SteadyMs): void {
    member.unconfirmedDeath = { status, silentMs, until: now + this.timing.silenceMs };
    this.#unconfirmedDeaths.add(member);
    const { id } = member;
    const report = { id, ...status, factsVersion: member.facts?.version ?? 0, silentMs };
    this.outbox.send(member, { kind: "verdict", arc: undefined, statuses: [report] });
  }

  #learnAboutSelf(report: StatusReport, from: Member, now: SteadyMs): void {
    const self = this.self;
    if (report.factsVersion > self.factsVersion && self.facts) {
      self.raiseFactsAbove(report.factsVersion);
      this.spreadOwnFacts(now);
    }
    if (report.boot !== self.boot) {
      if (report.incarnation >= self.incarnation) self.raiseAbove(report.incarnation);
      return;
    }
    self.isIntroduced = true;
    if (self.state === "left") return;
    if (supersedes(report, { ...self.report(), state: "alive" })) {
      self.raiseAbove(report.incarnation);
      this.dissemination.spread([self.report()]);
      if (from.isAlive) return;
    } else if (report.incarnation === self.incarnation) return;
    this.outbox.send(from, { kind: "verdict", arc: undefined, statuses: [self.report()] });
  }

  spreadOwnFacts(now: SteadyMs): void {
    const { id, publishedFacts: facts } = this.self;
    if (facts) this.dissemination.fanOut((arc) => ({ ...factsMessage(id, facts, now), arc }));
  }

  /** Tells a member that is back how often it was declared dead. Only its monitoring nodes do so. */
  #welcome(member: Member, now: SteadyMs): void {
    if (!monitoringNodesOf(this.roster, member, this.self.zone).includes(undefined)) return;
    this.outbox.send(member, { kind: "welcome", flaps: this.flaps(member, now) });
  }
}

function deathOf<Of extends MemberStatus>(member: Member, status: Of, now: SteadyMs): Of {
  return { ...status, state: "dead", ...(member.isAnswering(now) && { isAnswering: true }) };
}
