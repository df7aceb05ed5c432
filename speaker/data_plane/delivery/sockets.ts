/*
 * The raw sockets on which the delivery check sends its TCP segments and receives the replies
 * (core/delivery/sender.ts).
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */
import {
  type Destination,
  decodeLocal,
  decodeSegment,
  decodeTunnelled,
  encodeSegment,
  ethernetBytes,
  type Segment,
  type Source as SegmentSource,
  type SenderLinks,
  sourcePortCount,
} from "#core/delivery/mod.ts";
import type { Link } from "#core/l2/mod.ts";
import {
  addressInField,
  addressToBytes,
  type Family,
  type IpAddress,
  isLinkLocalPrefix,
  parseAddress,
  parseAddresses,
  prefixContains,
} from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import {
  everyEtherType,
  LocalTcpReplies,
  loopbackIndex,
  MemoryBlock,
  PacketSocket,
  SystemError,
  TcpProbePorts,
  tcpReplyFilter,
} from "#io/mod.ts";
import type { Source } from "../loop.ts";
import type { UsableLink } from "../port_protocol.ts";
import type { Problems } from "../problems.ts";

const frameBytesMax = 128;
/** How many frames are read from each interface in one turn of the loop. */
const turnBudget = 64;
/** This is more than the replies to all packets that can be in flight. */
const backlogMax = 1_024;

/** The callbacks of the sockets' owner. */
export interface SocketsUser {
  receive(segment: Segment, now: SteadyMs): void;
  /** The set of file descriptors changed. */
  changed(): void;
}

interface LinkSocket {
  readonly socket: PacketSocket;
  readonly index: number;
  readonly isTunnel: boolean;
}

interface ReplyReader {
  readonly fd: number;
  next(): Uint8Array | undefined;
  decode(bytes: Uint8Array): Segment | undefined;
}

/**
 * The sockets are opened when the first packet is sent. There is one on every usable interface and every tunnel, because a
 * routed reply may come on any of them.
 */
export class DeliverySockets implements SenderLinks {
  readonly #ports = new Map<Family, TcpProbePorts>();
  /** The previous source ports, from which packets may still be in flight. */
  #earlierPorts: TcpProbePorts[] = [];
  /** The packet sockets, by the name of their interface. */
  readonly #sockets = new Map<string, LinkSocket>();
  /** The sockets for local replies, which are open only while the node checks a Service itself. */
  readonly #local = new Map<Family, LocalTcpReplies>();
  readonly #block = new MemoryBlock(2 * frameBytesMax);
  readonly #received = this.#block.carve(frameBytesMax);
  readonly #sent = this.#block.carve(frameBytesMax);
  #links: readonly UsableLink[] = [];
  #replyLinks: readonly Link[] = [];

  constructor(
    private readonly user: SocketsUser,
    private readonly problems: Problems,
    private readonly now: () => SteadyMs,
  ) {}

  sources(): Source[] {
    return this.#readers().map((reader) => ({
      fd: reader.fd,
      serve: (now: SteadyMs) => this.#serve(reader, turnBudget, now),
    }));
  }

  /** Reads all waiting replies, including those that have arrived since the loop's poll or exceeded a turn's budget. */
  readBacklog(now: SteadyMs): void {
    for (const reader of this.#readers()) this.#serve(reader, backlogMax, now);
  }

  setLinks(usable: readonly UsableLink[], all: readonly Link[]): void {
    this.#links = usable;
    this.#replyLinks = [
      ...usable,
      ...all.filter(({ mac, isUp, index }) => mac === "" && isUp && index !== loopbackIndex),
    ];
    for (const [name, { socket, index }] of this.#sockets) {
      if (this.#replyLinks.some((link) => link.name === name && link.index === index)) continue;
      socket.close();
      this.#sockets.delete(name);
      this.user.changed();
    }
  }

  sourceFor({ from, macs, isOwn }: Destination, to: IpAddress): SegmentSource | undefined {
    const link = macs.length > 0 ? this.#links.find(({ name }) => name === from) : undefined;
    const address = link ? sourceOn(link, to) : parseAddress(from);
    if (address?.family !== to.family) return undefined;
    const ports = this.#open(address.family, isOwn)?.ports;
    return ports && { address: addressToBytes(address), ports, link };
  }

  renewPorts(): void {
    for (const ports of this.#earlierPorts) ports.close();
    this.#earlierPorts = [...this.#ports.values()];
    this.#ports.clear();
  }

  /** A packet that cannot be sent counts as lost. */
  send(segment: Segment, { link }: SegmentSource): SteadyMs {
    const frame = encodeSegment(segment).subarray(link ? 0 : ethernetBytes);
    this.#sent.bytes.set(frame);
    if (link) this.#sockets.get(link.name)?.socket.send(this.#sent, frame.length);
    else {
      const destination = addressInField(segment.destination);
      this.#open(destination.family)?.send(this.#sent, frame.length, destination);
    }
    return this.now();
  }

  get isResting(): boolean {
    return this.#local.size === 0;
  }

  /** Closes the sockets for local replies. Call it when no packet is in flight. */
  rest(): void {
    if (this.isResting) return;
    for (const socket of this.#local.values()) socket.close();
    this.#local.clear();
    this.user.changed();
  }

  close(): void {
    this.rest();
    this.setLinks([], []);
    for (const ports of this.#allPorts()) ports.close();
  }

  #open(family: Family, isOwn = false): TcpProbePorts | undefined {
    try {
      if (isOwn && !this.#local.has(family)) {
        this.#local.set(family, new LocalTcpReplies(family));
        this.user.changed();
      }
      if (!this.#ports.has(family)) {
        this.#ports.set(family, new TcpProbePorts(family, sourcePortCount));
        for (const { socket, index, isTunnel } of this.#sockets.values())
          socket.attach(this.#filter(index, isTunnel));
      }
      for (const { name, index, mac } of this.#replyLinks) {
        if (this.#sockets.has(name)) continue;
        const isTunnel = mac === "";
        const socket = new PacketSocket(name, index, everyEtherType, this.#filter(index, isTunnel));
        this.#sockets.set(name, { socket, index, isTunnel });
        this.user.changed();
      }
      return this.#ports.get(family);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      this.problems.report(`Cannot check other nodes: ${error.message}`, this.now());
      return undefined;
    }
  }

  #allPorts(): TcpProbePorts[] {
    return [...this.#ports.values(), ...this.#earlierPorts];
  }

  #filter(index: number, isTunnel: boolean): Uint8Array {
    const ports = this.#allPorts().flatMap((each) => each.ports);
    return tcpReplyFilter(index, ports, isTunnel);
  }

  #readers(): ReplyReader[] {
    const into = this.#received;
    return [
      ...Array.from(this.#sockets.values(), ({ socket, isTunnel }) => ({
        fd: socket.fd,
        next: () => into.bytes.subarray(0, Math.max(0, socket.receive(into))),
        decode: isTunnel ? decodeTunnelled : decodeSegment,
      })),
      ...Array.from(this.#local.values(), (socket) => ({
        fd: socket.fd,
        next: () => socket.receive(into),
        decode: decodeLocal,
      })),
    ];
  }

  #serve({ next, decode }: ReplyReader, budget: number, now: SteadyMs): void {
    for (let count = 0; count < budget; count++) {
      const bytes = next();
      if (!bytes?.length) return;
      const segment = decode(bytes);
      if (segment) this.user.receive(segment, now);
    }
  }
}

/** Returns the interface's source address for a destination. An address in the destination's subnet is preferred. */
export function sourceOn(
  { connected, addresses }: UsableLink,
  destination: IpAddress,
): IpAddress | undefined {
  const subnets = connected.filter(
    (prefix) => prefix.address.family === destination.family && !isLinkLocalPrefix(prefix),
  );
  const subnet = subnets.find((prefix) => prefixContains(prefix, destination)) ?? subnets[0];
  return parseAddresses(addresses).find((address) => subnet && prefixContains(subnet, address));
}
