/** Asking for an address as a client does, and reading the answers. */
import { addressToBytes, type IpAddress, type Mac, macFromBytes, macToBytes } from "#core/net/mod.ts";
import { arpOffsets, arpOperation, decodeArp } from "./arp.ts";
import { etherTypeArp, readU16, sameMacBytes } from "./ethernet.ts";
import { decodeNdp, ndpOffsets, ndpOptionType, ndpType } from "./ndp.ts";
import { arpRequest, ndpSolicitation } from "./probe_frames.ts";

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
