import { broadcastMac } from "#core/net/mod.ts";
import { macBytes, sameMacBytes } from "./ethernet.ts";
import { allNodesMac, ipv6Bytes, isUnspecified } from "./ipv6_groups.ts";
import {
  findOption,
  type NdpFault,
  ndpFault,
  ndpFlag,
  ndpOffsets,
  ndpOptionType,
  ndpType,
  optionUnitBytes,
  writeNdpChecksum,
} from "./ndp.ts";
import { announcedMac, isOnInterface, type Owned, type OwnedTable } from "./owned.ts";
import { unaskedAnswer } from "./probe_frames.ts";

/** Length of every frame that is sent: one option, with the link-layer address. */
export const ndpFrameBytes = ndpOffsets.options + optionUnitBytes;

/** Why a frame is not answered. */
export type NdpDropReason =
  | NdpFault
  | "not-a-solicitation"
  | "other-destination"
  | "not-announced"
  | "other-interface";

/** The interface on which a solicitation arrived. */
export interface NdpLink {
  readonly name: string;
  readonly mac: Uint8Array;
  /** 16 bytes. Source address of messages to all nodes, as in MetalLB. */
  readonly linkLocal: Uint8Array;
}

/**
 * Answers a frame of `length` bytes. For a valid solicitation of an owned address, returns its entry and writes the
 * advertisement to the first {@link ndpFrameBytes} bytes of `reply`; otherwise returns the reason why not.
 *
 * The answer is unicast, Solicited (RFC 4861 §7.2.4) and, like MetalLB's, without Override. Its source is the address
 * itself, as with a kernel: ndisc6 ignores advertisements of a global address from a link-local one. A solicitation from the
 * unspecified address is a probe, so the answer goes to all nodes, with Override and not Solicited (RFC 4861 §7.2.4,
 * RFC 4862 §5.4.3).
 *
 * Allocates nothing, as it runs for every request.
 */
export function respondNdp(
  frame: Uint8Array,
  length: number,
  link: NdpLink,
  owned: OwnedTable,
  reply: Uint8Array,
): Owned | NdpDropReason {
  const fault = ndpFault(frame, length);
  if (fault) return fault;
  if (frame[ndpOffsets.type] !== ndpType.solicitation) return "not-a-solicitation";
  const isToGroup = ((frame[ndpOffsets.destination] as number) & 1) === 1;
  if (!isToGroup && !sameMacBytes(frame, ndpOffsets.destination, link.mac, 0)) return "other-destination";
  const entry = owned.ipv6(frame, ndpOffsets.target);
  if (!entry?.isAnswered) return "not-announced";
  if (!isOnInterface(entry, link.name)) return "other-interface";
  const announced = announcedMac(entry, link);
  if (isUnspecified(frame, ndpOffsets.sourceAddress))
    unsolicitedAdvertisement(link, entry.bytes, reply, announced);
  else {
    const option = findOption(frame, ndpOptionType.sourceLinkLayer);
    // Without the option, answer to the source MAC of the frame.
    const macAt = option === undefined ? ndpOffsets.source : option + 2;
    writeAdvertisement(link.mac, announced, entry.bytes, entry.bytes, reply);
    reply[ndpOffsets.flags] = ndpFlag.solicited;
    for (let i = 0; i < macBytes; i++) reply[ndpOffsets.destination + i] = frame[macAt + i] as number;
    for (let i = 0; i < ipv6Bytes; i++)
      reply[ndpOffsets.destinationAddress + i] = frame[ndpOffsets.sourceAddress + i] as number;
    writeNdpChecksum(reply);
  }
  return entry;
}

/** The unsolicited advertisement of an address, to all nodes (RFC 4861 §7.2.6). */
export function unsolicitedAdvertisement(
  link: NdpLink,
  target: Uint8Array,
  frame: Uint8Array = new Uint8Array(ndpFrameBytes),
  announced: Uint8Array = link.mac,
): Uint8Array {
  writeAdvertisement(link.mac, announced, link.linkLocal, target, frame);
  writeNdpChecksum(frame);
  return frame;
}

/** To all nodes, with Override. */
const template = unaskedAnswer(broadcastMac, allNodesMac, { family: "ipv6", value: 0n }, broadcastMac).with(
  ndpOffsets.flags,
  ndpFlag.override,
);

function writeAdvertisement(
  mac: Uint8Array,
  announced: Uint8Array,
  from: Uint8Array,
  target: Uint8Array,
  into: Uint8Array,
): void {
  into.set(template);
  into.set(mac, ndpOffsets.source);
  into.set(from, ndpOffsets.sourceAddress);
  into.set(target, ndpOffsets.target);
  into.set(announced, ndpOffsets.options + 2);
}
