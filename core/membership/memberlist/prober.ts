import type { SteadyMs } from "#core/time/mod.ts";
import type { MemberlistOptions } from "./actions.ts";
import { ackOf, type Endpoint, encodeMessage, type IndirectPing, type Ping } from "./messages.ts";
import { canDo, endpointOf, isGone, type Node } from "./node_table.ts";
import type { MemberlistOutbox } from "./outbox.ts";
import type { MemberlistRoster } from "./roster.ts";

interface Probe {
  readonly node: Node;
  readonly incarnation: number;
  readonly seqNo: number;
  readonly sentAt: SteadyMs;
  /** When other members are asked to ping; Infinity once they are. */
  askOthersAt: SteadyMs;
  /** When the member counts as failed. */
  deadline: SteadyMs;
  nacksExpected: number;
  nacks: number;
  tcpAnswered: boolean;
}

/** A ping on behalf of another member. */
interface Relay {
  readonly request: IndirectPing;
  readonly answerTo: Endpoint;
  readonly deadline: SteadyMs;
}

const relaysMax = 1024;
/** Intervals between two probes while they are rare. */
export const rareIntervals = 10;

/**
 * SWIM's failure detector, one probe at a time: a ping, then pings through others and over TCP, then the verdict.
 * `health` is Lifeguard's awareness: a member that misses expected acks and nacks suspects itself and takes more time.
 */
export class Prober {
  readonly #relays = new Map<number, Relay>();
  #probe: Probe | undefined;
  #nextAt: SteadyMs = Infinity;
  #seqNo = 0;
  #isRare = false;
  /** 0 is healthy; below AwarenessMaxMultiplier. */
  health = 0;

  constructor(
    private readonly options: MemberlistOptions,
    private readonly roster: MemberlistRoster,
    private readonly outbox: MemberlistOutbox,
    private readonly answeredOverTcpOnly: (node: Node, now: SteadyMs) => void,
  ) {}

  /** The first probe is randomly delayed, so that members that start together do not probe in step. */
  start(now: SteadyMs, random: number): void {
    const { probeIntervalMs } = this.options.settings;
    if (probeIntervalMs > 0) this.#nextAt = now + (1 + random) * probeIntervalMs;
  }

  stop(): void {
    this.#nextAt = Infinity;
    this.#probe = undefined;
  }

  /** Whether probes are rare now. Dead members are forgotten at the end of a round, which must not take longer. */
  get isResting(): boolean {
    return (
      this.#isRare && this.health === 0 && [...this.roster.nodes].every(({ state }) => state === "alive")
    );
  }

  setRare(isRare: boolean, now: SteadyMs): void {
    if (this.#isRare && !isRare && this.#nextAt !== Infinity)
      this.#nextAt = Math.min(this.#nextAt, now + this.options.settings.probeIntervalMs);
    this.#isRare = isRare;
  }

  get isProbing(): boolean {
    return this.#probe !== undefined;
  }

  nextDeadline(): SteadyMs {
    const probe = this.#probe;
    // The next probe starts only after the current one ends.
    let deadline = probe ? Math.min(probe.askOthersAt, probe.deadline) : this.#nextAt;
    // All relays have the same timeout, so the first is the oldest.
    const [oldest] = this.#relays.values();
    if (oldest) deadline = Math.min(deadline, oldest.deadline);
    return deadline;
  }

  tick(now: SteadyMs): void {
    for (const [seqNo, relay] of this.#relays) {
      if (relay.deadline > now) break;
      this.#relays.delete(seqNo);
      if (relay.request.nack) this.outbox.send(relay.answerTo, { type: "nack", seqNo: relay.request.seqNo });
    }
    const probe = this.#probe;
    if (probe && probe.deadline <= now) this.#conclude(probe, now);
    else if (probe && probe.askOthersAt <= now) this.#askOthers(probe, now);
    if (!this.#probe && this.#nextAt <= now) this.#begin(now);
  }

  /** This node was not listening for `lateMs`: extends the deadlines, because answers may have been missed. */
  postpone(lateMs: number): void {
    this.adjustHealth(1);
    if (this.#probe) this.#probe.deadline += lateMs;
  }

  adjustHealth(delta: number): void {
    const most = Math.max(0, this.options.settings.awarenessMaxMultiplier - 1);
    this.health = Math.min(most, Math.max(0, this.health + delta));
  }

  acked(seqNo: number, now: SteadyMs): void {
    const probe = this.#probe;
    if (probe?.seqNo === seqNo) {
      if (probe.askOthersAt !== Infinity) probe.node.rttMs = now - probe.sentAt;
      this.#succeed(now);
      return;
    }
    const relay = this.#relays.get(seqNo);
    if (!relay) return;
    this.#relays.delete(seqNo);
    this.outbox.send(relay.answerTo, ackOf(relay.request.seqNo));
  }

  nacked(seqNo: number): void {
    if (this.#probe?.seqNo === seqNo) this.#probe.nacks++;
  }

  /** Counts only if no other answer arrives: UDP gets the whole time of the probe. */
  tcpAcked(seqNo: number): void {
    if (this.#probe?.seqNo === seqNo) this.#probe.tcpAnswered = true;
  }

  /** Pings a member for another one that got no answer. */
  relay(request: IndirectPing, answerTo: Endpoint, now: SteadyMs): void {
    const { settings, port } = this.options;
    if (this.#relays.size >= relaysMax) return;
    const seqNo = this.#nextSeqNo();
    this.#relays.set(seqNo, { request, answerTo, deadline: now + settings.probeTimeoutMs });
    const to = { address: request.target, port: request.port || port };
    this.outbox.send(to, this.#ping(seqNo, request.node));
  }

  #begin(now: SteadyMs): void {
    const { settings, name } = this.options;
    const { nodes } = this.roster;
    // Missed ticks are skipped.
    const ticks =
      (this.isResting ? rareIntervals : 1) + Math.floor((now - this.#nextAt) / settings.probeIntervalMs);
    this.#nextAt += ticks * settings.probeIntervalMs;
    const isCandidate = (node: Node) => node.name !== name && !isGone(node);
    const node = nodes.next(isCandidate, now, settings.gossipToTheDeadTimeMs);
    if (!node) return;
    const seqNo = this.#nextSeqNo();
    this.#probe = {
      node,
      incarnation: node.incarnation,
      seqNo,
      sentAt: now,
      askOthersAt: now + settings.probeTimeoutMs,
      deadline: now + settings.probeIntervalMs * (this.health + 1),
      nacksExpected: 0,
      nacks: 0,
      tcpAnswered: false,
    };
    const ping = this.#ping(seqNo, node.name);
    // A suspect also gets the accusation, so that it can refute at once.
    if (node.state === "alive") this.outbox.send(endpointOf(node), ping);
    else this.outbox.sendDirectly(node, [ping, this.roster.accusation(node)]);
  }

  #askOthers(probe: Probe, now: SteadyMs): void {
    const { settings, name } = this.options;
    const { nodes } = this.roster;
    const { node, seqNo } = probe;
    const { addr: target, port } = node;
    const ping = this.#ping(seqNo, node.name);
    probe.askOthersAt = Infinity;
    const isCandidate = (other: Node) =>
      other.name !== name && other.name !== node.name && other.state === "alive";
    for (const other of nodes.pick(settings.indirectChecks, isCandidate)) {
      const nack = canDo(other, "nack");
      if (nack) probe.nacksExpected++;
      this.outbox.send(endpointOf(other), { ...ping, type: "indirect-ping", target, port, nack });
    }
    if (!settings.disableTcpPings && canDo(node, "tcpPing"))
      this.outbox.open("ping", endpointOf(node), encodeMessage(ping), probe.deadline - now);
  }

  #conclude(probe: Probe, now: SteadyMs): void {
    if (probe.tcpAnswered) {
      this.#succeed(now);
      this.answeredOverTcpOnly(probe.node, now);
      return;
    }
    this.#end(now);
    // If relays do not even send a nack, the fault is probably on this side.
    const missing = probe.nacksExpected - Math.min(probe.nacks, probe.nacksExpected);
    this.adjustHealth(probe.nacksExpected > 0 ? missing : 1);
    this.roster.suspect({ ...this.roster.accusation(probe.node), incarnation: probe.incarnation }, now);
  }

  #succeed(now: SteadyMs): void {
    this.#end(now);
    this.adjustHealth(-1);
  }

  /** Starts the probe that became due in the meantime. It does not count as late, because it had to wait. */
  #end(now: SteadyMs): void {
    this.#probe = undefined;
    this.#nextAt = Math.max(this.#nextAt, now);
  }

  #ping(seqNo: number, node: string): Ping {
    const { name, address: addr, port } = this.options;
    return { type: "ping", seqNo, node, sourceAddr: addr, sourcePort: port, sourceNode: name };
  }

  #nextSeqNo(): number {
    this.#seqNo = (this.#seqNo + 1) >>> 0;
    return this.#seqNo;
  }
}
