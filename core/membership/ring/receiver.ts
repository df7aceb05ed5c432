import type { SteadyMs } from "#core/time/mod.ts";
import { backupsMax } from "./heartbeat.ts";
import { type Member, supersedes } from "./members.ts";
import { monitoringNodesOf } from "./monitoring.ts";
import type { RingContext } from "./ring.ts";
import { recoverFromRollback, reportRejection } from "./rollback.ts";
import type { FlapCount } from "./status_updates.ts";
import { assess, type Trust } from "./trust.ts";
import type { Boot, Datagram, MessageOf, RingMessage } from "./wire.ts";

/** The kinds of message that get a greeting in reply if their sender does not know this node's present run. */
const greeted: ReadonlySet<RingMessage["kind"]> = new Set(["beat", "probe", "data"]);
/** Two ages of the same facts differ by the delays of their datagrams. */
const sameAgeMs = 500;

/**
 * Handles the datagrams that the heartbeat ring (failure_detector.ts) receives, with one handler for each kind of message. A
 * run is the lifetime of one speaker process, and trust.ts decides which runs are trusted.
 */
export class Receiver {
  #welcomedIncarnation: number | undefined;
  /** The number of datagrams received. */
  count = 0;

  constructor(
    private readonly context: RingContext,
    private readonly flapCount: FlapCount,
  ) {}

  take(datagram: Datagram, now: SteadyMs): void {
    this.count++;
    const { roster, self, outbox, statuses, detector, ownLink } = this.context;
    const from = roster.get(datagram.node);
    if (!from) return;
    const { message, boot } = datagram;
    // A rejection is no sign of life. It skips the replay check, because its sender may have been rolled back as well.
    if (message.kind === "rejected") {
      if (datagram.receiverBoot === self.boot) recoverFromRollback(this.context, from, message, now);
      return;
    }
    const trust = assess(from, datagram, self.boot, now);
    // An isolated node repeats no announcement, so the isolation must end before an offer in this datagram is answered.
    if (trust === "known" && ownLink.isIsolated) detector.reconsider();
    if (trust === "nothing") reportRejection(this.context, from, datagram, now);
    else if (trust === "misdirected") this.#greet(from, datagram, now);
    else if (message.kind === "data") {
      const { topic, payload } = message;
      if (trust === "known") outbox.put({ type: "data", node: from.node, topic, payload });
    } else if (message.kind === "second-port") {
      if (trust === "known") this.#heardOnSecondPort(from, message, now);
    } else if (self.state !== "left") {
      if (trust === "known" && from.status?.state === "dead") statuses.remind(from, now);
      if (message.kind === "beat") this.#takeBeat(from, message, boot, trust, now);
      // A goodbye counts only from the trusted run.
      else if (message.kind !== "leave" || trust === "known")
        this.#handlers[message.kind]?.(from, message as never, now);
      if (from.monitoring.suspicion) detector.reconsider();
    }
  }

  /**
   * The sender does not know this run, or the datagram is a replay. The greeting is a probe that names our run, which only a
   * live sender can make use of.
   */
  #greet(from: Member, { boot, message }: Datagram, now: SteadyMs): void {
    const { self, timing, outbox, roster } = this.context;
    if (!greeted.has(message.kind) || self.state === "left") return;
    if (now - from.remindedAt < timing.intervalMs / 4) return;
    from.remindedAt = now;
    outbox.send(from, { kind: "probe", token: 0, digest: roster.digest }, boot);
  }

  /** A ping counts like a reply, so that nodes that miss each other's heartbeats need not wait for a round trip. */
  #heardOnSecondPort(from: Member, { isReply }: MessageOf<"second-port">, now: SteadyMs): void {
    const { self, timing, outbox } = this.context;
    from.answersUntil = now + timing.answerValidMs;
    if (!isReply && self.state !== "left") outbox.send(from, { kind: "second-port", isReply: true });
  }

  #takeBeat(from: Member, beat: MessageOf<"beat">, boot: Boot, trust: Trust, now: SteadyMs): void {
    const { statuses } = this.context;
    from.stats.awareness = beat.awareness;
    from.stats.lateMs = beat.lateMs;
    const { incarnation } = beat;
    const isHigher = incarnation > (from.status?.incarnation ?? -1);
    if (trust !== "unproven" && isHigher) statuses.set(from, { boot, incarnation, state: "alive" }, now);
    if (trust === "proven" && isHigher) this.#spreadInTurn(from, now);
    // The member's clock went back, so it has to raise its incarnation above that of its last run.
    if (trust === "proven" && !isHigher) statuses.remind(from, now);
    this.#compare(from, beat.digest, now);
  }

  /** All monitoring nodes notice the same change. The first one in the ring spreads it, and the next one only if that fails. */
  #spreadInTurn(member: Member, now: SteadyMs): void {
    const { roster, self, dissemination, timing } = this.context;
    const monitors = monitoringNodesOf(roster, member, self.zone);
    const place = monitors.indexOf(undefined);
    const turn = place === -1 ? monitors.length : place;
    dissemination.spreadAt(member.id, now + (turn * timing.intervalMs) / 5);
  }

  #compare(from: Member, digest: number, now: SteadyMs): void {
    const { sync, roster } = this.context;
    sync.compare(from, digest, roster.areUnknownPresumed, now);
  }

  readonly #handlers: {
    readonly [Kind in RingMessage["kind"]]?: (from: Member, message: MessageOf<Kind>, now: SteadyMs) => void;
  } = {
    leave: (from, { incarnation, arc }, now) => {
      const { statuses, dissemination, roster } = this.context;
      const { status } = from;
      if (!status) return;
      const left = { boot: status.boot, incarnation: Math.max(incarnation, status.incarnation) };
      statuses.set(from, { ...left, state: "left" }, now);
      if (arc) dissemination.relay(arc, roster.reportsOf(from), from, now);
    },
    "failure-report": (from, message, now) => this.context.detector.failureReported(from, message, now),
    veto: (_, message, now) => this.context.detector.veto(message, now),
    probe: (from, message, now) => {
      // Token 0 is a greeting.
      if (message.token !== 0) this.context.probes.answer(from, message);
      this.#compare(from, message.digest, now);
    },
    "probe-for": (from, message, now) => this.context.probes.askFor(from, message, now),
    ack: (from, message, now) => {
      const { probes, detector } = this.context;
      const vouchedFor = probes.answered(from, message, now);
      if (vouchedFor) {
        vouchedFor.vouchedAt = now;
        detector.reconsider();
      }
      this.#compare(from, message.digest, now);
    },
    verdict: (from, { arc, statuses: reports }, now) => {
      const { statuses, dissemination, roster } = this.context;
      for (const each of reports) {
        statuses.learn(each, from, "change", now);
        const held = roster.byId(each.id)?.status;
        if (held && !supersedes(held, each)) dissemination.cancelSpread(each.id);
      }
      if (arc) dissemination.relay(arc, reports, from, now);
    },
    facts: (from, message, now) => {
      const { roster, sync, dissemination, outbox } = this.context;
      const member = roster.byId(message.member);
      sync.gotFacts(message.member, message.version);
      const { boot, version, facts: bytes, stableMs } = message;
      const stableAt = stableMs === undefined ? undefined : now - stableMs;
      if (
        member &&
        (version > (member.facts?.version ?? 0) || (member === from && correctsAge(from, version, stableAt)))
      ) {
        member.facts = { boot, version, bytes, stableAt };
        roster.rehash(member.id, member.status, version);
        outbox.put({ type: "facts", node: member.node, facts: bytes, stableAt });
      }
      if (message.arc) dissemination.relayFacts(message.arc, message, from);
      sync.pump(now);
    },
    backups: (from, { backups }) => {
      from.backups = backups.slice(0, backupsMax);
    },
    digest: (from, message) => this.context.sync.answerDigest(from, message),
    statuses: (from, message, now) => {
      const { statuses, sync, dissemination, timing, random } = this.context;
      for (const each of message.statuses) {
        sync.want(each, from);
        if (statuses.learn(each, from, "comparison", now))
          dissemination.spreadAt(each.id, now + (1 + random()) * timing.intervalMs);
      }
      if (!message.isReply) sync.answerStatuses(from, message);
      sync.pump(now);
    },
    "ask-facts": (from, message, now) => this.context.sync.answerFacts(from, message, now),
    welcome: (_, { flaps }, now) => this.#welcomed(flaps, now),
  };

  /**
   * Handles the flap count that a monitoring node sends after this node's return. Each return has its own incarnation, and
   * counts even if the monitoring nodes have restarted and forgotten the earlier ones.
   */
  #welcomed(flaps: number, now: SteadyMs): void {
    const { incarnation } = this.context.self;
    const isNew = flaps > 0 && incarnation !== this.#welcomedIncarnation;
    this.#welcomedIncarnation = incarnation;
    this.flapCount.reported(flaps, isNew, now);
  }
}

/** Whether a member's known facts have another age than it gives them now. */
function correctsAge({ facts }: Member, version: number, stableAt: SteadyMs | undefined): boolean {
  if (facts?.version !== version || stableAt === undefined) return false;
  return Math.abs(stableAt - (facts.stableAt ?? Infinity)) > sameAgeMs;
}
