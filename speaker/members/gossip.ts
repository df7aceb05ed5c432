import { Deadline, momentOf, systemClock, wallTimeOf } from "#clock/mod.ts";
import type { MemberlistState } from "#core/cluster/mod.ts";
import {
  type Cipher,
  capabilityVersion,
  decodeMetadata,
  type Endpoint,
  encodeMetadata,
  Memberlist,
  type MemberlistAction,
  type MemberlistSettings,
  type MemberView,
  Wire,
  WireError,
} from "#core/membership/memberlist/mod.ts";
import { formatAddress, parseAddress } from "#core/net/mod.ts";
import type { GossipMember } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Logger } from "#io/mod.ts";
import { errorMessage } from "#k8s/mod.ts";
import { Complaints } from "./complaints.ts";
import { Datagrams } from "./datagrams.ts";
import { Seeds } from "./seeds.ts";
import { Streams } from "./streams.ts";

interface GossipOptions {
  /** The node's name (`spec.nodeName`), by which MetalLB matches members with nodes. */
  readonly node: string;
  /** The address to bind to, also sent to the other members. */
  readonly address: string;
  /** The UDP and TCP port. MetalLB uses 7946. */
  readonly port: number;
  readonly settings: MemberlistSettings;
  /** If absent, messages are not encrypted, and a warning is logged. */
  readonly cipher?: Cipher;
  /** The UDP port of the heartbeat ring, which is sent to our other speakers. */
  readonly fastPort: number;
  readonly log: Logger;
}

const rebindAfterMs = 5000;
/** MetalLB also takes a second for its goodbye. */
const leaveLimitMs = 1000;
/** How many datagrams are kept during a pause. A socket keeps about as many. */
const unreadMax = 256;

/**
 * The driver of memberlist, the gossip protocol by which MetalLB's speakers and ours detect failures. It adds UDP, TCP, time
 * and randomness to {@link Memberlist}, which decides. An external problem, such as a port in use or a peer with another
 * key, becomes a {@link Complaint}, and never an exception.
 */
export class Gossip {
  readonly #address: string;
  readonly #machine: Memberlist;
  readonly #wire: Wire;
  readonly #streams: Streams;
  readonly #seeds: Seeds;
  readonly #complaints: Complaints;
  readonly #wake: Deadline;
  #onChange: ((change: { member: GossipMember }) => void) | undefined;
  readonly #left = Promise.withResolvers<void>();
  #datagrams: Datagrams | undefined;
  readonly #rebind = new Deadline(systemClock, undefined, () => void this.#bind());
  #phase: "new" | "binding" | "listening" | "closed" = "new";
  #listening: ((fd: number, port: number) => void) | undefined;
  #otherKey: ((address: string) => void) | undefined;
  #proveAlive: (() => Promise<void>) | undefined;
  /** Set during a pause: the datagrams that have arrived since it began. */
  #unread: { bytes: Uint8Array; from: Endpoint }[] | undefined;
  #joinsAt: SteadyMs = Infinity;
  #counters = { refutations: 0, datagramsSent: 0, datagramsReceived: 0 };

  constructor(private readonly options: GossipOptions) {
    const { node, port, settings, cipher, fastPort, log } = options;
    const address = canonicalAddress(options.address);
    if (address === undefined)
      throw new TypeError(`Cannot gossip as "${options.address}": the bind address must be an IP address`);
    this.#address = address;
    if (!cipher)
      log.warn("memberlist traffic is not encrypted: no secret key was given (--ml-secret-key-path)");
    this.#wire = new Wire({
      cipher,
      isCompressing: settings.enableCompression,
      verifiesIncoming: settings.gossipVerifyIncoming,
      verifiesOutgoing: settings.gossipVerifyOutgoing,
    });
    this.#machine = new Memberlist({
      name: node,
      address,
      port,
      settings,
      wire: this.#wire,
      metadata: encodeMetadata({ capability: capabilityVersion, fastPort }),
      random: Math.random,
    });
    this.#streams = new Streams({
      wire: this.#wire,
      timeoutMs: settings.tcpTimeoutMs,
      answer: (message) => {
        if (this.#unread) return undefined;
        const { answer, actions } = this.#machine.streamReceived(message, systemClock.steady());
        this.#do(actions);
        return answer;
      },
      fault: (fault, from) => this.#complaints.fault(fault, from, momentOf(systemClock)),
    });
    this.#seeds = new Seeds(Math.random);
    this.#complaints = new Complaints(
      ({ peer, code, text }) => log.warn("memberlist", { peer, code, problem: text }),
      (address) => this.#otherKey?.(address),
    );
    this.#wake = new Deadline(systemClock, undefined, () => this.#tick());
  }

  /** Resolves when the member listens, or when that fails. It then tries again every five seconds. */
  async start(): Promise<void> {
    if (this.#phase !== "new") return;
    this.#phase = "binding";
    await this.#bind();
  }

  /** Sets the addresses of the other speakers' Pods. Those that are not members yet are joined. */
  setSeeds(addresses: Iterable<string>): void {
    const others = new Set([...addresses].flatMap((address) => canonicalAddress(address) ?? []));
    others.delete(this.#address);
    this.#seeds.set(others, systemClock.steady());
    this.#join();
  }

  /** Tells MetalLB's speakers at once that the heartbeat ring has declared the node dead. */
  declareDead(node: string): void {
    if (this.#phase === "listening") this.#do(this.#machine.declareDead(node, systemClock.steady()));
  }

  /**
   * Notes that the heartbeat ring still hears a suspected node. The suspicion is delayed, and the node is asked to refute
   * it.
   */
  confirmAlive(node: string): void {
    if (this.#phase === "listening") this.#do(this.#machine.confirmAlive(node, systemClock.steady()));
  }

  /** Called with the UDP socket when the member listens, so that the heartbeat ring can share its port. */
  onListening(listener: (fd: number, port: number) => void): void {
    this.#listening = listener;
  }

  /** Called for each message from a speaker's address that this node's secret does not fit. */
  onOtherKey(listener: (address: string) => void): void {
    this.#otherKey = (address) => this.#seeds.has(address) && listener(address);
  }

  /**
   * When others report this member as failed, it pauses until `proveAlive` resolves, and only then sends its refutation.
   * Otherwise a speaker whose worker thread hangs would get its addresses back.
   */
  refuteAfter(proveAlive: () => Promise<void>): void {
    this.#proveAlive = proveAlive;
  }

  /** See {@link Memberlist.probeRarely}. */
  probeRarely(isRare: boolean): void {
    this.#machine.probeRarely(isRare, systemClock.steady());
    this.#arm();
  }

  /** All other known members by name, including those that are dead or left. */
  members(): GossipMember[] {
    return this.#machine
      .members()
      .map(gossipMember)
      .sort((a, b) => (a.node < b.node ? -1 : 1));
  }

  /** Sets the only listener for changes of members. */
  onChange(listener: (change: { member: GossipMember }) => void): void {
    this.#onChange = listener;
  }

  state(): MemberlistState {
    return {
      isListening: this.#phase === "listening",
      address: this.#address,
      port: this.options.port,
      isEncrypted: this.#wire.options.cipher !== undefined,
      health: this.#machine.health,
      members: this.members(),
      complaints: this.#complaints.list(systemClock.steady()),
      ...this.#counters,
    };
  }

  /** Says goodbye for at most a second, then closes everything. */
  async leave(): Promise<void> {
    if (this.#phase === "listening") {
      this.#do(this.#machine.leave(systemClock.steady()));
      await Promise.race([this.#left.promise, Bun.sleep(leaveLimitMs)]);
    }
    this.stop();
  }

  /** Closes everything without a goodbye. */
  stop(): void {
    this.#phase = "closed";
    this.#rebind.set(undefined);
    this.#wake.set(undefined);
    this.#datagrams?.close();
    this.#streams.close();
  }

  async #bind(): Promise<void> {
    const { port } = this.options;
    const address = this.#address;
    try {
      this.#datagrams = await Datagrams.open({ address, port }, (bytes, from) => this.#received(bytes, from));
      await this.#streams.listen({ address, port });
    } catch (error) {
      this.#datagrams?.close();
      this.#datagrams = undefined;
      const text = `cannot listen on port ${port}, UDP and TCP; trying again every 5 s: ${errorMessage(error)}`;
      this.#complaints.add(address, "cannot-listen", text, momentOf(systemClock));
      if (this.#phase === "binding") this.#rebind.within(rebindAfterMs);
      return;
    }
    if (this.#phase !== "binding") {
      // The member was stopped in the meantime.
      this.stop();
      return;
    }
    this.#complaints.settled(address);
    this.#phase = "listening";
    this.#listening?.(this.#datagrams.fd, port);
    this.#do(this.#machine.start(systemClock.steady()));
    this.#join();
  }

  #received(bytes: Uint8Array, from: Endpoint): void {
    if (this.#phase !== "listening") return;
    if (this.#unread) {
      if (this.#unread.length < unreadMax) this.#unread.push({ bytes: Uint8Array.from(bytes), from });
      return;
    }
    this.#counters.datagramsReceived++;
    this.#do(this.#machine.packetReceived(bytes, from, systemClock.steady()));
  }

  async #pauseUntilProven(): Promise<void> {
    if (!this.#proveAlive || this.#unread) return;
    this.#unread = [];
    await this.#proveAlive();
    const unread = this.#unread;
    this.#unread = undefined;
    for (const { bytes, from } of unread) this.#received(bytes, from);
    this.#join();
  }

  get #isActive(): boolean {
    return this.#phase === "listening" && !this.#unread;
  }

  #tick(): void {
    if (!this.#isActive) return;
    const now = systemClock.steady();
    if (this.#machine.nextDeadline() <= now) this.#do(this.#machine.tick(now));
    if (this.#joinsAt <= now) this.#join();
    this.#arm();
  }

  /** Joins the seeds that are due, and schedules the next attempt. */
  #join(): void {
    if (!this.#isActive) return;
    const members = new Set<string>();
    for (const { addr, state } of this.#machine.members())
      if (state === "alive" || state === "suspect") members.add(addr);
    const isMember = (address: string) => members.has(address);
    for (const address of this.#seeds.due(systemClock.steady(), isMember))
      this.#do(this.#machine.join({ address, port: this.options.port }));
    this.#joinsAt = this.#seeds.nextDeadline(isMember);
    this.#arm();
  }

  #arm(): void {
    if (!this.#isActive) return;
    this.#wake.set(Math.min(this.#machine.nextDeadline(), this.#joinsAt));
  }

  #do(actions: readonly MemberlistAction[]): void {
    for (const action of actions) this.#carryOut(action);
    this.#arm();
  }

  #carryOut(action: MemberlistAction): void {
    const at = momentOf(systemClock);
    switch (action.type) {
      case "datagram": {
        const problem = this.#datagrams?.send(action.bytes, action.to);
        if (problem === undefined) this.#counters.datagramsSent++;
        else this.#complaints.add(action.to.address, "unreachable", `cannot send to it: ${problem}`, at);
        return;
      }
      case "stream":
        void this.#ask(action);
        return;
      case "member":
        this.#changed(action.member, action.previous);
        return;
      case "refuted":
        this.#counters.refutations++;
        this.options.log.debug("memberlist: denied to be dead or suspect", { accuser: action.accuser });
        void this.#pauseUntilProven();
        return;
      case "exchanged":
        this.#complaints.settled(action.with.address);
        return;
      case "left":
        this.#left.resolve();
        return;
      default:
        this.#complaints.about(action, at);
    }
  }

  async #ask({
    id,
    to,
    bytes,
    timeoutMs,
    purpose,
  }: Extract<MemberlistAction, { type: "stream" }>): Promise<void> {
    let hasJoined = false;
    try {
      const message = await this.#streams.ask(to, bytes, timeoutMs);
      if (this.#phase !== "listening") return;
      const actions = this.#machine.streamAnswered(id, message, systemClock.steady());
      hasJoined = message.type === "push-pull";
      this.#do(actions);
    } catch (error) {
      this.#machine.streamFailed(id);
      const at = momentOf(systemClock);
      if (error instanceof WireError) this.#complaints.fault(error.fault, to, at);
      else if (purpose === "join" && this.#phase === "listening")
        this.#complaints.add(
          to.address,
          "unreachable",
          `no memberlist answers there: ${errorMessage(error)}`,
          at,
        );
    }
    if (purpose === "join") this.#seeds.tried(to.address, hasJoined, systemClock.steady());
    this.#join();
  }

  #changed(view: MemberView, previous: MemberView["state"] | undefined): void {
    const member = gossipMember(view);
    const { node, address, state } = member;
    if (state !== previous)
      this.options.log.info("memberlist member", { member: node, address, state, was: previous });
    this.#onChange?.({ member });
    // A seed that is no longer a member is tried again.
    if (state === "dead" || state === "left") this.#joinsAt = systemClock.steady();
  }
}

/** Decoded metadata is cached, because every state that the speaker serves lists all members. */
const decoded = new WeakMap<Uint8Array, ReturnType<typeof decodeMetadata>>();

/** Converts a member for users and other threads. */
function gossipMember(view: MemberView): GossipMember {
  const { name, addr, port, meta, vsn, incarnation, state, since, rttMs, accusers } = view;
  const described = decoded.getOrInsertComputed(meta, decodeMetadata);
  return {
    node: name,
    address: addr,
    port,
    state,
    since: wallTimeOf(systemClock, since),
    incarnation,
    protocol: vsn.slice(0, 3),
    ...described,
    rttMs,
    accusers,
  };
}

/**
 * The canonical form, so that a node recognizes its own and other members' addresses; undefined if the text is no
 * address.
 */
function canonicalAddress(text: string): string | undefined {
  const address = parseAddress(text);
  return address && formatAddress(address);
}
