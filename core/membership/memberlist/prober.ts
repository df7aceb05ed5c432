import type { SteadyMs } from "#core/time/mod.ts";
import { ackOf, type DatagramMessage, type Endpoint, type IndirectPing, type Ping } from "./messages.ts";
import { canDo, endpointOf, isGone, type Node, type NodeTable } from "./node_table.ts";
import type { MemberlistSettings } from "./settings.ts";

/** What the prober needs from its member. */
export interface ProberHost {
  readonly settings: MemberlistSettings;
  readonly self: { readonly name: string; readonly addr: string; readonly port: number };
  readonly nodes: NodeTable;
  /** Sends with gossip in the remaining space. */
  send(to: Endpoint, message: DatagramMessage): void;
  /** Pings a suspect and includes the accusation, so that it can refute at once. */
  pingSuspect(node: Node, ping: Ping): void;
  pingByTcp(node: Node, ping: Ping, timeoutMs: number): void;
  /** No answer in any way; `incarnation` is from the start of the probe. */
  failed(node: Node, incarnation: number, now: SteadyMs): void;
  answeredOverTcpOnly(node: Node, now: SteadyMs): void;
}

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
const rareIntervals = 10;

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

  constructor(private readonly host: ProberHost) {}

  /** The first probe is randomly delayed, so that members that start together do not probe in step. */
  start(now: SteadyMs, random: number): void {
    const { probeIntervalMs } = this.host.settings;
    if (probeIntervalMs > 0) this.#nextAt = now + (1 + random) * probeIntervalMs;
  }

  stop(): void {
    this.#nextAt = Infinity;
    this.#probe = undefined;
  }

  setRare(isRare: boolean, now: SteadyMs): void {
    if (this.#isRare && !isRare && this.#nextAt !== Infinity)
      this.#nextAt = Math.min(this.#nextAt, now + this.host.settings.probeIntervalMs);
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
      if (relay.request.nack) this.host.send(relay.answerTo, { type: "nack", seqNo: relay.request.seqNo });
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
    const most = Math.max(0, this.host.settings.awarenessMaxMultiplier - 1);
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
    this.host.send(relay.answerTo, ackOf(relay.request.seqNo));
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
    const { settings, self } = this.host;
    if (this.#relays.size >= relaysMax) return;
    const seqNo = this.#nextSeqNo();
    this.#relays.set(seqNo, { request, answerTo, deadline: now + settings.probeTimeoutMs });
    const to = { address: request.target, port: request.port || self.port };
    this.host.send(to, this.#ping(seqNo, request.node));
  }

  /** A ping whose ack belongs to no probe. */
  unawaitedPing(node: string): Ping {
    return this.#ping(this.#nextSeqNo(), node);
  }

  #begin(now: SteadyMs): void {
    const { settings, self, nodes } = this.host;
    // Dead members are forgotten at the end of a round, which must not take longer.
    const isRare = this.#isRare && this.health === 0 && [...nodes].every(({ state }) => state === "alive");
    // Missed ticks are skipped.
    const ticks = (isRare ? rareIntervals : 1) + Math.floor((now - this.#nextAt) / settings.probeIntervalMs);
    this.#nextAt += ticks * settings.probeIntervalMs;
    const isCandidate = (node: Node) => node.name !== self.name && !isGone(node);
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
    if (node.state === "alive") this.host.send(endpointOf(node), ping);
    else this.host.pingSuspect(node, ping);
  }

  #askOthers(probe: Probe, now: SteadyMs): void {
    const { settings, self, nodes } = this.host;
    const { node, seqNo } = probe;
    probe.askOthersAt = Infinity;
    const isCandidate = (other: Node) =>
      other.name !== self.name && other.name !== node.name && other.state === "alive";
    for (const other of nodes.pick(settings.indirectChecks, isCandidate)) {
      const nack = canDo(other, "nack");
      if (nack) probe.nacksExpected++;
      const { type: _, ...source } = this.#ping(seqNo, node.name);
      const request = { ...source, target: node.addr, port: node.port, nack };
      this.host.send(endpointOf(other), { type: "indirect-ping", ...request });
    }
    if (!settings.disableTcpPings && canDo(node, "tcpPing"))
      this.host.pingByTcp(node, this.#ping(seqNo, node.name), probe.deadline - now);
  }

  #conclude(probe: Probe, now: SteadyMs): void {
    if (probe.tcpAnswered) {
      this.#succeed(now);
      this.host.answeredOverTcpOnly(probe.node, now);
      return;
    }
    this.#end(now);
    // If relays do not even send a nack, the fault is probably on this side.
    const missing = probe.nacksExpected - Math.min(probe.nacks, probe.nacksExpected);
    this.adjustHealth(probe.nacksExpected > 0 ? missing : 1);
    this.host.failed(probe.node, probe.incarnation, now);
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
    const { name, addr, port } = this.host.self;
    return { type: "ping", seqNo, node, sourceAddr: addr, sourcePort: port, sourceNode: name };
  }

  #nextSeqNo(): number {
    this.#seqNo = (this.#seqNo + 1) >>> 0;
    return this.#seqNo;
  }
}
