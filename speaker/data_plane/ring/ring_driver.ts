import { type TimeSource, wallTimeOf } from "#clock/mod.ts";
import { decodeSpeakerFacts } from "#core/cluster/mod.ts";
import { ArpBudgets } from "#core/l2/mod.ts";
import {
  type Boot,
  type Datagram,
  datagramBytesMax,
  decodeDatagram,
  encodeDatagram,
  type GatewayAnswer,
  magic,
  Ring,
  type RingAction,
  receiverBootWordAt,
} from "#core/membership/ring/mod.ts";
import type { Mac } from "#core/net/mod.ts";
import type { DataPlaneEvent, HeartbeatPeer, InterfaceState } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  defaultGateways,
  errnoName,
  MemoryBlock,
  type UdpDestination,
  UdpSocket,
  udpDestination,
  udpFilter,
} from "#io/mod.ts";
import { FloodGuard } from "../flood_guard.ts";
import type { Source, Timed } from "../loop.ts";
import type { Problems } from "../problems.ts";
import type { WorkerOptions } from "../protocol.ts";
import { Authenticator } from "./authenticator.ts";
import { GatewayProbe, ownLinks } from "./gateway_probe.ts";
import { RingReports } from "./ring_reports.ts";

/** Datagrams read per turn, so that other sources are not delayed. */
const turnBudget = 256;

/**
 * Connects the heartbeat ring, the speakers' fast failure detector, to the worker's loop, its UDP socket, its key and the
 * gateway. Heartbeats prove that the loop runs, and so that this worker answers ARP and NDP. They say nothing about the main
 * thread.
 *
 * After a death, {@link onVerdict} runs first. Then the main thread is told, and then the other speakers. If this node
 * detected the death itself, it has informed the dead node's backup nodes before all of that.
 */
export class RingDriver implements Source, Timed {
  /** Called for a message that another speaker has sent with {@link send}. */
  onMessage?: (node: string, kind: number, payload: Uint8Array, now: SteadyMs) => void;
  /** Called when a node died or left, before this is reported. */
  onVerdict?: (node: string, why: "dead" | "left", now: SteadyMs) => void;
  /** Called when the number of this node's recent failures, which flap damping uses, has changed. */
  onFlaps?: (count: number, now: SteadyMs) => void;
  readonly #socket: UdpSocket;
  /** The socket on memberlist's port, on which a member whose heartbeats are missing is asked. */
  #second: UdpSocket | undefined;
  /** Passes only the datagrams that name this run of the speaker. */
  readonly #strictFilter: Uint8Array;
  readonly #authenticator: Authenticator;
  readonly #ring: Ring;
  #peers = new Map<string, { peer: HeartbeatPeer; destination: UdpDestination }>();
  readonly #gateway: GatewayProbe;
  readonly #guard: FloodGuard;
  readonly #reports: RingReports;
  readonly #block = new MemoryBlock(2 * (datagramBytesMax + 8) + 1);
  readonly #sent = this.#block.carve(datagramBytesMax);
  /** One byte more than allowed, so that a longer datagram fails its check instead of being cut. */
  readonly #received = this.#block.carve(datagramBytesMax + 1);
  #facts: Uint8Array | undefined;
  readonly #nodesByMac = new Map<Mac, string>();
  #suspects = "";
  #isIsolated = false;
  #isClosed = false;

  constructor(
    private readonly options: WorkerOptions,
    boot: Boot,
    private readonly clock: TimeSource,
    private readonly report: (report: DataPlaneEvent) => void,
    private readonly problems: Problems,
    {
      random = Math.random,
      gateways = defaultGateways,
      budgets = new ArpBudgets(),
      socketsChanged = (): void => {},
    } = {},
  ) {
    const { node, heartbeatIntervalMs: intervalMs, heartbeatAddress, heartbeatPort, heartbeatKey } = options;
    this.#socket = new UdpSocket(heartbeatAddress, heartbeatPort);
    this.#strictFilter = udpFilter({ word: { at: receiverBootWordAt, values: [boot % 2 ** 32] } });
    const attach = (isStrict: boolean) => this.#socket.attach(isStrict ? this.#strictFilter : udpFilter({}));
    attach(false);
    this.#guard = new FloodGuard(`Heartbeat port ${this.port}`, problems, attach);
    this.#authenticator = new Authenticator(heartbeatKey);
    this.#ring = new Ring({
      node,
      boot,
      intervalMs,
      takeoverDelayMs: options.takeoverDelayMs,
      startedAt: clock.now(),
      random,
    });
    const answer = (each: GatewayAnswer, now: SteadyMs) =>
      this.#carryOut(this.#ring.gatewayAnswered(each, now), now);
    this.#gateway = new GatewayProbe(problems, budgets, answer, gateways, socketsChanged);
    this.#reports = new RingReports(clock, report);
  }

  get fd(): number {
    return this.#socket.fd;
  }

  /** The port that the driver listens on. The kernel chooses it if the setting is 0. */
  get port(): number {
    return this.#socket.port;
  }

  /** Whether this node has a gateway, and hears neither it nor another speaker. */
  get hearsNothing(): boolean {
    return this.#ring.isIsolated && this.#gateway.hasGateway;
  }

  /** The calls that return no actions, and so need no driver. */
  get core(): Pick<
    Ring,
    | "factsOf"
    | "flaps"
    | "isOverdue"
    | "mayCountAsFailed"
    | "heardAt"
    | "takeoverDelayMs"
    | "setOwnLinkLossy"
    | "setSafeMode"
    | "setTakeoverDelay"
  > {
    return this.#ring;
  }

  /** The IP address from which another speaker sends. */
  addressOf(node: string): string | undefined {
    return this.#peers.get(node)?.peer.address;
  }

  /** Returns the node whose speaker has last reported this MAC. */
  nodeWith(mac: Mac): string | undefined {
    return this.#nodesByMac.get(mac);
  }

  /** Sets all other speakers. If the address of one changes, its state is dropped and it must prove itself again. */
  setPeers(peers: readonly HeartbeatPeer[], now: SteadyMs): void {
    const earlier = this.#peers;
    const moved = new Set<string>();
    this.#peers = new Map();
    for (const peer of peers) {
      const { node, address, port } = peer;
      if (node === this.options.node) continue;
      const before = earlier.get(node);
      const isSame = before?.peer.address === address && before.peer.port === port;
      const destination = isSame ? before.destination : udpDestination(address, port);
      if (before && !isSame) moved.add(node);
      if (destination) this.#peers.set(node, { peer, destination });
      else this.problems.report(`Cannot send heartbeats to ${node}: "${address}" is not an IP address`, now);
    }
    for (const [mac, node] of this.#nodesByMac) if (!this.#peers.has(node)) this.#nodesByMac.delete(mac);
    const known = peers.filter(({ node }) => this.#peers.has(node));
    const unmoved = known.filter(({ node }) => !moved.has(node));
    if (moved.size > 0) this.#carryOut(this.#ring.setPeers(unmoved, now), now);
    const own = peers.find(({ node }) => node === this.options.node);
    if (own) this.#ring.setZone(own.zone);
    this.#carryOut(this.#ring.setPeers(known, now), now);
    this.#reportIsolation();
  }

  setBackups(nodes: readonly string[], now: SteadyMs): void {
    this.#carryOut(this.#ring.setBackups(nodes, now), now);
  }

  /** Sets the nodes that memberlist reports dead or left. */
  setGone(nodes: readonly string[], now: SteadyMs): void {
    this.#carryOut(this.#ring.setGone(nodes, now), now);
  }

  /** Sets this node's own facts, at most 1,000 bytes. Unchanged facts have no effect. */
  setFacts(facts: Uint8Array, now: SteadyMs, stableAt?: SteadyMs): void {
    if (this.#facts && Buffer.compare(this.#facts, facts) === 0) return;
    this.#facts = facts;
    this.#reportFacts(this.options.node, facts, stableAt);
    this.#carryOut(this.#ring.setFacts(facts, now, stableAt), now);
  }

  clockWasSet(now: SteadyMs): void {
    this.#carryOut(this.#ring.refreshFacts(now), now);
  }

  /** Sets this node's interfaces after each change. Without a carrier, the node reports no other node as failed. */
  setInterfaces(interfaces: readonly InterfaceState[], now: SteadyMs): void {
    const { links, hasCarrier } = ownLinks(interfaces, this.options.heartbeatAddress);
    this.#gateway.setLinks(links);
    this.#carryOut(this.#ring.setCarrier(hasCarrier, now), now);
  }

  /** Sends a message of at most 1,000 bytes to one node. It may be lost, and arrives at most once. */
  send(node: string, kind: number, payload: Uint8Array, now: SteadyMs): void {
    this.#carryOutRoutine(this.#ring.send(node, kind, payload, now), now);
  }

  /** Opens the socket on memberlist's port. The kernel gives it the ring's datagrams, and the main thread all others. */
  sharePort(port: number, now: SteadyMs): void {
    const open = (): void => {
      this.#second = new UdpSocket(this.options.heartbeatAddress, port, { sharesPortFor: magic });
      this.#second.attach(this.#strictFilter);
    };
    this.problems.attempt(now, open, "Cannot tell a closed heartbeat port from a failed speaker");
  }

  sources(): Source[] {
    const second = this.#second;
    const pings: Source[] = second ? [{ fd: second.fd, serve: (now) => this.serve(now, second) }] : [];
    return [this, ...pings, ...this.#gateway.sources()];
  }

  serve(now: SteadyMs, socket: UdpSocket = this.#socket): void {
    for (let count = 0; count < turnBudget && !this.#isClosed; count++) {
      const length = socket.receive(this.#received);
      if (length === 0) return;
      const payload = this.#authenticator.open(this.#received.bytes.subarray(0, length));
      const datagram = payload && decodeDatagram(payload);
      if (datagram === undefined) {
        this.#guard.rejected(now);
        this.problems.report(
          "Heartbeats arrive that were made with another key: do all speakers have the same?",
          now,
        );
      } else if (typeof datagram !== "string") {
        this.#reports.exchanged(datagram.message, now);
        this.#carryOutRoutine(this.#ring.receive(datagram, now), now);
      }
      // An unknown kind comes from a newer speaker and is no problem.
      else if (datagram !== "unknown-kind")
        this.problems.report(`Heartbeats arrive that cannot be read: ${datagram}`, now);
    }
  }

  nextDeadline(): SteadyMs {
    if (this.#isClosed) return Infinity;
    return Math.min(
      this.#ring.nextDeadline(),
      this.#gateway.nextDeadline(),
      this.#guard.nextDeadline(),
      this.#reports.nextDeadline(),
    );
  }

  tick(now: SteadyMs): void {
    if (this.#isClosed) return;
    this.#guard.tick(now);
    if (this.#gateway.nextDeadline() <= now) this.#gateway.tick(now);
    if (this.#ring.nextDeadline() <= now) {
      this.#carryOutRoutine(this.#ring.tick(now), now);
      const nodes = this.#ring.suspects(now);
      const suspects = nodes.length > 0 ? nodes.join() : "";
      if (suspects !== this.#suspects) this.report({ type: "suspects", nodes });
      this.#suspects = suspects;
      this.#reportIsolation();
    }
    if (this.#reports.nextDeadline() <= now) this.#reports.look(this.#ring.state(now), now);
  }

  /** Says goodbye to all peers. Messages still go through until {@link close}. */
  leave(now: SteadyMs): void {
    this.#carryOut(this.#ring.leave(now), now);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#carryOut(this.#ring.remainingGoodbyes(), this.clock.steady());
    this.#isClosed = true;
    this.#gateway.close();
    this.#socket.close();
    this.#second?.close();
  }

  #noteMacs(node: string, bytes: Uint8Array): void {
    const facts = decodeSpeakerFacts(bytes);
    for (const mac of (typeof facts === "object" && facts.macs) || []) this.#nodesByMac.set(mac, node);
  }

  #reportFacts(node: string, facts: Uint8Array, since: SteadyMs | undefined): void {
    const stableAt = since === undefined ? undefined : wallTimeOf(this.clock, since);
    this.report({ type: "facts", node, facts, stableAt });
  }

  #reportIsolation(): void {
    const { isIsolated } = this.#ring;
    if (isIsolated !== this.#isIsolated) this.report({ type: "isolated", isIsolated });
    this.#isIsolated = isIsolated;
  }

  #carryOut(actions: readonly RingAction[], now: SteadyMs): void {
    for (const action of actions) this.#carryOutOne(action, now);
    this.#reports.changed(now);
  }

  /** Carries out actions that occur several times a second, and mostly change nothing that is reported. */
  #carryOutRoutine(actions: readonly RingAction[], now: SteadyMs): void {
    for (const action of actions) {
      this.#carryOutOne(action, now);
      if (action.type === "send") this.#reports.exchanged(action.datagram.message, now);
      else if (action.type !== "data") this.#reports.changed(now);
    }
  }

  #carryOutOne(action: RingAction, now: SteadyMs): void {
    if (action.type === "send") this.#send(action.to, action.datagram, now);
    else if (action.type === "member") {
      const { node, state, isAnswering } = action;
      if (state !== "alive" && !isAnswering) this.onVerdict?.(node, state, now);
      const at = this.clock.now();
      const lastHeardAt = Math.round(at - (now - action.lastHeardAt));
      this.report({ type: "member", node, state, lastHeardAt, at, ...(isAnswering && { isAnswering }) });
    } else if (action.type === "data") this.onMessage?.(action.node, action.topic, action.payload, now);
    else if (action.type === "flaps") this.onFlaps?.(action.count, now);
    else if (action.type === "ask-gateway") this.#gateway.ask(now);
    else if (action.type === "facts") {
      this.#noteMacs(action.node, action.facts);
      this.#reportFacts(action.node, action.facts, action.stableAt);
    } else this.report({ type: "ring-ready", at: this.clock.now() });
  }

  #send(to: string, datagram: Datagram, now: SteadyMs): void {
    const known = this.#peers.get(to);
    const socket = datagram.message.kind === "second-port" ? this.#second : this.#socket;
    if (!known || !socket || this.#isClosed) return;
    const destination =
      socket === this.#socket ? known.destination : udpDestination(known.peer.address, socket.port);
    const length = this.#authenticator.seal(encodeDatagram(datagram), this.#sent.bytes);
    const errno = destination ? socket.send(this.#sent, length, destination) : 0;
    if (errno !== 0)
      this.problems.report(`Cannot send heartbeats to ${to}: sendto: ${errnoName(errno)}`, now);
  }
}
