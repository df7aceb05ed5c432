import { arpFrameBytes, arpOffsets, arpOperation, isIpv4OverEthernet } from "./arp.ts";
import { etherTypeArp, isBroadcast, macBytes, readU16, readU32, sameMacBytes } from "./ethernet.ts";
import { announcedMac, isOnInterface, type Owned, type OwnedTable } from "./owned.ts";

/** Why a frame is not answered. */
export type DropReason =
  | "malformed"
  | "not-a-request"
  | "other-destination"
  | "not-announced"
  | "other-interface";

/** The interface on which a request arrived. */
export interface ArpLink {
  readonly name: string;
  readonly mac: Uint8Array;
}

/**
 * Answers a frame of `length` bytes. For a request of an owned address (RFC 826 "Packet reception"), returns its entry and
 * writes the reply to the first {@link arpFrameBytes} bytes of `reply`; otherwise returns the reason why not. Probes
 * (sender 0.0.0.0, RFC 5227) are answered too.
 *
 * Allocates nothing, as it runs for every request.
 */
export function respond(
  frame: Uint8Array,
  length: number,
  link: ArpLink,
  owned: OwnedTable,
  reply: Uint8Array,
): Owned | DropReason {
  if (length < arpFrameBytes || readU16(frame, arpOffsets.etherType) !== etherTypeArp) return "malformed";
  if (!isIpv4OverEthernet(frame)) return "malformed";
  if (readU16(frame, arpOffsets.operation) !== arpOperation.request) return "not-a-request";
  if (
    !isBroadcast(frame, arpOffsets.destination) &&
    !sameMacBytes(frame, arpOffsets.destination, link.mac, 0)
  )
    return "other-destination";
  const entry = owned.ipv4(readU32(frame, arpOffsets.targetAddress));
  if (!entry?.isAnswered) return "not-announced";
  if (!isOnInterface(entry, link.name)) return "other-interface";
  writeReply(frame, link.mac, announcedMac(entry, link), reply);
  return entry;
}

/** The request's sender becomes the target; the requested address and its MAC become the sender. */
function writeReply(request: Uint8Array, source: Uint8Array, mac: Uint8Array, reply: Uint8Array): void {
  for (let at = 0; at < arpFrameBytes; at++) reply[at] = request[at] as number;
  reply[arpOffsets.operation + 1] = arpOperation.reply;
  for (let i = 0; i < macBytes; i++) {
    const asker = request[arpOffsets.senderMac + i] as number;
    reply[arpOffsets.destination + i] = asker;
    reply[arpOffsets.targetMac + i] = asker;
    reply[arpOffsets.source + i] = source[i] as number;
    reply[arpOffsets.senderMac + i] = mac[i] as number;
  }
  for (let i = 0; i < 4; i++) {
    reply[arpOffsets.senderAddress + i] = request[arpOffsets.targetAddress + i] as number;
    reply[arpOffsets.targetAddress + i] = request[arpOffsets.senderAddress + i] as number;
  }
}
