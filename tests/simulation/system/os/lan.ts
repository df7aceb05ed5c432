import { decodeSegment, encodeSegment, type Segment, tcpFlag } from "#core/delivery/mod.ts";
import { noRouting } from "#core/kernel/mod.ts";
import { TablesModel } from "#core/kernel/testing/mod.ts";
import { arpOffsets, ndpOffsets, ndpType } from "#core/l2/mod.ts";
import { addressFromBytes, formatAddress, macToBytes } from "#core/net/mod.ts";
import type { Drop } from "../../../lasting/site.ts";
import { Card, type Plug } from "./card.ts";
import { Process, type Thread } from "./process.ts";
import type { Scheduler } from "./scheduler.ts";
import type { Listener } from "./tcp.ts";

export const gatewayAddress = "192.168.0.1";

export interface UdpPacket {
  readonly payload: Uint8Array;
  readonly from: Host;
  readonly sourcePort: number;
  readonly ttl: number;
}

export interface Noise {
  /** Probabilities for each packet. */
  readonly loss: number;
  readonly duplication: number;
  /** Each packet takes up to this much longer, so packets also overtake each other. */
  readonly delayMs: number;
}

export interface Filter {
  isAbout(address: string, port: number): boolean;
  readonly nodes: readonly string[];
  /** The share of SYNs that the Pods refuse through these nodes. */
  readonly refused?: number;
}

/** True if packets from one host to the other are dropped. */
export type Cut = (from: Host, to: Host) => boolean;

/** What a device does with an ARP or NDP frame at a card. It returns the frame that passes, or undefined if none does. */
export type FrameHook = (card: Card, frame: Uint8Array) => Uint8Array | undefined;

/** A machine. Its first card has its default route, and its address as a node. */
export class Host {
  readonly cards: readonly Card[];
  readonly eth0: Card;
  readonly address: string;
  readonly gateway: string;
  hasPower = true;
  hasNetAdmin = false;
  takeoverDelayMs: number | "auto" = "auto";
  readonly tables = new TablesModel();
  /** The speaker's routing rules, and its routes outside the main table. */
  policy = noRouting;
  /** Its kernel passes SYNs for Services on to a Pod, which answers. */
  isDelivering = true;
  /** It receives no broadcast and no multicast. */
  isDeaf = false;
  /** Its kernel sends no IP packet to the LAN. Packet sockets work. */
  isMisrouted = false;
  /** Chooses the next hop of a flow. Only a router has this function. */
  route: ((address: string, sourcePort: number) => Host | undefined) | undefined;
  /** The packets of the delivery check that it has answered, which its rules count. */
  checks = 0;
  /** The bytes of the load that its rules count, by address. */
  readonly addressBytes = new Map<string, { received: number; sent: number }>();
  /** Each packet from or to this host takes this much longer. */
  delayMs = 0;
  /** How far its wall clock is ahead. */
  clockErrorMs = 0;
  /** The number of processes that were started here. */
  starts = 0;
  /** When the element of the nftables set `held` times out. */
  holdsResetsUntilMs = 0;
  speakerTimeOrigin = 0;

  /** The time by which the elements of nftables sets expire, which is that of the speaker's steady clock. */
  get tableTime(): number {
    return this.speakerTimeOrigin + performance.now();
  }

  /** How much longer than usual each run of `nft` takes. */
  nftDelayMs = 0;
  readonly udpPorts = new Map<number, (packet: UdpPacket) => void>();
  readonly tcpPorts = new Map<number, Listener>();
  readonly linkMonitors = new Set<() => void>();

  /** With only an address, the machine has one card, in 192.168.0.0/16 and fd00::/64. */
  constructor(
    readonly lan: Lan,
    readonly name: string,
    place: string | readonly Plug[],
  ) {
    const flat = {
      ipv4: place,
      ipv6: `fd00::${lan.hosts.size + 1}`,
      prefixLength: 16,
      subnet: 0,
      port: name,
    };
    this.cards = (typeof place === "string" ? [flat] : place).map((plug, at) => new Card(this, at, plug));
    [this.eth0] = this.cards;
    this.address = this.eth0.plug.ipv4;
    this.gateway = `192.168.${this.eth0.plug.subnet}.1`;
    for (const { plug } of this.cards) lan.hosts.set(plug.ipv4, this);
  }

  get ipv6(): string {
    return this.eth0.ipv6;
  }

  cardIn(subnet: number): Card | undefined {
    return this.cards.find(({ plug }) => plug.subnet === subnet);
  }
}

/** The switches with all hosts. A router forwards between subnets. */
export class Lan {
  /** The hosts and their cards, by IPv4 address. */
  readonly hosts = new Map<string, Host>();
  readonly cards = new Map<string, Card>();
  readonly drops = new Set<Drop>();
  readonly cuts = new Set<Cut>();
  /** They drop only datagrams to one port. */
  readonly firewalls = new Set<{ readonly udpPort: number; readonly isCut: Cut }>();
  /** They drop only what one node passes to another, as a switch's source guard does. */
  readonly guards = new Set<Cut>();
  readonly noises = new Set<Noise>();
  /** Addresses that answer through these nodes only. */
  readonly filters = new Set<Filter>();
  /** For each of these addresses, a function that chooses the host to which a new TCP connection leads. */
  readonly clusterIps = new Map<string, (from: Host) => Host | undefined>();
  /** Above 0: the switch drops ARP and NDP that give an address another MAC than the port's. */
  inspections = 0;
  /** Whether node ports answer within a subnet too. They know nothing of the faults that keep a node from delivering. */
  hasLocalNodePorts = false;
  /** Sees every ARP and NDP frame that a host sends. */
  readonly taps: ((from: Host, frame: Uint8Array) => void)[] = [];
  onSend: FrameHook = (_, frame) => frame;
  onReceive: FrameHook = (_, frame) => frame;
  /** Called in the step in which a speaker starts or stops answering for an address. */
  answersChanged: () => void = () => {};
  /** Runs what goes on whatever a process does: packets under way, and the simulator's own work. */
  readonly kernel: Thread;
  /** Whether each stream of packets draws its losses and delays from a sequence of its own, on which other packets have no influence. */
  separatesStreams = false;
  readonly #random: () => number;
  readonly #streams = new Map<string, () => number>();

  constructor(
    readonly scheduler: Scheduler,
    controlPlane: string | readonly Plug[] = "192.168.0.10",
  ) {
    this.#random = scheduler.randomFor("lan");
    this.kernel = new Process("simulator", new Host(this, "control-plane", controlPlane)).main;
  }

  /** Whether IP packets can pass from one host to the other, even if some are lost. */
  reaches(from: Host, to: Host): boolean {
    return this.#routedShare(from, to) > 0;
  }

  /** Whether frames can pass from one card to the other, even if some are lost. */
  connects(from: Card, to: Card): boolean {
    return this.switchedShare(from, to) > 0;
  }

  /** The time that the next IP packet takes; undefined if it is lost. `stream` names the kind of packet, such as its port. */
  transitMs(from: Host, to: Host, stream = "other"): number | undefined {
    return this.#timeFor(this.#routedShare(from, to), from, to.eth0, stream);
  }

  /** The time that the next frame takes; undefined if it is lost. */
  frameMs(from: Card, to: Card, stream = "other"): number | undefined {
    return this.#timeFor(this.switchedShare(from, to), from.host, to, stream);
  }

  /** Hosts talk to each other's first cards, and to the router's card in their own subnet. */
  #routedShare(from: Host, to: Host): number {
    if (from === to) return Number(from.hasPower);
    const { subnet } = (to.route ? from : to).eth0.plug;
    const out = from.cardIn(subnet);
    if (out) return this.switchedShare(out, to.cardIn(subnet));
    const router = this.hosts.get(from.gateway);
    return this.#routedShare(from, router) * this.#routedShare(router, to);
  }

  /** The share of the frames that arrive. */
  switchedShare(from: Card, to: Card): number {
    if (!from.host.hasPower || !to.host.hasPower || !from.hasCarrier || !to.hasCarrier) return 0;
    if (from.plug.subnet !== to.plug.subnet) return 0;
    for (const isCut of this.cuts) if (isCut(from.host, to.host)) return 0;
    let share = from.passing.sent * to.passing.received;
    for (const drop of this.drops)
      if (drop.from.includes(from.plug.port) && drop.to.includes(to.plug.port)) share *= 1 - drop.share;
    return share;
  }

  #timeFor(share: number, from: Host, card: Card, stream: string): number | undefined {
    const to = card.host;
    const random = this.separatesStreams ? this.#randomOf(`${from.name} ${to.name} ${stream}`) : this.#random;
    if (share === 0 || (share < 1 && random() >= share)) return undefined;
    // Every frame changes the card's counter, but only the load and the ordinary traffic have a size.
    if (from !== to) card.bytes.received++;
    let transitMs = 0.1 + 0.2 * random() + (from === to ? 0 : from.delayMs + to.delayMs);
    for (const { loss, delayMs } of this.noises) {
      if (random() < loss) return undefined;
      transitMs += delayMs * random();
    }
    return transitMs;
  }

  #randomOf(stream: string): () => number {
    return this.#streams.getOrInsertComputed(stream, () => this.scheduler.randomFor(stream));
  }

  sendUdp(packet: UdpPacket, address: string, port: number): void {
    const to = this.hosts.get(address);
    if (!to || packet.from.isMisrouted) return;
    for (const { udpPort, isCut } of this.firewalls) if (udpPort === port && isCut(packet.from, to)) return;
    this.#deliver(this.transitMs(packet.from, to, `UDP ${port}`), () => to.udpPorts.get(port)?.(packet));
  }

  /** Sends a frame from a packet socket. */
  sendFrame(from: Card, frame: Uint8Array): void {
    if (!from.hasCarrier) return;
    const segment = decodeSegment(frame);
    if (segment) {
      this.#sendSegment(from, segment);
      return;
    }
    const isAnswer = frame[12] === 0x08 || frame[ndpOffsets.type] === ndpType.advertisement;
    if (this.inspections > 0 && isAnswer && this.announcedIn(frame) !== from.host) return;
    for (const tap of this.taps) tap(from.host, frame);
    this.switchFrame(from, frame);
  }

  switchFrame(from: Card, sent: Uint8Array): void {
    const frame = this.onSend(from, sent);
    if (!frame) return;
    const isMulticast = ((frame[0] ?? 0) & 1) === 1;
    const receivers = isMulticast ? this.cards.values() : [this.cardAt(frame, 0)];
    for (const to of receivers) if (to && to !== from) this.#send(from, to, () => this.#receive(to, frame));
  }

  #receive(to: Card, arrived: Uint8Array): void {
    const frame = this.onReceive(to, arrived);
    if (frame) to.receiveFrame(frame);
  }

  /** The host whose MAC an ARP frame or a Neighbor Advertisement gives. A stand-in gives another node's. */
  announcedIn(frame: Uint8Array): Host | undefined {
    return this.cardAt(frame, frame[12] === 0x08 ? arpOffsets.senderMac : ndpOffsets.options + 2)?.host;
  }

  cardWith(address: string): Card | undefined {
    return this.cards.get(address) ?? this.cards.values().find(({ ipv6 }) => ipv6 === address);
  }

  /** Finds a card by the MAC at an offset. Behind a bridge that rewrites MACs, a card's own MAC finds nothing. */
  cardAt(bytes: Uint8Array, at: number): Card | undefined {
    const card = this.cards.get(bytes.subarray(at + 2, at + 6).join("."));
    const isHidden = card && card.outerMac !== card.mac && bytes[at] !== macToBytes(card.outerMac)[0];
    return isHidden ? undefined : card;
  }

  /** Whether the node passes a SYN on to a Pod. */
  delivers({ name, isDelivering, isMisrouted }: Host, address: string, port: number): boolean {
    return (
      isDelivering &&
      !isMisrouted &&
      this.filters.values().every(({ isAbout, nodes }) => !isAbout(address, port) || nodes.includes(name))
    );
  }

  refusedShare(address: string, port: number): number {
    return this.filters.values().find(({ isAbout }) => isAbout(address, port))?.refused ?? 0;
  }

  /** Sends a segment to a node port, or to a closed port of a Service. Returns false if the destination is not simulated. */
  routeSegment(from: Host, sent: Segment): boolean {
    const to = this.cardWith(formatAddress(addressFromBytes(sent.destination)));
    const isLocal = to && from.cardIn(to.plug.subnet);
    if (
      !to &&
      this.refusedShare(formatAddress(addressFromBytes(sent.destination)), sent.destinationPort) === 1
    ) {
      const reset = replyTo(sent, from.eth0, from.eth0, tcpFlag.reset);
      if (sent.flags === tcpFlag.syn)
        this.#deliver(this.transitMs(from, from), () => from.eth0.receiveFrame(reset));
      return true;
    }
    if (!to || (isLocal && !this.hasLocalNodePorts)) return false;
    if (sent.flags === tcpFlag.reset) return true;
    const answer = this.refusedShare(to.plug.ipv4, sent.destinationPort) === 1 ? tcpFlag.reset : tcpFlag.syn;
    const reply = replyTo(sent, isLocal ? to : this.cards.get(from.gateway), from.eth0, answer);
    this.#deliver(this.transitMs(from, to.host), () =>
      this.#deliver(this.transitMs(to.host, from), () => from.eth0.receiveFrame(reply)),
    );
    return true;
  }

  #sendSegment(from: Card, sent: Segment): void {
    const first = this.cardAt(macToBytes(sent.destinationMac), 0);
    if (!first || sent.flags === tcpFlag.reset) return;
    const address = formatAddress(addressFromBytes(sent.destination));
    const { route } = first.host;
    const to = route ? route(address, sent.sourcePort)?.eth0 : first;
    if (to === from) {
      const back = encodeSegment({ ...sent, sourceMac: first.mac, destinationMac: from.mac });
      this.#send(from, first, () => this.#send(first, from, () => from.receiveFrame(back)));
    }
    if (!to || to === from || !this.reaches(first.host, to.host)) return;
    if (!this.delivers(to.host, address, sent.destinationPort)) return;
    to.host.checks++;
    const isOnLink = to.plug.subnet === from.plug.subnet;
    const refused = this.refusedShare(address, sent.destinationPort);
    const answer = refused > 0 && this.#random() < refused ? tcpFlag.reset : tcpFlag.syn;
    const reply = replyTo(sent, isOnLink ? to : first, from, answer);
    const backMs = () => (isOnLink ? this.frameMs(to, from) : this.transitMs(to.host, from.host));
    this.#send(from, first, () => this.#deliver(backMs(), () => from.receiveFrame(reply)));
  }

  #send(from: Card, to: Card, arrive: () => void): void {
    this.#deliver(this.frameMs(from, to), arrive);
  }

  #deliver(transitMs: number | undefined, arrive: () => void): void {
    if (transitMs === undefined) return;
    this.kernel.after(transitMs, arrive);
    for (const { duplication } of this.noises)
      if (this.#random() < duplication) this.kernel.after(2 * transitMs, arrive);
  }
}

/** A SYN gets the flag `answer`, and any other segment a reset. */
function replyTo(sent: Segment, lastHop: Card, sender: Card, answer: number): Uint8Array {
  return encodeSegment({
    ...{ sourceMac: lastHop.outerMac, source: sent.destination, sourcePort: sent.destinationPort },
    ...{ destinationMac: sender.mac, destination: sent.source, destinationPort: sent.sourcePort },
    ...{ sequence: sent.acknowledgment, acknowledgment: sent.sequence + 1 },
    hops: 63,
    flags: sent.flags === tcpFlag.syn ? answer | tcpFlag.ack : tcpFlag.reset,
  });
}
