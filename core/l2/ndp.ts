import { addToChecksum, foldChecksum, Reader, Writer } from "#core/bytes/mod.ts";
import {
  addressInField,
  addressToBytes,
  type IpAddress,
  type Mac,
  macFromBytes,
  macToBytes,
} from "#core/net/mod.ts";
import { etherTypeIpv6, readU16, readU32 } from "./ethernet.ts";
import { ipv6Bytes, isMulticast, isSolicitedNode, isUnspecified } from "./ipv6_groups.ts";

/**
 * A Neighbor Solicitation or Advertisement (RFC 4861 §4.3, §4.4) right after an IPv6 header (RFC 8200 §3) in an
 * Ethernet frame, offsets from the start of the frame:
 *
 *  0 Ethernet destination 6 | 6 source 6 | 12 EtherType 0x86dd
 * 14 version 6, traffic class, flow label (u32) | 18 payload length (u16) | 20 next header 58 | 21 hop limit 255
 * 22 source address 16 | 38 destination address 16
 * 54 type 135 or 136 | 55 code 0 | 56 checksum (u16) | 58 R S O and 29 reserved bits (u32) | 62 target address 16
 * 78 options: type u8 | length u8, in units of 8 bytes, these two included | value
 */
export const ndpOffsets = {
  destination: 0,
  source: 6,
  etherType: 12,
  version: 14,
  payloadLength: 18,
  nextHeader: 20,
  hopLimit: 21,
  sourceAddress: 22,
  destinationAddress: 38,
  type: 54,
  code: 55,
  checksum: 56,
  flags: 58,
  target: 62,
  options: 78,
} as const;

/** ICMPv6 types (RFC 4861 §4.3, §4.4). */
export const ndpType = { solicitation: 135, advertisement: 136 } as const;
export const nextHeaderIcmpv6 = 58;
/** A packet with this hop limit cannot have crossed a router (RFC 4861 §7.1). */
export const ndpHopLimit = 255;
/** Bits in the first byte of an advertisement's flags. */
export const ndpFlag = { router: 0x80, solicited: 0x40, override: 0x20 } as const;
/** RFC 4861 §4.6.1; RFC 3971 §5.3.2 for the nonce. Other options are kept as they are. */
export const ndpOptionType = { sourceLinkLayer: 1, targetLinkLayer: 2, nonce: 14 } as const;
/** Fills an option of one unit exactly, which is also the minimum (RFC 3971 §5.3.2). */
export const nonceBytes = 6;
/** ICMPv6 header, flags and target. */
export const messageBytesMin = 24;
export const optionUnitBytes = 8;

/** Why a frame is not a valid message (RFC 4861 §7.1.1 and §7.1.2), in the order of the checks. */
export const ndpFaults = {
  short: "the frame ends before the message does",
  "not-ndp": "the frame is not a Neighbor Solicitation or Advertisement right after an IPv6 header",
  "hop-limit": "the hop limit is not 255: the message may come from beyond the link",
  code: "the ICMPv6 code is not 0",
  length: "the ICMPv6 message is shorter than 24 bytes",
  option: "an option has length 0 or goes beyond the message",
  checksum: "the ICMPv6 checksum is wrong",
  "multicast-target": "the target is a multicast address",
  "multicast-source": "the source is a multicast address",
  "unspecified-source":
    "the source is unspecified, but the destination is not a solicited-node group, or a source link-layer option is there",
  "solicited-multicast": "an advertisement to a group says that it was solicited",
} as const;
export type NdpFault = keyof typeof ndpFaults;

/** Checks the first `length` bytes as an NDP message; undefined if they are valid. Allocates nothing. */
export function ndpFault(frame: Uint8Array, length: number): NdpFault | undefined {
  if (length < ndpOffsets.options) return "short";
  if (readU16(frame, ndpOffsets.etherType) !== etherTypeIpv6) return "not-ndp";
  if ((frame[ndpOffsets.version] as number) >> 4 !== 6) return "not-ndp";
  if (frame[ndpOffsets.nextHeader] !== nextHeaderIcmpv6) return "not-ndp";
  const type = frame[ndpOffsets.type];
  if (type !== ndpType.solicitation && type !== ndpType.advertisement) return "not-ndp";
  if (frame[ndpOffsets.hopLimit] !== ndpHopLimit) return "hop-limit";
  if (frame[ndpOffsets.code] !== 0) return "code";
  const payloadBytes = readU16(frame, ndpOffsets.payloadLength);
  if (payloadBytes < messageBytesMin) return "length";
  const end = ndpOffsets.type + payloadBytes;
  if (end > length) return "short";
  for (let at: number = ndpOffsets.options; at < end; ) {
    const units = at + 1 < end ? (frame[at + 1] as number) : 0;
    if (units === 0 || at + units * optionUnitBytes > end) return "option";
    at += units * optionUnitBytes;
  }
  if (ndpChecksum(frame) !== 0xffff) return "checksum";
  if (isMulticast(frame, ndpOffsets.target)) return "multicast-target";
  if (isMulticast(frame, ndpOffsets.sourceAddress)) return "multicast-source";
  if (type === ndpType.advertisement) {
    const isSolicited = ((frame[ndpOffsets.flags] as number) & ndpFlag.solicited) !== 0;
    return isSolicited && isMulticast(frame, ndpOffsets.destinationAddress)
      ? "solicited-multicast"
      : undefined;
  }
  if (!isUnspecified(frame, ndpOffsets.sourceAddress)) return undefined;
  const isToGroup = isSolicitedNode(frame, ndpOffsets.destinationAddress);
  const names = findOption(frame, ndpOptionType.sourceLinkLayer);
  return isToGroup && names === undefined ? undefined : "unspecified-source";
}

/** Offset of the first option of a type in a valid message. */
export function findOption(frame: Uint8Array, type: number): number | undefined {
  const end = ndpOffsets.type + readU16(frame, ndpOffsets.payloadLength);
  for (let at: number = ndpOffsets.options; at < end; at += (frame[at + 1] as number) * optionUnitBytes)
    if (frame[at] === type) return at;
  return undefined;
}

/** Sets the checksum of a message whose length field is right. */
export function writeNdpChecksum(frame: Uint8Array): void {
  frame[ndpOffsets.checksum] = 0;
  frame[ndpOffsets.checksum + 1] = 0;
  const checksum = ~ndpChecksum(frame) & 0xffff;
  frame[ndpOffsets.checksum] = checksum >>> 8;
  frame[ndpOffsets.checksum + 1] = checksum & 0xff;
}

/** Covers the pseudo-header (RFC 8200 §8.1) and the message; 0xffff if the message contains the correct checksum. */
function ndpChecksum(frame: Uint8Array): number {
  const payloadBytes = readU16(frame, ndpOffsets.payloadLength);
  const end = ndpOffsets.type + payloadBytes;
  return foldChecksum(addToChecksum(payloadBytes + nextHeaderIcmpv6, frame, ndpOffsets.sourceAddress, end));
}

export interface NdpOption {
  type: number;
  /** 8n - 2 bytes. */
  value: Uint8Array;
}

export interface NdpFrame {
  destination: Mac;
  source: Mac;
  /** Traffic class and flow label: the lower 28 bits of the first word. */
  trafficClassAndFlow: number;
  sourceAddress: IpAddress;
  destinationAddress: IpAddress;
  type: (typeof ndpType)[keyof typeof ndpType];
  /** All 32 bits; unused in a solicitation. The named ones are {@link ndpFlag} << 24. */
  flags: number;
  target: IpAddress;
  options: readonly NdpOption[];
  /** Bytes after the IPv6 packet in the frame. */
  trailer: Uint8Array;
}

/** Reads a frame, or returns what is wrong with it. */
export function decodeNdp(frame: Uint8Array): NdpFrame | NdpFault {
  const fault = ndpFault(frame, frame.length);
  if (fault) return fault;
  const end = ndpOffsets.type + readU16(frame, ndpOffsets.payloadLength);
  const options = new Reader(frame, ndpOffsets.options, end);
  const addressAt = (at: number) => addressInField(frame.subarray(at, at + ipv6Bytes));
  return {
    destination: macFromBytes(frame),
    source: macFromBytes(frame.subarray(ndpOffsets.source)),
    trafficClassAndFlow: readU32(frame, ndpOffsets.version) & 0x0fffffff,
    sourceAddress: addressAt(ndpOffsets.sourceAddress),
    destinationAddress: addressAt(ndpOffsets.destinationAddress),
    type: frame[ndpOffsets.type] as NdpFrame["type"],
    flags: readU32(frame, ndpOffsets.flags),
    target: addressAt(ndpOffsets.target),
    options: options.many(() => ({
      type: options.u8(),
      value: options.bytes(options.u8() * optionUnitBytes - 2),
    })),
    trailer: frame.subarray(end),
  };
}

/** Writes a frame with its lengths and its checksum. */
export function encodeNdp(frame: NdpFrame): Uint8Array {
  const optionBytes = frame.options.reduce((sum, { value }) => sum + value.length + 2, 0);
  const writer = new Writer(ndpOffsets.options + optionBytes + frame.trailer.length)
    .bytes(macToBytes(frame.destination))
    .bytes(macToBytes(frame.source))
    .u16(etherTypeIpv6)
    .u32(0x60000000 + frame.trafficClassAndFlow)
    .u16(messageBytesMin + optionBytes)
    .u8(nextHeaderIcmpv6)
    .u8(ndpHopLimit)
    .bytes(addressToBytes(frame.sourceAddress))
    .bytes(addressToBytes(frame.destinationAddress))
    .u8(frame.type)
    .u8(0)
    .u16(0)
    .u32(frame.flags)
    .bytes(addressToBytes(frame.target));
  for (const { type, value } of frame.options)
    writer
      .u8(type)
      .u8((value.length + 2) / optionUnitBytes)
      .bytes(value);
  const bytes = writer.bytes(frame.trailer).finish();
  writeNdpChecksum(bytes);
  return bytes;
}
