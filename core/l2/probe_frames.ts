import {
  addressInField,
  addressToBytes,
  broadcastMac,
  type IpAddress,
  type Mac,
  macFromBytes,
  macToBytes,
} from "#core/net/mod.ts";
import { arpOffsets, arpOperation, decodeArp, encodeArp, type Ipv4Number } from "./arp.ts";
import { etherTypeArp, readU16, readU32, sameMacBytes } from "./ethernet.ts";
import { allNodes, ipv6Bytes, solicitedNodeGroup } from "./ipv6_groups.ts";
import { decodeNdp, encodeNdp, type NdpOption, ndpOffsets, ndpOptionType, ndpType } from "./ndp.ts";

/** An ARP probe: the sender address is 0.0.0.0, so that no cache changes (RFC 5227 §2.1.1). */
export function arpProbe(mac: Mac, address: Ipv4Number): Uint8Array {
  return arpRequest(mac, 0, address);
}

export function arpRequest(
  mac: Mac,
  from: Ipv4Number,
  address: Ipv4Number,
  targetMac: Mac = "00:00:00:00:00:00",
): Uint8Array {
  return encodeArp({
    destination: broadcastMac,
    source: mac,
    operation: arpOperation.request,
    senderMac: mac,
    senderAddress: from,
    targetMac,
    targetAddress: address,
    trailer: new Uint8Array(0),
  });
}

/**
 * A probe for duplicate address detection: sent from the unspecified address to the solicited-node group (RFC 4862
 * §5.4.2), with a nonce that identifies it if a switch sends it back (RFC 7527 §4.1).
 */
export function ndpProbe(mac: Mac, target: Uint8Array, nonce: Uint8Array): Uint8Array {
  const unspecified = { family: "ipv6", value: 0n } as const;
  return solicitation(mac, unspecified, target, { type: ndpOptionType.nonce, value: nonce });
}

/** The Neighbor Solicitation of a host that wants to reach the address (RFC 4861 §7.2.2). */
export function ndpSolicitation(mac: Mac, from: IpAddress, target: Uint8Array): Uint8Array {
  return solicitation(mac, from, target, { type: ndpOptionType.sourceLinkLayer, value: macToBytes(mac) });
}

export function neighbourRequest(mac: Mac, from: IpAddress, address: IpAddress): Uint8Array {
  return address.family === "ipv4"
    ? arpRequest(mac, Number(from.value), Number(address.value))
    : ndpSolicitation(mac, from, addressToBytes(address));
}

/** Turns a request into one that only the neighbour with this MAC receives (RFC 1122 §2.3.2.1; RFC 4861 §7.3.3). */
export function unicastRequest(request: Uint8Array, destination: Mac): Uint8Array {
  const ndp = decodeNdp(request);
  if (typeof ndp !== "string") return encodeNdp({ ...ndp, destination, destinationAddress: ndp.target });
  const frame = request.slice();
  frame.set(macToBytes(destination));
  return frame;
}

/**
 * An answer from `source` that gives the address another host's MAC, sent to one neighbour. It creates no cache entry
 * there (RFC 826; RFC 4861 §7.2.5), and needs none of the neighbour's addresses.
 */
export function unaskedAnswer(source: Mac, destination: Mac, address: IpAddress, mac: Mac): Uint8Array {
  if (address.family === "ipv4")
    return encodeArp({
      destination,
      source,
      operation: arpOperation.reply,
      senderMac: mac,
      senderAddress: Number(address.value),
      targetMac: destination,
      targetAddress: Number(address.value),
      trailer: new Uint8Array(0),
    });
  return encodeNdp({
    destination,
    source,
    trafficClassAndFlow: 0,
    sourceAddress: address,
    destinationAddress: addressInField(allNodes),
    type: ndpType.advertisement,
    flags: 0,
    target: address,
    options: [{ type: ndpOptionType.targetLinkLayer, value: macToBytes(mac) }],
    trailer: new Uint8Array(0),
  });
}

function solicitation(mac: Mac, from: IpAddress, target: Uint8Array, option: NdpOption): Uint8Array {
  const group = solicitedNodeGroup(target);
  return encodeNdp({
    // RFC 2464 §7: 33:33 and the group's last four bytes.
    destination: macFromBytes(Uint8Array.from([0x33, 0x33, ...group.subarray(ipv6Bytes - 4)])),
    source: mac,
    trafficClassAndFlow: 0,
    sourceAddress: from,
    destinationAddress: addressInField(group),
    type: ndpType.solicitation,
    flags: 0,
    target: addressInField(target),
    options: [option],
    trailer: new Uint8Array(0),
  });
}

/** In fields that receivers ignore: ARP's target MAC, from the range for documentation (RFC 7042 §2.1.2), and IPv6's flow label. */
const marks = { mac: "00:00:5e:00:53:4d", flow: 77, flowAt: ndpOffsets.version + 2 };
const markBytes = macToBytes(marks.mac);

/** A request of the delivery check. It is marked, so that the counters can leave it out. */
export function checkRequest(mac: Mac, from: IpAddress, address: IpAddress): Uint8Array {
  if (address.family === "ipv6")
    return ndpSolicitation(mac, from, addressToBytes(address)).with(marks.flowAt + 1, marks.flow);
  return arpRequest(mac, Number(from.value), Number(address.value), marks.mac);
}

/** For a valid request. Allocates nothing. */
export function isCheckRequest(frame: Uint8Array): boolean {
  return readU16(frame, arpOffsets.etherType) === etherTypeArp
    ? sameMacBytes(frame, arpOffsets.targetMac, markBytes, 0)
    : readU16(frame, marks.flowAt) === marks.flow;
}

/**
 * Who has sent a valid request. ARP also shows a host that probes for the address, and one that announces it. Allocates nothing.
 */
export function requesterOf(frame: Uint8Array): "check" | "prober" | "announcer" | "client" {
  if (isCheckRequest(frame)) return "check";
  if (readU16(frame, arpOffsets.etherType) !== etherTypeArp) return "client";
  const sender = readU32(frame, arpOffsets.senderAddress);
  if (sender === 0) return "prober";
  return sender === readU32(frame, arpOffsets.targetAddress) ? "announcer" : "client";
}

/** The address that a frame of ARP or NDP asks or answers for, with the MAC of the asker or that of the answer. */
export function readNeighbourFrame(
  frame: Uint8Array,
): { address: IpAddress; mac: Mac; isAnswer: boolean } | undefined {
  const arp = decodeArp(frame);
  if (typeof arp !== "string") {
    const isAnswer = arp.operation === arpOperation.reply;
    const value = BigInt(isAnswer ? arp.senderAddress : arp.targetAddress);
    return { address: { family: "ipv4", value }, mac: arp.senderMac, isAnswer };
  }
  const ndp = decodeNdp(frame);
  if (typeof ndp === "string") return undefined;
  const option = ndp.options.find(({ type }) => type === ndpOptionType.targetLinkLayer);
  const mac = option ? macFromBytes(option.value.subarray(0, 6)) : ndp.source;
  return { address: ndp.target, mac, isAnswer: ndp.type === ndpType.advertisement };
}
