import {
  arpOffsets,
  arpOperation,
  etherTypeArp,
  etherTypeIpv6,
  ndpHopLimit,
  ndpOffsets,
  ndpType,
  nextHeaderIcmpv6,
} from "#core/l2/mod.ts";
import { addressToBytes, type Family, type IpAddress, type Mac, macToBytes } from "#core/net/mod.ts";
import { assemble, type BpfStep, bpfPacketType, ofThisInterface, wholePacket } from "./bpf.ts";
import { memberSteps } from "./bpf_set.ts";

/**
 * Most of the 4,096 steps that a program can have. Requests differ mostly in the target address; a frame whose sender
 * is one of the addresses is a conflict, or another speaker that announces.
 */
const targetStepsMax = 3_200;
const senderStepsMax = 850;

/**
 * Wakes the responder only for relevant frames: ARP of exactly this interface, not meant for another host, that asks
 * for one of the addresses or uses one as sender (RFC 5227 §2.4). With thousands of scattered addresses, frames for
 * some neighbouring addresses pass too. "all" passes every such frame.
 */
export function arpFilter(interfaceIndex: number, addresses: readonly number[] | "all"): Uint8Array {
  return assemble([
    ...ofThisInterface(interfaceIndex, "drop early"),
    { load: 2, at: arpOffsets.etherType },
    { ifEqual: etherTypeArp, matched: "ARP" },
    { label: "drop early" },
    { keep: 0 },
    { label: "ARP" },
    ...(addresses === "all" ? [{ keep: wholePacket }] : byAddress(addresses)),
  ]);
}

/**
 * Stands in for `filter` until that is built again with new addresses. It passes all frames of the interface, except
 * gratuitous ones that `filter` drops: other speakers that get addresses at the same time send thousands of those. So
 * another host's announcement of a new address is missed meanwhile; its requests and answers are not.
 */
export function widenedArpFilter(interfaceIndex: number, filter: Uint8Array): Uint8Array {
  const before = assemble([
    ...ofThisInterface(interfaceIndex, "filter"),
    { load: 2, at: arpOffsets.etherType },
    { ifEqual: etherTypeArp, otherwise: "filter" },
    ...ifGratuitous({ matched: "filter" }),
    { keep: wholePacket },
    { label: "filter" },
  ]);
  // Jumps are relative, so one program can follow another.
  return Buffer.concat([before, filter]);
}

function byAddress(addresses: readonly number[]): BpfStep[] {
  const end = { hit: "hit", miss: "none" };
  return [
    { load: 2, at: arpOffsets.operation },
    { ifEqual: arpOperation.request, matched: "request" },
    ...ifGratuitous({ matched: "request" }),
    { goto: "claim" },
    { label: "request" },
    ...memberSteps(addresses, arpOffsets.targetAddress, targetStepsMax, {
      hit: "hit",
      miss: "other target",
      name: "target",
    }),
    { label: "other target" },
    ...ifGratuitous({ otherwise: "claim" }),
    { keep: 0 },
    { label: "claim" },
    ...memberSteps(addresses, arpOffsets.senderAddress, senderStepsMax, { ...end, name: "sender" }),
    { label: "hit" },
    { keep: wholePacket },
    { label: "none" },
    { keep: 0 },
  ];
}

/** Other speakers announce thousands of addresses. Their frames are filtered by the target, whose table is the more exact. */
function ifGratuitous(labels: { matched: string } | { otherwise: string }): BpfStep[] {
  return [
    { load: 4, at: arpOffsets.senderAddress },
    { copyToX: true },
    { load: 4, at: arpOffsets.targetAddress },
    { ifEqual: "x", ...labels },
  ];
}

const routerType = { solicitation: 133, advertisement: 134 };
const endingStepsMax = 3_900;
/**
 * Addresses come from pools, so they share few upper parts. With more than this, only the last 32 bits are compared.
 */
const prefixesMax = 16;

/**
 * Wakes the responder only for relevant frames: Neighbor Solicitations and Advertisements of exactly this interface,
 * from this link (RFC 4861 §7.1), not meant for another host, that ask for or advertise one of the addresses (16 bytes
 * each). With thousands of scattered addresses, frames for some neighbouring addresses pass too. "all" passes every
 * such frame.
 */
export function ndpFilter(interfaceIndex: number, addresses: readonly Uint8Array[] | "all"): Uint8Array {
  const rest = addresses === "all" ? [{ keep: wholePacket }] : byTarget(addresses);
  return assemble([...ofTypes(interfaceIndex, ndpType), ...rest]);
}

export const neighbourEtherTypes = { ipv4: etherTypeArp, ipv6: etherTypeIpv6 } as const;

/** {@link arpFilter} or {@link ndpFilter}, for a socket that asks for addresses. */
export function neighbourFilter(
  interfaceIndex: number,
  family: Family,
  addresses: readonly IpAddress[],
): Uint8Array {
  if (family === "ipv6") return ndpFilter(interfaceIndex, addresses.map(addressToBytes));
  const numbers = addresses.map(({ value }) => Number(value));
  return arpFilter(interfaceIndex, numbers);
}

/** Like {@link neighbourFilter}, but without the broadcasts by which all other hosts ask for these addresses. */
export function unicastNeighbourFilter(
  interfaceIndex: number,
  family: Family,
  addresses: readonly IpAddress[],
): Uint8Array {
  const packetHost = 0;
  const before = assemble([
    { load: 4, at: bpfPacketType },
    { ifEqual: packetHost, matched: "filter" },
    { keep: 0 },
    { label: "filter" },
  ]);
  return Buffer.concat([before, neighbourFilter(interfaceIndex, family, addresses)]);
}

/** Passes the Ethernet header of every frame of exactly this interface that comes from the MAC address. */
export function senderFilter(interfaceIndex: number, sender: Mac): Uint8Array {
  const mac = Buffer.from(macToBytes(sender));
  return assemble([
    ...ofThisInterface(interfaceIndex, "drop"),
    { load: 4, at: arpOffsets.source },
    { ifEqual: mac.readUInt32BE(0), otherwise: "drop" },
    { load: 2, at: arpOffsets.source + 4 },
    { ifEqual: mac.readUInt16BE(4), otherwise: "drop" },
    { keep: arpOffsets.etherType + 2 },
    { label: "drop" },
    { keep: 0 },
  ]);
}

/** Passes Router Solicitations and Advertisements of exactly this interface, from this link (RFC 4861 §6.1). */
export function routerFilter(interfaceIndex: number): Uint8Array {
  return assemble([...ofTypes(interfaceIndex, routerType), { keep: wholePacket }]);
}

function ofTypes(interfaceIndex: number, types: typeof routerType): BpfStep[] {
  return [
    ...ofThisInterface(interfaceIndex, "drop early"),
    { load: 2, at: ndpOffsets.etherType },
    { ifEqual: etherTypeIpv6, otherwise: "drop early" },
    { load: 1, at: ndpOffsets.nextHeader },
    { ifEqual: nextHeaderIcmpv6, otherwise: "drop early" },
    { load: 1, at: ndpOffsets.hopLimit },
    { ifEqual: ndpHopLimit, otherwise: "drop early" },
    { load: 1, at: ndpOffsets.type },
    { ifEqual: types.solicitation, matched: "NDP" },
    { ifEqual: types.advertisement, matched: "NDP" },
    { label: "drop early" },
    { keep: 0 },
    { label: "NDP" },
  ];
}

function byTarget(addresses: readonly Uint8Array[]): BpfStep[] {
  const words = addresses.map(wordsOf);
  const prefixes = new Map(words.map(([a, b, c]) => [`${a} ${b} ${c}`, [a, b, c] as const]));
  const endings = [...new Set(words.map(([, , , last]) => last))];
  return [
    ...(prefixes.size > prefixesMax ? [] : byPrefix([...prefixes.values()])),
    ...memberSteps(endings, ndpOffsets.target + 12, endingStepsMax, {
      hit: "hit",
      miss: "none",
      name: "target",
    }),
    { label: "hit" },
    { keep: wholePacket },
    { label: "none" },
    { keep: 0 },
  ];
}

function byPrefix(prefixes: readonly (readonly [number, number, number])[]): BpfStep[] {
  return [
    ...prefixes.flatMap((prefix, index): BpfStep[] => [
      ...prefix.flatMap((word, at): BpfStep[] => [
        { load: 4, at: ndpOffsets.target + 4 * at },
        { ifEqual: word, otherwise: `not prefix ${index}` },
      ]),
      { goto: "prefix" },
      { label: `not prefix ${index}` },
    ]),
    { keep: 0 },
    { label: "prefix" },
  ];
}

function wordsOf(address: Uint8Array): [number, number, number, number] {
  const view = new DataView(address.buffer, address.byteOffset, address.byteLength);
  return [view.getUint32(0), view.getUint32(4), view.getUint32(8), view.getUint32(12)];
}
