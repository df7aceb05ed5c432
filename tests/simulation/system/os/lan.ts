import { decodeSegment, encodeSegment, type Segment, tcpFlag } from "#core/delivery/mod.ts";
import { TablesModel } from "#core/kernel/testing/mod.ts";
import { arpOffsets, ndpOffsets, ndpType } from "#core/l2/mod.ts";
import { addressFromBytes, formatAddress, type Mac, macFromBytes, macToBytes } from "#core/net/mod.ts";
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

/** A machine with one interface, eth0, in 192.168.0.0/16 and fd00::/64. */
export class Host {
  readonly octets: Uint8Array;
  readonly mac: Mac;
  readonly linkLocal: string;
  ipv6: string;
  hasPower = true;
  hasNetAdmin = false;
  takeoverDelayMs: number | undefined;
  readonly tables = new TablesModel();
  hasCarrier = true;
  /** Its kernel passes SYNs for Services on to a Pod, which answers. */
  isDelivering = true;
  /** It receives no broadcast and no multicast. */
  isDeaf = false;
  /** Its kernel sends no IP packet to the LAN. Packet sockets work. */
  isMisrouted = false;
  /** Of a router: the next hop of a flow. */
  route: ((address: string, sourcePort: number) => Host | undefined) | undefined;
  /** The packets of the delivery check that it has answered, which its rules count. */
  checks = 0;
  /** How far its wall clock is ahead. */
  clockErrorMs = 0;
  /** The number of processes that were started here. */
  starts = 0;
  readonly udpPorts = new Map<number, (packet: UdpPacket) => void>();
  readonly tcpPorts = new Map<number, Listener>();
  readonly packetSockets = new Set<(frame: Uint8Array) => void>();
  /** IPv6 multicast groups as hexadecimal text, with the number of their users. */
  readonly groups = new Map<string, number>();
  readonly linkMonitors = new Set<() => void>();

  constructor(
    readonly lan: Lan,
    readonly name: string,
    readonly address: string,
  ) {
    this.octets = Uint8Array.from(address.split("."), Number);
    this.mac = macFromBytes(Uint8Array.from([2, 0, ...this.octets]));
    const suffix = lan.hosts.size + 1;
    this.linkLocal = `fe80::${suffix}`;
    this.ipv6 = `fd00::${suffix}`;
    lan.hosts.set(address, this);
  }

  changeLink(changes: Partial<Pick<Host, "hasCarrier" | "ipv6">>): void {
    Object.assign(this, changes);
    for (const notify of this.linkMonitors) notify();
  }

  receiveFrame(frame: Uint8Array): void {
    if (this.isDeaf && frame[0] & 1) return;
    for (const receive of this.packetSockets) receive(frame);
  }
}

/** One switch with all hosts. */
export class Lan {
  /** By IPv4 address. */
  readonly hosts = new Map<string, Host>();
  readonly cuts = new Set<Cut>();
  /** They drop only datagrams to one port. */
  readonly firewalls = new Set<{ readonly udpPort: number; readonly isCut: Cut }>();
  /** They drop only what one node passes to another, as a switch's source guard does. */
  readonly guards = new Set<Cut>();
  readonly noises = new Set<Noise>();
  /** Addresses that answer through these nodes only. */
  readonly filters = new Set<Filter>();
  /** Above 0: the switch drops ARP and NDP that give an address another MAC than the port's. */
  inspections = 0;
  /** Sees every ARP and NDP frame that a host sends. */
  readonly taps: ((from: Host, frame: Uint8Array) => void)[] = [];
  /** Called in the step in which a speaker starts or stops answering for an address. */
  answersChanged: () => void = () => {};
  /** Runs what goes on whatever a process does: packets under way, and the simulator's own work. */
  readonly kernel: Thread;
  readonly #random: () => number;

  constructor(readonly scheduler: Scheduler) {
    this.#random = scheduler.randomFor("lan");
    this.kernel = new Process("simulator", new Host(this, "control-plane", "192.168.0.10")).main;
  }

  reaches(from: Host, to: Host): boolean {
    if (!from.hasPower || !to.hasPower) return false;
    if (from === to) return true;
    for (const isCut of this.cuts) if (isCut(from, to)) return false;
    return from.hasCarrier && to.hasCarrier;
  }

  /** The time that the next packet takes; undefined if it is lost. */
  transitMs(from: Host, to: Host): number | undefined {
    if (!this.reaches(from, to)) return undefined;
    let transitMs = 0.1 + 0.2 * this.#random();
    for (const { loss, delayMs } of this.noises) {
      if (this.#random() < loss) return undefined;
      transitMs += delayMs * this.#random();
    }
    return transitMs;
  }

  sendUdp(packet: UdpPacket, address: string, port: number): void {
    const to = this.hosts.get(address);
    if (!to || packet.from.isMisrouted) return;
    for (const { udpPort, isCut } of this.firewalls) if (udpPort === port && isCut(packet.from, to)) return;
    this.#send(packet.from, to, () => to.udpPorts.get(port)?.(packet));
  }

  sendFrame(from: Host, frame: Uint8Array): void {
    if (!from.hasCarrier) return;
    const segment = decodeSegment(frame);
    if (segment) {
      this.#sendSegment(from, segment);
      return;
    }
    const isAnswer = frame[12] === 0x08 || frame[ndpOffsets.type] === ndpType.advertisement;
    if (this.inspections > 0 && isAnswer && this.announcedIn(frame) !== from) return;
    for (const tap of this.taps) tap(from, frame);
    const isMulticast = ((frame[0] ?? 0) & 1) === 1;
    const receivers = isMulticast ? this.hosts.values() : [this.hostAt(frame, 0)];
    for (const to of receivers)
      if (to && to !== from && to.packetSockets.size > 0) this.#send(from, to, () => to.receiveFrame(frame));
  }

  /** The host whose MAC an ARP frame or a Neighbor Advertisement gives. A stand-in gives another node's. */
  announcedIn(frame: Uint8Array): Host | undefined {
    return this.hostAt(frame, frame[12] === 0x08 ? arpOffsets.senderMac : ndpOffsets.options + 2);
  }

  /** By the MAC at an offset. A host's MAC ends with its IPv4 address. */
  hostAt(bytes: Uint8Array, at: number): Host | undefined {
    return this.hosts.get(bytes.subarray(at + 2, at + 6).join("."));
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

  #sendSegment(from: Host, sent: Segment): void {
    const first = this.hostAt(macToBytes(sent.destinationMac), 0);
    if (!first || sent.flags === tcpFlag.reset) return;
    const address = formatAddress(addressFromBytes(sent.destination));
    const to = first.route ? first.route(address, sent.sourcePort) : first;
    if (to === from) {
      const back = encodeSegment({ ...sent, sourceMac: first.mac, destinationMac: from.mac });
      this.#send(from, first, () => this.#send(first, from, () => from.receiveFrame(back)));
    }
    if (!to || to === from || !this.reaches(first, to) || !this.delivers(to, address, sent.destinationPort))
      return;
    to.checks++;
    const isSyn = sent.flags === tcpFlag.syn;
    const refused = this.refusedShare(address, sent.destinationPort);
    const answer = refused > 0 && this.#random() < refused ? tcpFlag.reset : tcpFlag.syn;
    const reply = encodeSegment({
      ...{ sourceMac: to.mac, source: sent.destination, sourcePort: sent.destinationPort },
      ...{ destinationMac: from.mac, destination: sent.source, destinationPort: sent.sourcePort },
      ...{ sequence: sent.acknowledgment, acknowledgment: sent.sequence + 1 },
      hops: 63,
      flags: isSyn ? answer | tcpFlag.ack : tcpFlag.reset,
    });
    this.#send(from, first, () => this.#send(to, from, () => from.receiveFrame(reply)));
  }

  #send(from: Host, to: Host, arrive: () => void): void {
    const transitMs = this.transitMs(from, to);
    if (transitMs === undefined) return;
    this.kernel.after(transitMs, arrive);
    for (const { duplication } of this.noises)
      if (this.#random() < duplication) this.kernel.after(2 * transitMs, arrive);
  }
}
