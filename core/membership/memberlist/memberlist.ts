import type { SteadyMs } from "#core/time/mod.ts";
import type { MemberlistAction, MemberlistOptions, MemberView } from "./actions.ts";
import { pushPullIntervalMs } from "./formulas.ts";
import {
  ackOf,
  type Dead,
  type Endpoint,
  encodeMessage,
  ownVersions,
  type PacketMessage,
  type PushNodeState,
  type StreamMessage,
} from "./messages.ts";
import { decodeMetadata } from "./metadata.ts";
import { endpointOf, isGone, type Node, NodeTable } from "./node_table.ts";
import { MemberlistOutbox } from "./outbox.ts";
import { Prober, rareIntervals } from "./prober.ts";
import { incompatible, MemberlistRoster } from "./roster.ts";

/**
 * Members that get a goodbye directly, or a death if they are not in the ring of watchers. The others get it by gossip.
 */
const directSendsMax = 32;

/**
 * A member of a memberlist ring (SWIM with Lifeguard). Datagrams, stream messages, deadlines and commands are passed in
 * with the time; the result is a list of actions. Deterministic: time and randomness are arguments.
 */
export class Memberlist {
  readonly #roster: MemberlistRoster;
  readonly #prober: Prober;
  readonly #outbox: MemberlistOutbox;
  #actions: MemberlistAction[] = [];
  #nextGossipAt: SteadyMs = Infinity;
  #syncsToSkip = 0;
  #nextSyncAt: SteadyMs = Infinity;
  #isLeaving = false;

  constructor(private readonly options: MemberlistOptions) {
    const nodes = new NodeTable(options.random);
    const emit = (action: MemberlistAction): void => {
      if (action.type === "refuted") this.#prober.adjustHealth(1);
      this.#actions.push(action);
    };
    this.#outbox = new MemberlistOutbox(options, nodes, emit);
    this.#roster = new MemberlistRoster(options, nodes, this.#outbox, emit);
    this.#prober = new Prober(options, this.#roster, this.#outbox, (node, now) => {
      emit({ type: "tcp-only", node: node.name });
      this.#syncSoon(now);
    });
  }

  /** 0 is healthy: answers arrive in time. Each point makes a probe wait one interval longer. */
  get health(): number {
    return this.#prober.health;
  }

  /** All other members, including dead ones that are not forgotten yet. */
  members(): MemberView[] {
    return this.#others(() => true).map((node) => this.#roster.view(node));
  }

  nextDeadline(): SteadyMs {
    return Math.min(
      this.#prober.nextDeadline(),
      this.#roster.nextDeadline(),
      this.#isIdle() ? Infinity : this.#nextGossipAt,
      this.#nextSyncAt,
    );
  }

  /** Adds members without any exchange of messages, for a simulation that starts with a running ring. */
  restore(states: readonly PushNodeState[], now: SteadyMs): void {
    this.#roster.restore(states, now);
  }

  start(now: SteadyMs): MemberlistAction[] {
    const { settings, random, name: node, address: addr, port, metadata: meta } = this.options;
    this.#roster.announceSelf({ node, addr, port, meta, vsn: ownVersions }, now);
    this.#prober.start(now, random());
    const { gossipIntervalMs, gossipNodes, pushPullIntervalMs: syncMs } = settings;
    if (gossipIntervalMs > 0 && gossipNodes > 0) this.#nextGossipAt = now + (1 + random()) * gossipIntervalMs;
    if (syncMs > 0) this.#nextSyncAt = now + (1 + random()) * syncMs;
    return this.#drain();
  }

  /** While the heartbeat ring monitors every member, probes and state exchanges find nothing new, and nine of ten are left out. */
  probeRarely(isRare: boolean, now: SteadyMs): void {
    this.#prober.setRare(isRare, now);
  }

  /** Call it at {@link nextDeadline}, after passing in the datagrams that wait in the socket. */
  tick(now: SteadyMs): MemberlistAction[] {
    this.#skipIdleGossip(now);
    this.#postponeVerdicts(now);
    this.#prober.tick(now);
    this.#roster.tick(now);
    const { settings } = this.options;
    if (this.#nextSyncAt <= now) {
      this.#nextSyncAt = now + pushPullIntervalMs(settings.pushPullIntervalMs, this.#roster.nodes.size);
      if (this.#syncsToSkip > 0 && this.#prober.isResting) this.#syncsToSkip--;
      else this.#sync();
    }
    if (this.#nextGossipAt <= now) {
      this.#nextGossipAt = Math.max(this.#nextGossipAt + settings.gossipIntervalMs, now);
      this.#outbox.gossip(now);
    }
    return this.#drain();
  }

  packetReceived(datagram: Uint8Array, from: Endpoint, now: SteadyMs): MemberlistAction[] {
    this.#skipIdleGossip(now);
    const { messages, faults } = this.options.wire.forPeer(from).openPacket(datagram);
    for (const fault of faults) this.#actions.push({ type: "fault", fault, from });
    for (const message of messages) this.#take(message, from, now);
    return this.#drain();
  }

  /** A message arrived on a stream that another member opened. Seal `answer`, and send it back on that stream. */
  streamReceived(
    message: StreamMessage,
    now: SteadyMs,
  ): { answer?: Uint8Array; actions: MemberlistAction[] } {
    this.#skipIdleGossip(now);
    const { name } = this.options;
    let answer: Uint8Array | undefined;
    if (message.type === "ping" && (message.node === "" || message.node === name)) {
      answer = encodeMessage(ackOf(message.seqNo));
    } else if (message.type === "push-pull") {
      // Built before the merge: the other side gets what this side knew by itself.
      answer = this.#outbox.state(message.isJoin);
      this.#merge(message.nodes, now);
    }
    return { actions: this.#drain(), ...(answer ? { answer } : {}) };
  }

  /** An answer arrived on a stream that this side opened. */
  streamAnswered(id: number, message: StreamMessage, now: SteadyMs): MemberlistAction[] {
    this.#skipIdleGossip(now);
    const stream = this.#outbox.close(id);
    // A refusal shows which key the other side has.
    if (stream?.repeat && message.type === "error") stream.repeat();
    else if (stream && message.type === "error")
      this.#actions.push({ type: "refused", by: stream.to, error: message.error });
    else if (stream?.purpose === "ping" && message.type === "ack") this.#prober.tcpAcked(message.seqNo);
    else if (stream && message.type === "push-pull") {
      this.#merge(message.nodes, now);
      this.#actions.push({ type: "exchanged", with: stream.to, purpose: stream.purpose });
    }
    return this.#drain();
  }

  /** The stream could not be opened, or no valid answer arrived in time. */
  streamFailed(id: number): void {
    this.#outbox.close(id);
  }

  /** Exchanges all states with the member at this address. */
  join(to: Endpoint): MemberlistAction[] {
    this.#outbox.open("join", to, this.#outbox.state(true), this.options.settings.tcpTimeoutMs);
    return this.#drain();
  }

  /** Sends a goodbye at once and repeats it until {@link MemberlistAction} `left`, or until the driver's time limit. */
  leave(now: SteadyMs): MemberlistAction[] {
    this.#skipIdleGossip(now);
    const goodbye = this.#roster.leave(now, () => this.#leftNow());
    if (!goodbye) return [];
    this.#isLeaving = true;
    this.#prober.stop();
    this.#nextSyncAt = Infinity;
    this.#sendDirectly(this.#others((node) => !isGone(node)).slice(0, directSendsMax), goodbye);
    this.#outbox.gossip(now);
    return this.#drain();
  }

  /**
   * The ring of watchers found the member dead. This is sent as memberlist's *dead*, directly to members outside the
   * ring of watchers, and to the accused, so that it can refute a wrong verdict within a round trip.
   */
  declareDead(name: string, now: SteadyMs): MemberlistAction[] {
    this.#skipIdleGossip(now);
    const node = this.#roster.nodes.get(name);
    if (!node || isGone(node) || name === this.options.name) return [];
    const verdict: Dead = { ...this.#roster.accusation(node), type: "dead" };
    this.#roster.dead(verdict, now);
    // MetalLB's speakers have no faster way to learn of a death.
    const slow = this.#others((other) => other.state === "alive" && !decodeMetadata(other.meta));
    this.#sendDirectly([node, ...slow.slice(0, directSendsMax)], verdict);
    this.#outbox.gossip(now);
    return this.#drain();
  }

  /**
   * A suspect is alive in the ring of watchers: it gets the accusation at once, so that it can refute it, and more time
   * for that.
   */
  confirmAlive(name: string, now: SteadyMs): MemberlistAction[] {
    this.#skipIdleGossip(now);
    const node = this.#roster.nodes.get(name);
    const suspicion = this.#roster.suspicionOf(name);
    if (!node || !suspicion) return [];
    suspicion.putOffFrom(now);
    this.#outbox.sendDirectly(node, [this.#roster.accusation(node)]);
    return this.#drain();
  }

  #take(message: PacketMessage, from: Endpoint, now: SteadyMs): void {
    const { name } = this.options;
    const answerTo = (addr: string, at: SteadyMs) =>
      addr !== "" && at > 0 ? { address: addr, port: at } : from;
    switch (message.type) {
      case "ping":
        if (message.node !== "" && message.node !== name) return;
        this.#outbox.send(answerTo(message.sourceAddr, message.sourcePort), ackOf(message.seqNo));
        return;
      case "indirect-ping":
        this.#prober.relay(message, answerTo(message.sourceAddr, message.sourcePort), now);
        return;
      case "ack":
        this.#prober.acked(message.seqNo, now);
        return;
      case "nack":
        this.#prober.nacked(message.seqNo);
        return;
      case "suspect":
        this.#roster.suspect(message, now);
        return;
      case "alive":
        this.#roster.alive(message, now);
        return;
      case "dead":
        this.#roster.dead(message, now);
        return;
      case "user":
    }
  }

  #merge(nodes: Extract<StreamMessage, { type: "push-pull" }>["nodes"], now: SteadyMs): void {
    const misfit = incompatible(nodes, this.#roster.nodes);
    if (misfit) this.#actions.push({ type: "incompatible", ...misfit });
    else this.#roster.merge(nodes, now);
  }

  /**
   * Behind a firewall that admits nothing, this node learns of an accusation only in an exchange that it has opened. The
   * others would declare it dead between two regular ones, while it goes on answering for its addresses.
   */
  #syncSoon(now: SteadyMs): void {
    this.#syncsToSkip = 0;
    const { probeIntervalMs } = this.options.settings;
    const waitMs = pushPullIntervalMs(probeIntervalMs, this.#roster.nodes.size) - probeIntervalMs;
    if (this.#nextSyncAt !== Infinity) this.#nextSyncAt = Math.min(this.#nextSyncAt, now + waitMs);
  }

  #sync(): void {
    this.#syncsToSkip = this.#prober.isResting ? rareIntervals - 1 : 0;
    const { name, settings } = this.options;
    const [node] = this.#roster.nodes.pick(1, (other) => other.name !== name && other.state === "alive");
    if (node) this.#outbox.open("sync", endpointOf(node), this.#outbox.state(false), settings.tcpTimeoutMs);
  }

  #others(isMeant: (node: Node) => boolean): Node[] {
    return [...this.#roster.nodes].filter((node) => node.name !== this.options.name && isMeant(node));
  }

  /** Sends at once, in addition to the gossip. */
  #sendDirectly(nodes: readonly Node[], message: Dead): void {
    for (const node of nodes) this.#outbox.sendDirectly(node, [message]);
  }

  /** Gossip's ticks are needed to send it, and to notice that this node is late while a verdict is open. */
  #isIdle(): boolean {
    return !this.#outbox.hasGossip && !this.#prober.isProbing && this.#roster.nextDeadline() === Infinity;
  }

  /** Ticks that passed without a need do not count as missed. */
  #skipIdleGossip(now: SteadyMs): void {
    if (this.#nextGossipAt >= now || !this.#isIdle()) return;
    const { gossipIntervalMs } = this.options.settings;
    this.#nextGossipAt += Math.ceil((now - this.#nextGossipAt) / gossipIntervalMs) * gossipIntervalMs;
  }

  /**
   * If this node wakes late, it was not listening, and missing answers mean nothing: verdicts are postponed by the
   * delay.
   */
  #postponeVerdicts(now: SteadyMs): void {
    const lateMs =
      now - Math.min(this.#prober.nextDeadline(), this.#roster.nextDeadline(), this.#nextGossipAt);
    if (lateMs <= this.options.settings.probeTimeoutMs / 2) return;
    this.#prober.postpone(lateMs);
    this.#roster.postpone(lateMs);
  }

  #leftNow(): void {
    if (this.#isLeaving) this.#actions.push({ type: "left" });
    this.#isLeaving = false;
  }

  #drain(): MemberlistAction[] {
    // No other member is left to notify, as when all speakers stop together.
    if (this.#isLeaving && this.#others((node) => !isGone(node)).length === 0) this.#leftNow();
    const actions = this.#actions;
    this.#actions = [];
    return actions;
  }
}
