import type { SteadyMs } from "#core/time/mod.ts";
import { backupsMax } from "./heartbeat.ts";
import { type Member, supersedes } from "./members.ts";
import { assess, type Trust } from "./proof.ts";
import type { RingContext } from "./ring.ts";
import { recoverFromRollback, reportRejection } from "./rollback.ts";
import type { Losses } from "./standings.ts";
import { watchersOf } from "./watch.ts";
import type { Boot, Datagram, MessageOf, RingMessage } from "./wire.ts";

/** The kinds of message that get a greeting in reply if their sender does not know this node's present run. */
const greeted: ReadonlySet<RingMessage["kind"]> = new Set(["beat", "probe", "data"]);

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
    private readonly losses: Losses,
  ) {}

  take(datagram: Datagram, now: SteadyMs): void {
    this.count++;
    const { roster, self, post, standings, watch } = this.context;
    const from = roster.get(datagram.node);
    if (!from) return;
    const { message, boot } = datagram;
    // A rejection is no sign of life. It skips the replay check, because its sender may have been rolled back as well.
    if (message.kind === "rejected") {
      if (datagram.receiverBoot === self.boot) recoverFromRollback(this.context, from, message, now);
      return;
    }
    const trust = assess(from, datagram, self.boot, now);
    if (trust === "nothing") reportRejection(this.context, from, datagram, now);
    else if (trust === "misdirected") this.#greet(from, datagram, now);
    else if (message.kind === "data") {
      const { topic, payload } = message;
      if (trust === "known") post.put({ type: "data", node: from.node, topic, payload });
    } else if (self.state !== "left") {
      if (trust === "known" && from.standing?.state === "dead") standings.remind(from, now);
      if (message.kind === "beat") this.#takeBeat(from, message, boot, trust, now);
      // A goodbye counts only from the trusted run.
      else if (message.kind !== "leave" || trust === "known")
        this.#handlers[message.kind]?.(from, message as never, now);
      if (from.watch.suspicion) watch.reconsider();
    }
  }

  /**
   * The sender does not know this run, or the datagram is a replay. The greeting is a probe that names our run, which only a
   * live sender can make use of.
   */
  #greet(from: Member, { boot, message }: Datagram, now: SteadyMs): void {
    const { self, timing, post, roster } = this.context;
    if (!greeted.has(message.kind) || self.state === "left") return;
    if (now - from.remindedAt < timing.intervalMs / 4) return;
    from.remindedAt = now;
    post.send(from, { kind: "probe", token: 0, digest: roster.digest }, boot);
  }

  #takeBeat(from: Member, beat: MessageOf<"beat">, boot: Boot, trust: Trust, now: SteadyMs): void {
    const { standings } = this.context;
    from.stats.awareness = beat.awareness;
    from.stats.lateMs = beat.lateMs;
    const { incarnation } = beat;
    const isHigher = incarnation > (from.standing?.incarnation ?? -1);
    if (trust !== "unproven" && isHigher) standings.set(from, { boot, incarnation, state: "alive" }, now);
    if (trust === "proven" && isHigher) this.#spreadInTurn(from, now);
    // The member's clock went back, so it has to raise its incarnation above that of its last run.
    if (trust === "proven" && !isHigher) standings.remind(from, now);
    this.#compare(from, beat.digest, now);
  }

  /** All monitoring nodes notice the same change. The first one in the ring spreads it, and the next one only if that fails. */
  #spreadInTurn(member: Member, now: SteadyMs): void {
    const { roster, self, news, timing } = this.context;
    const watchers = watchersOf(roster, member, self.zone);
    const place = watchers.indexOf(undefined);
    const turn = place === -1 ? watchers.length : place;
    news.spreadAt(member.id, now + (turn * timing.intervalMs) / 5);
  }

  #compare(from: Member, digest: number, now: SteadyMs): void {
    const { sync, roster } = this.context;
    sync.compare(from, digest, roster.areUnknownPresumed, now);
  }

  readonly #handlers: {
    readonly [Kind in RingMessage["kind"]]?: (from: Member, message: MessageOf<Kind>, now: SteadyMs) => void;
  } = {
    leave: (from, { incarnation, arc }, now) => {
      const { standings, news, roster } = this.context;
      const { standing } = from;
      if (!standing) return;
      const left = { boot: standing.boot, incarnation: Math.max(incarnation, standing.incarnation) };
      standings.set(from, { ...left, state: "left" }, now);
      if (arc) news.relay(arc, roster.reportsOf(from), from, now);
    },
    accuse: (from, message, now) => this.context.watch.accuse(from, message, now),
    veto: (_, message, now) => this.context.watch.veto(message, now),
    probe: (from, message, now) => {
      // Token 0 is a greeting.
      if (message.token !== 0) this.context.probes.answer(from, message);
      this.#compare(from, message.digest, now);
    },
    "probe-for": (from, message, now) => this.context.probes.askFor(from, message, now),
    ack: (from, message, now) => {
      const { probes, watch } = this.context;
      const vouchedFor = probes.answered(from, message, now);
      if (vouchedFor) {
        vouchedFor.vouchedAt = now;
        watch.reconsider();
      }
      this.#compare(from, message.digest, now);
    },
    verdict: (from, { arc, standings: reports }, now) => {
      const { standings, news, roster } = this.context;
      for (const each of reports) {
        standings.learn(each, from, "news", now);
        const held = roster.byId(each.id)?.standing;
        if (held && !supersedes(held, each)) news.isSpread(each.id);
      }
      if (arc) news.relay(arc, reports, from, now);
    },
    facts: (from, message, now) => {
      const { roster, sync, news, post } = this.context;
      const member = roster.byId(message.member);
      sync.gotFacts(message.member, message.version);
      if (member && message.version > (member.facts?.version ?? 0)) {
        const { boot, version, facts: bytes } = message;
        member.facts = { boot, version, bytes };
        roster.rehash(member.id, member.standing, message.version);
        post.put({ type: "facts", node: member.node, facts: message.facts });
      }
      if (message.arc) news.relayFacts(message.arc, message, from);
      sync.pump(now);
    },
    backups: (from, { backups }) => {
      from.backups = backups.slice(0, backupsMax);
    },
    digest: (from, message) => this.context.sync.answerDigest(from, message),
    standings: (from, message, now) => {
      const { standings, sync, news, timing, random } = this.context;
      for (const each of message.standings) {
        sync.want(each, from);
        if (standings.learn(each, from, "comparison", now))
          news.spreadAt(each.id, now + (1 + random()) * timing.intervalMs);
      }
      if (!message.isReply) sync.answerStandings(from, message);
      sync.pump(now);
    },
    "ask-facts": (from, message) => this.context.sync.answerFacts(from, message),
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
    this.losses.reported(flaps, isNew, now);
  }
}
