/* Encodes and decodes the raw TCP segments of the delivery check, together with their IP and Ethernet headers. */
import { addToChecksum, foldChecksum, Reader, Writer } from "#core/bytes/mod.ts";
import { type Mac, macFromBytes, macToBytes } from "#core/net/mod.ts";

/** The TCP control bits of RFC 9293 §3.1. */
export const tcpFlag = { syn: 0x02, reset: 0x04, ack: 0x10 } as const;
/** The length of an Ethernet header. */
export const ethernetBytes = 14;

/** A TCP segment in an Ethernet frame. Addresses have 4 or 16 bytes. */
export interface Segment {
  readonly sourceMac: Mac;
  readonly destinationMac: Mac;
  readonly source: Uint8Array;
  readonly destination: Uint8Array;
  readonly sourcePort: number;
  readonly destinationPort: number;
  readonly sequence: number;
  readonly acknowledgment: number;
  readonly flags: number;
  /** The TTL or hop limit. The default is {@link hopLimit}. */
  readonly hops?: number;
  /** The payload of a segment that is sent. The decoders leave it out. */
  readonly data?: Uint8Array;
}

const etherType = { ipv4: 0x0800, ipv6: 0x86dd } as const;
const headerBytes = { ipv4: 20, ipv6: 40, tcp: 20 } as const;
const tcp = 6;
/**
 * The TTL of the check's packets, by which the traffic counters leave them out. Clients start at 64, 128 or 255, so none
 * arrives with it.
 */
export const hopLimit = 77;
/** The placeholder for a MAC address that is not known. */
export const noMac: Mac = "00:00:00:00:00:00";
const dontFragment = 0x4000;
/** A SYN looks like a client's, because firewalls drop those without this option: MSS 1220 (RFC 9293 §3.7.1). */
const mssOption = Uint8Array.of(2, 4, 0x04, 0xc4);

/** Returns the whole Ethernet frame. */
export function encodeSegment(segment: Segment): Uint8Array {
  const { source, destination, hops = hopLimit } = segment;
  const body = tcpBytes(segment);
  const frame = new Writer(ethernetBytes + headerBytes.ipv6 + body.length)
    .bytes(macToBytes(segment.destinationMac))
    .bytes(macToBytes(segment.sourceMac));
  if (source.length === 4) {
    const header = new Writer(headerBytes.ipv4).u16(0x4500).u16(headerBytes.ipv4 + body.length);
    header.u16(0).u16(dontFragment).u8(hops).u8(tcp).u16(0).bytes(source).bytes(destination);
    frame.u16(etherType.ipv4).bytes(withChecksum(header.finish(), 10, 0));
  } else {
    frame.u16(etherType.ipv6).u32(0x6000_0000).u16(body.length).u8(tcp).u8(hops);
    frame.bytes(source).bytes(destination);
  }
  return frame.bytes(body).finish();
}

/**
 * Decodes an Ethernet frame. Returns undefined unless it is TCP without IP options or extension headers. Checksums are not
 * verified, because they may be offloaded to the network card.
 */
export function decodeSegment(frame: Uint8Array): Segment | undefined {
  if (frame.length < ethernetBytes + headerBytes.ipv4 + headerBytes.tcp) return undefined;
  const reader = new Reader(frame);
  const [destinationMac, sourceMac] = [macFromBytes(reader.bytes(6)), macFromBytes(reader.bytes(6))];
  const type = reader.u16();
  const isIpv4 = type === etherType.ipv4;
  const fixed = reader.bytes(isIpv4 ? 12 : 8);
  const addressBytes = isIpv4 ? 4 : 16;
  const isTcp = isIpv4 ? fixed[0] === 0x45 && fixed[9] === tcp : type === etherType.ipv6 && fixed[6] === tcp;
  if (!isTcp || reader.remaining < 2 * addressBytes + headerBytes.tcp) return undefined;
  return {
    sourceMac,
    destinationMac,
    hops: fixed[isIpv4 ? 8 : 7],
    source: reader.bytes(addressBytes),
    destination: reader.bytes(addressBytes),
    ...tcpFields(reader),
  };
}

function tcpFields(reader: Reader) {
  return {
    sourcePort: reader.u16(),
    destinationPort: reader.u16(),
    sequence: reader.u32(),
    acknowledgment: reader.u32(),
    flags: reader.u16() & 0xff,
  };
}

/** Decodes a bare TCP header, as a local socket delivers it. The addresses are left empty. */
export function decodeLocal(header: Uint8Array): Segment | undefined {
  if (header.length < headerBytes.tcp) return undefined;
  const none = new Uint8Array(0);
  return {
    sourceMac: noMac,
    destinationMac: noMac,
    source: none,
    destination: none,
    ...tcpFields(new Reader(header)),
  };
}

/** Decodes an IP packet from an interface without MAC addresses, such as a tunnel. */
export function decodeTunnelled(packet: Uint8Array): Segment | undefined {
  const type = (packet[0] ?? 0) >> 4 === 4 ? etherType.ipv4 : etherType.ipv6;
  const frame = new Writer(ethernetBytes + packet.length).bytes(macToBytes(noMac)).bytes(macToBytes(noMac));
  return decodeSegment(frame.u16(type).bytes(packet).finish());
}

function tcpBytes(segment: Segment): Uint8Array {
  const { source, destination, flags, data = new Uint8Array(0) } = segment;
  const options = flags === tcpFlag.syn ? mssOption : new Uint8Array(0);
  const length = headerBytes.tcp + options.length + data.length;
  const header = new Writer(length).u16(segment.sourcePort).u16(segment.destinationPort);
  header.u32(segment.sequence).u32(segment.acknowledgment);
  header.u8(((length - data.length) / 4) << 4).u8(flags);
  // These are the window, the checksum and the urgent pointer.
  header.u16(0xffff).u16(0).u16(0).bytes(options).bytes(data);
  const pseudoHeader = addToChecksum(tcp + length, source, 0, source.length);
  return withChecksum(header.finish(), 16, addToChecksum(pseudoHeader, destination, 0, destination.length));
}

function withChecksum(bytes: Uint8Array, at: number, sum: number): Uint8Array {
  const checksum = ~foldChecksum(addToChecksum(sum, bytes, 0, bytes.length));
  bytes[at] = checksum >> 8;
  bytes[at + 1] = checksum;
  return bytes;
}
