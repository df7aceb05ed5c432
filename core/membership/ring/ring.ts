import { floodDistrustMs, type SteadyMs, type WallMs } from "#core/time/mod.ts";
import { Awareness } from "./awareness.ts";
import { Dissemination, Sync } from "./dissemination.ts";
import { FailureDetector } from "./failure_detector.ts";
import { Heartbeat, Probes } from "./heartbeat.ts";
import { type RingPeer, Roster, Self } from "./members.ts";
import { monitoringNodesOf } from "./monitoring.ts";
import { type GatewayAnswer, OwnLink } from "./own_link.ts";
import { Receiver } from "./receiver.ts";
import type { RingState } from "./state.ts";
import { FlapCount, StatusUpdates } from "./status_updates.ts";
import { silentIntervals, timingOf } from "./timing.ts";
import { type Boot, type Datagram, Outbox, payloadBytesMax, type RingAction } from "./wire.ts";

export interface RingOptions {
  readonly node: string;
  /** The random number that identifies this run of the speaker's process. */
  readonly boot: Boot;
  /** The time between heartbeats: 50, 100, 150 or 300. */
  readonly intervalMs: number;
  /** The extra time before a member is declared dead (`--takeover-delay`). */
  readonly takeoverDelayMs?: number;
  readonly startedAt: WallMs;
  /** The initial value of the sequence numbers and other counters. The default is 0, and simulations start just below 2^32. */
  readonly countersStartAt?: number;
  /** Returns a number in [0, 1). */
  readonly random: () => number;
}

/** The components of a ring, which the heartbeat sender and the receiver share. */
export type RingContext = ReturnType<typeof buildContext>;

/** Each component uses only those before it. */
function buildContext(options: RingOptions) {
  const { node, boot, intervalMs, takeoverDelayMs, startedAt, random, countersStartAt = 0 } = options;
  const timing = timingOf(intervalMs, takeoverDelayMs);
  const awareness = new Awareness();
  const roster = new Roster(node, countersStartAt);
  const self = new Self(node, boot, startedAt, roster);
  const outbox = new Outbox(self);
  const probes = new Probes(roster, self, outbox, random, countersStartAt);
  const ownLink = new OwnLink(outbox, timing);
  const dissemination = new Dissemination(roster, self, outbox, random);
  const statuses = new StatusUpdates(roster, self, outbox, dissemination, timing);
  const sync = new Sync(roster, self, outbox, timing);
  const detector = new FailureDetector(roster, self, outbox, probes, ownLink, awareness, timing);
  return {
    timing,
    random,
    countersStartAt,
    awareness,
    roster,
    self,
    outbox,
    probes,
    ownLink,
    dissemination,
    statuses,
    sync,
    detector,
  };
}

/** When the goodbye is sent, in ms after the first time. It is repeated because nobody requests a lost one. */
const goodbyesMs = [0, 30, 90] as const;

/** MetalLB's speakers never confirm that they know this one, so this node stops waiting for a confirmation after this time. */
const introductionMs = 10_000;

/**
 * This node's member of the heartbeat ring, the speakers' fast failure detector (failure_detector.ts). It finds out which
 * speakers are alive, and carries their messages and their facts, which are the bytes that each publishes about itself.
 *
 * The class is deterministic. Time is an argument, datagrams arrive authenticated, and the result is a list of actions to
 * carry out in order. Pass in all datagrams that wait in the socket before calling {@link tick}.
 */
export class Ring {
  readonly #context: RingContext;
  readonly #heartbeat: Heartbeat;
  readonly #flapCount: FlapCount;
  readonly #receiver: Receiver;
  /** When the first peers were listed. */
  #listedAt: SteadyMs | undefined;
  /** When the startup ends at the latest. It is undefined before the first peers are listed, and Infinity after the startup. */
  #settlesAt: SteadyMs | undefined;
  #goodbyesAt: SteadyMs[] = [];

  constructor(options: RingOptions) {
    this.#context = buildContext(options);
    this.#heartbeat = new Heartbeat(this.#context);
    this.#flapCount = new FlapCount(this.#context.outbox);
    this.#receiver = new Receiver(this.#context, this.#flapCount);
  }

  /** Returns when to call {@link tick}, or Infinity if there are no peers. */
  nextDeadline(): SteadyMs {
    const { detector, dissemination, statuses } = this.#context;
    return Math.min(
      this.#heartbeat.nextDeadline(),
      this.#settlesAt ?? Infinity,
      this.#goodbyesAt[0] ?? Infinity,
      this.#heartbeat.isBeating ? detector.nextDeadline() : Infinity,
      dissemination.nextDeadline(),
      statuses.nextDeadline(),
    );
  }

  /**
   * True if this node got no CPU for so long that others may have found it dead. Call it before passing in any
   * datagram.
   */
  isOverdue(now: SteadyMs): boolean {
    const { intervalMs } = this.#context.timing;
    return now - this.#heartbeat.nextDeadline() >= (silentIntervals - 1) * intervalMs;
  }

  /**
   * Returns whether others may count this node as failed, and announce its addresses. That is so if it has just started and
   * no member has confirmed its run, or if it receives nothing from any member that it considers alive.
   */
  mayCountAsFailed(now: SteadyMs): boolean {
    const { roster, self, timing } = this.#context;
    if (roster.size === 0) return false;
    if (!self.isIntroduced && now - (this.#listedAt ?? now) < introductionMs) return true;
    const living = roster.living();
    return living.length > 0 && living.every(({ heardAt }) => now - heardAt >= timing.silenceMs);
  }

  /** Neither a monitored node nor the default gateway answers. */
  get isIsolated(): boolean {
    return this.#context.ownLink.isIsolated;
  }

  /** Returns from when the silence of a member that this node monitors counts, and Infinity for any other member. */
  heardAt(node: string): SteadyMs {
    const member = this.#context.roster.get(node);
    return member?.monitoring.isMonitored ? member.silentSince + member.loss.delayMs : Infinity;
  }

  /** Returns the last facts that a member has published. */
  factsOf(node: string): Uint8Array | undefined {
    return this.#context.roster.get(node)?.facts?.bytes;
  }

  /** Returns the monitored nodes that have missed two heartbeats. They are declared dead after four. */
  suspects(now: SteadyMs): string[] {
    const { detector, timing } = this.#context;
    const nodes: string[] = [];
    for (const target of detector.monitoredNodes())
      if (now - target.lastSignAt >= 2 * timing.intervalMs) nodes.push(target.node);
    return nodes;
  }

  /** Sets all other speakers that the cluster lists. A member that is not in the list is forgotten, and not declared dead. */
  setPeers(peers: readonly RingPeer[], now: SteadyMs): RingAction[] {
    const { roster, self, timing, ownLink } = this.#context;
    if (roster.setPeers(peers) && self.state === "alive") this.#heartbeat.peersChanged(now);
    if (roster.size === 0) ownLink.isIsolated = false;
    this.#settlesAt ??= now + timing.settleMs;
    this.#listedAt ??= now;
    return this.#done(now);
  }

  get takeoverDelayMs(): number {
    return this.#context.timing.takeoverDelayMs;
  }

  setOwnLinkLossy(isLossy: boolean): void {
    this.#context.ownLink.isLossy = isLossy;
  }

  setSafeMode(isOn: boolean): void {
    this.#context.timing.floodDistrustMs = isOn ? 0 : floodDistrustMs;
  }

  setTakeoverDelay(delayMs: number): void {
    this.#context.timing.takeoverDelayMs = delayMs;
    this.#context.detector.reconsider();
  }

  /** Sets this node's topology zone. Monitoring nodes are spread over zones. */
  setZone(zone: string | undefined): void {
    this.#context.self.zone = zone;
    this.#context.roster.version++;
  }

  /**
   * Sets the nodes that take over from this one, with the most addresses first. A monitoring node that declares this node
   * dead notifies them first.
   */
  setBackups(nodes: readonly string[], now: SteadyMs): RingAction[] {
    this.#heartbeat.setBackups(nodes);
    return this.#done(now);
  }

  /** Publishes this node's facts, and since when it is stable. The facts have at most {@link payloadBytesMax} bytes. */
  setFacts(facts: Uint8Array, now: SteadyMs, stableAt?: SteadyMs): RingAction[] {
    if (facts.length > payloadBytesMax)
      throw new RangeError(`Cannot say ${facts.length} bytes of facts: ${payloadBytesMax} fit`);
    const { self, statuses } = this.#context;
    self.setFacts(facts, now, stableAt);
    statuses.spreadOwnFacts(now);
    return this.#done(now);
  }

  /**
   * Reports the living members' facts again, and asks for their ages. Call it when the wall clock has jumped: the machine may have
   * slept, which the steady clock does not count.
   */
  refreshFacts(now: SteadyMs): RingAction[] {
    const { roster, outbox } = this.#context;
    for (const member of roster.living()) {
      const { node, id, facts, status } = member;
      if (!facts || facts.boot !== status?.boot) continue;
      outbox.put({ type: "facts", node, facts: facts.bytes, stableAt: facts.stableAt });
      outbox.send(member, { kind: "ask-facts", members: [id] });
    }
    return this.#done(now);
  }

  /** Sends a message to one member once; it may be lost. Does nothing if the member's run is not known yet. */
  send(node: string, topic: number, payload: Uint8Array, now: SteadyMs): RingAction[] {
    if (payload.length > payloadBytesMax)
      throw new RangeError(`Cannot send ${payload.length} bytes: ${payloadBytesMax} fit`);
    const { roster, outbox } = this.#context;
    const member = roster.get(node);
    if (member && member.receiverBoot !== 0) outbox.send(member, { kind: "data", topic, payload });
    return this.#done(now);
  }

  /** Sets whether this node's link has a carrier. Without one, the node reports no other member as failed. */
  setCarrier(hasCarrier: boolean, now: SteadyMs): RingAction[] {
    this.#context.ownLink.setCarrier(hasCarrier, now);
    this.#context.detector.reconsider();
    return this.#done(now);
  }

  /** Sets the nodes that memberlist reports dead or left. They stay alive in the ring only while they answer probes. */
  setGone(nodes: readonly string[], now: SteadyMs): RingAction[] {
    const { roster, detector } = this.#context;
    roster.setGone(nodes);
    detector.reconsider();
    return this.#done(now);
  }

  /** Takes the answer to the action `ask-gateway`. */
  gatewayAnswered(answer: GatewayAnswer, now: SteadyMs): RingAction[] {
    const { ownLink, detector } = this.#context;
    ownLink.gatewayAnswered(answer, now);
    detector.reconsider();
    return this.#done(now);
  }

  /** Handles an authenticated datagram. One from a node that is not listed is ignored. */
  receive(datagram: Datagram, now: SteadyMs): RingAction[] {
    this.#receiver.take(datagram, now);
    return this.#done(now);
  }

  tick(now: SteadyMs): RingAction[] {
    const { detector, ownLink, dissemination, statuses } = this.#context;
    if (this.#heartbeat.nextDeadline() <= now) {
      this.#heartbeat.tick(now);
      this.#flapCount.tick(now);
    }
    while ((this.#goodbyesAt[0] ?? Infinity) <= now) {
      this.#goodbyesAt.shift();
      this.#sayGoodbye();
    }
    if (dissemination.nextDeadline() <= now) dissemination.tick(now);
    if (statuses.nextDeadline() <= now) statuses.tick(now);
    if (this.#heartbeat.isBeating && detector.nextDeadline() <= now) {
      const failures = detector.findFailures(now);
      statuses.publish(failures, ownLink.isIsolated, now);
    }
    return this.#done(now);
  }

  /**
   * Tells the others that this speaker stops: the backup nodes first, and then all members, repeatedly. Heartbeats end, but
   * {@link send} still works.
   */
  leave(now: SteadyMs): RingAction[] {
    const { self, roster, outbox } = this.#context;
    if (self.state === "left") return [];
    self.leave();
    this.#heartbeat.stop();
    this.#goodbyesAt = goodbyesMs.map((after) => now + after);
    const { incarnation } = self;
    for (const node of this.#heartbeat.backups) {
      const backup = roster.get(node);
      if (backup) outbox.send(backup, { kind: "leave", incarnation, arc: undefined });
    }
    return this.tick(now);
  }

  /** Returns the remaining goodbyes at once, for a process that exits before all of them are due. */
  remainingGoodbyes(): RingAction[] {
    for (const _ of this.#goodbyesAt.splice(0)) this.#sayGoodbye();
    return this.#context.outbox.take();
  }

  /** How often others found this node dead within ten minutes. */
  get flaps(): number {
    return this.#flapCount.count;
  }

  state(now: SteadyMs): RingState {
    const { roster, self, detector, ownLink, awareness, statuses, outbox } = this.#context;
    const isSettled = this.#settlesAt === Infinity;
    const members = roster.members();
    return {
      incarnation: self.incarnation,
      awareness: awareness.level,
      hasCarrier: ownLink.hasCarrier,
      hasSilentTarget: detector.overdueNodes(now).length > 0,
      isSettled,
      flaps: this.flaps,
      verdicts: statuses.verdicts,
      sent: outbox.sentCount,
      received: this.#receiver.count,
      watchers: monitoringNodesOf(roster, undefined, self.zone).flatMap((each) => each?.node ?? []),
      targets: detector.monitoredNodes().map(({ node }) => node),
      members: members.map((member) => ({
        node: member.node,
        state: member.status?.state ?? "unknown",
        ...member.stats,
        roundTripMs: member.stats.roundTripMs && Math.round(member.stats.roundTripMs * 100) / 100,
        flaps: statuses.flaps(member, now),
      })),
    };
  }

  #sayGoodbye(): void {
    const { dissemination, self } = this.#context;
    const { incarnation } = self;
    dissemination.fanOut((arc) => ({ kind: "leave", incarnation, arc }));
  }

  #done(now: SteadyMs): RingAction[] {
    this.#settle(now);
    return this.#context.outbox.take();
  }

  #settle(now: SteadyMs): void {
    const { roster, outbox, self } = this.#context;
    if (this.#settlesAt === undefined || this.#settlesAt === Infinity) return;
    // The startup waits until others know this node. A member that does not would announce its addresses too.
    const isKnown = self.isIntroduced || roster.living().length === 0;
    if (now < this.#settlesAt && (roster.unknownCount > 0 || !isKnown)) return;
    this.#settlesAt = Infinity;
    roster.areUnknownPresumed = false;
    roster.version++;
    outbox.put({ type: "settled" });
  }
}
