/* Sends the TCP SYNs and bare ACKs of the delivery check (check_table.ts), and matches the replies to them. */
import { assert } from "#core/bytes/mod.ts";
import { addressToBytes, type IpAddress, type Mac, parseAddress } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { hopLimit, noMac, type Segment, tcpFlag } from "./segment.ts";
import type { CheckPackets, Destination, ReplyCounts } from "./types.ts";

/** How many packets to one destination can be in flight. Each needs its own source port, so that the proxy picks a Pod anew. */
export const sourcePortCount = 16;
/** A packet counts as lost if no reply comes within this time. */
export const replyWithinMs = 250;
/** The limit of packets in flight. It bounds what other speakers can make this one send. */
const openMax = 512;
/**
 * The sender goes on sending for at most this long after its caller's `now`, because heartbeats and BFD wait meanwhile. On a node
 * without spare CPU time, a single packet can take that long.
 */
const sendingMaxMs = 5;
/** This many packets for one destination are sent only after an earlier one got no answer. */
const burstMin = 4;
/** A reset that the checked node generates itself arrives with this TTL or a higher one. */
const linuxTtl = 64;

/** The local address, ports and interface from which packets are sent. */
export interface Source {
  readonly address: Uint8Array;
  readonly ports: readonly number[];
  /** Absent if the packet is routed. */
  readonly link?: { readonly name: string; readonly mac: Mac };
}

/** The sockets that a {@link Sender} uses. */
export interface SenderLinks {
  /** Returns undefined if this node cannot send to the destination. */
  sourceFor(destination: Destination, address: IpAddress): Source | undefined;
  /** Gives later packets new source ports. Replies to the present ports are still received until the next call. */
  renewPorts(): void;
  /** Sends a segment, and returns the current time. On a busy node that may be long after the caller's `now`. */
  send(segment: Segment, source: Source): SteadyMs;
}

interface PendingRun {
  readonly replies: ReplyCounts[];
  readonly done: (replies: ReplyCounts[], now: SteadyMs) => void;
  open: number;
}

interface PacketInFlight {
  readonly segment: Segment;
  readonly source: Source;
  readonly destination: Destination;
  readonly counts: ReplyCounts;
  readonly pending: PendingRun;
  /** Infinity until the packet has been sent. */
  endsAt: SteadyMs;
}

/** A segment that waits for its turn. `packet` is absent for a reset. */
interface Unsent {
  readonly segment: Segment;
  readonly source: Source;
  readonly packet?: PacketInFlight;
}

/**
 * Sends packets and counts the replies. A reset follows each packet, whether it was answered or not. The application
 * therefore never sees a connection, and the node's conntrack forgets which Pod it chose.
 */
export class Sender {
  /** The packets in flight, oldest first, by the sequence number that a reply repeats. */
  readonly #open = new Map<number, PacketInFlight>();
  readonly #unsent: Unsent[] = [];
  #sentAt: SteadyMs = -Infinity;
  #portTurn = 0;
  #renewedAt: SteadyMs = -Infinity;

  constructor(
    private readonly links: SenderLinks,
    private readonly random: () => number,
  ) {}

  /** Whether segments wait for the next {@link tick}. */
  get isSending(): boolean {
    return this.#unsent.length > 0;
  }

  /**
   * Sends the packets. Calls `done` with the reply counts for each entry of `all`, once every packet has a reply or has
   * timed out.
   */
  run(all: readonly CheckPackets[], now: SteadyMs, done: PendingRun["done"]): void {
    // IPVS remembers the Pod of each port in spite of a reset, and may send it there although the Pod is gone.
    if (now - this.#renewedAt >= replyWithinMs && all.some(({ syns, acks }) => syns + acks >= burstMin)) {
      this.links.renewPorts();
      this.#renewedAt = now;
    }
    const pending: PendingRun = { replies: [], done, open: 0 };
    for (const packets of all) pending.replies.push(this.#start(packets, pending));
    if (pending.open === 0) done(pending.replies, now);
    this.#sendSome(now);
  }

  receive(reply: Segment, now: SteadyMs): void {
    const { flags, sequence, acknowledgment, destinationPort } = reply;
    // RFC 9293 §3.10.7.1: a reset for an ACK has that ACK's number as its sequence number.
    const key = flags & tcpFlag.ack ? acknowledgment : sequence + (flags & tcpFlag.syn ? 1 : 0);
    const found = this.#open.get(key);
    if (!found) return;
    const { segment, destination, counts } = found;
    // A router whose next hop is this node sends the SYN back.
    const isOwn = flags === tcpFlag.syn;
    if (isOwn && (!destination.isRouter || reply.sourceMac === segment.sourceMac)) return;
    if (segment.sourcePort !== (isOwn ? reply.sourcePort : destinationPort)) return;
    const kind = isOwn ? "elsewhere" : kindOf(reply, found);
    counts[kind]++;
    const isForwarded = destination.macs.length > 0 && (reply.hops ?? linuxTtl) < linuxTtl;
    if (kind === "refused" && segment.flags === tcpFlag.syn && isForwarded) counts.isClosed = true;
    this.#end(key, found, now);
    this.#sendSome(now);
  }

  nextDeadline(): SteadyMs {
    if (this.isSending) return this.#sentAt;
    for (const { endsAt } of this.#open.values()) return endsAt;
    return Infinity;
  }

  /** Ends the packets that have timed out. Call {@link receive} for all waiting replies first, or they count as lost. */
  tick(now: SteadyMs): void {
    for (const [key, open] of this.#open) {
      if (open.endsAt > now) break;
      this.#end(key, open, now);
    }
    this.#sendSome(now);
  }

  #sendSome(now: SteadyMs): void {
    while (this.#sentAt - now < sendingMaxMs) {
      const next = this.#unsent.shift();
      if (!next) return;
      this.#sentAt = this.links.send(next.segment, next.source);
      if (next.packet) next.packet.endsAt = this.#sentAt + replyWithinMs;
    }
  }

  #start({ destination, syns, acks }: CheckPackets, pending: PendingRun): ReplyCounts {
    const counts = { sent: 0, answered: 0, refused: 0, elsewhere: 0 };
    const address = parseAddress(destination.address);
    const source = address && this.links.sourceFor(destination, address);
    if (!address || !source) return counts;
    const count = Math.min(syns + acks, openMax - this.#open.size);
    for (const sourcePort of this.#freePorts(source, destination).slice(0, count)) {
      const key = this.#unusedKey();
      const isSyn = counts.sent++ < syns;
      const segment = {
        sourceMac: source.link?.mac ?? noMac,
        destinationMac: destination.macs[0] ?? noMac,
        source: source.address,
        destination: addressToBytes(address),
        sourcePort,
        destinationPort: destination.port,
        sequence: isSyn ? key - 1 : key,
        acknowledgment: isSyn ? 0 : key,
        flags: isSyn ? tcpFlag.syn : tcpFlag.ack,
        hops: destination.isRouter && hopLimit + 1,
      };
      const packet = { segment, source, destination, counts, pending, endsAt: Infinity };
      this.#open.set(key, packet);
      this.#unsent.push({ segment, source, packet });
      pending.open++;
    }
    this.#portTurn += counts.sent;
    assert(this.#open.size <= openMax, "other speakers cannot make this one send without a bound");
    return counts;
  }

  /**
   * Returns the unused source ports in rotation. A second SYN from a port in use belongs to the same connection, and gets no
   * SYN-ACK.
   */
  #freePorts({ ports }: Source, { address, port, macs }: Destination): number[] {
    const first = this.#portTurn % ports.length;
    const free = new Set([...ports.slice(first), ...ports.slice(0, first)]);
    for (const { destination, segment } of this.#open.values())
      if (destination.address === address && destination.port === port && destination.macs[0] === macs[0])
        free.delete(segment.sourcePort);
    return [...free];
  }

  #end(key: number, { segment, source, pending }: PacketInFlight, now: SteadyMs): void {
    const wasOpen = this.#open.delete(key);
    assert(wasOpen && pending.open > 0, "each try ends once");
    const reset = { ...segment, sequence: key, acknowledgment: 0, flags: tcpFlag.reset };
    this.#unsent.push({ segment: reset, source });
    if (--pending.open === 0) pending.done(pending.replies, now);
  }

  /** Keys are between 1 and 2^30 - 1, which the runtime stores as small integers. */
  #unusedKey(): number {
    let key = 1 + Math.floor(this.random() * (2 ** 30 - openMax - 1));
    while (this.#open.has(key)) key++;
    return key;
  }
}

function kindOf(
  { flags, source, sourceMac }: Segment,
  { segment, destination }: PacketInFlight,
): "answered" | "refused" | "elsewhere" {
  const isReset = (flags & tcpFlag.reset) !== 0;
  // Without masquerading the endpoint replies directly, from its own address. So the node has translated the SYN.
  const isTranslated = source.some((byte, at) => byte !== segment.destination[at]);
  const isThroughNode =
    destination.macs.length > 0 ? destination.macs.includes(sourceMac) : isReset || sourceMac !== noMac;
  if (!isThroughNode && !isTranslated) return "elsewhere";
  return isReset ? "refused" : "answered";
}
