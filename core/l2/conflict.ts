import { type Mac, macFromBytes } from "#core/net/mod.ts";
import { arpOffsets, arpOperation } from "./arp.ts";
import { macBytes, readU16, readU32, sameMacBytes } from "./ethernet.ts";
import { isUnspecified } from "./ipv6_groups.ts";
import { findOption, ndpOffsets, ndpOptionType, ndpType } from "./ndp.ts";
import { isOnInterface, type Owned, type OwnedTable } from "./owned.ts";

/**
 * The owned address that another host uses in this frame (RFC 5227 §2.4: an ARP packet, request or reply, whose sender
 * address is ours and whose sender MAC is not). `ownMacs` are those of all interfaces of this node, as two of them may be
 * on one segment. The frame must be well formed.
 */
export function foreignClaim(
  frame: Uint8Array,
  interfaceName: string,
  owned: OwnedTable,
  ownMacs: readonly Uint8Array[],
): Owned | undefined {
  const entry = owned.ipv4(readU32(frame, arpOffsets.senderAddress));
  if (!entry || !isOnInterface(entry, interfaceName)) return undefined;
  for (const mac of ownMacs) if (sameMacBytes(frame, arpOffsets.senderMac, mac, 0)) return undefined;
  return entry;
}

/**
 * The owned address that another host probes for in this frame (RFC 5227 §2.1.1: sender address 0.0.0.0). This is a
 * conflict while this node probes for it too. The frame must be well formed.
 */
export function foreignProbe(
  frame: Uint8Array,
  interfaceName: string,
  owned: OwnedTable,
  ownMacs: readonly Uint8Array[],
): Owned | undefined {
  if (readU16(frame, arpOffsets.operation) !== arpOperation.request) return undefined;
  if (readU32(frame, arpOffsets.senderAddress) !== 0) return undefined;
  const entry = owned.ipv4(readU32(frame, arpOffsets.targetAddress));
  if (!entry || !isOnInterface(entry, interfaceName)) return undefined;
  for (const mac of ownMacs) if (sameMacBytes(frame, arpOffsets.senderMac, mac, 0)) return undefined;
  return entry;
}

const octetTexts = Array.from({ length: 256 }, (_, octet) => octet.toString(16).padStart(2, "0"));

/** The sender MAC of an ARP packet. It runs for each frame of a flood of claims. */
export function senderMac(frame: Uint8Array): Mac {
  let text = "";
  for (let i = 0; i < macBytes; i++)
    text += `${i > 0 ? ":" : ""}${octetTexts[frame[arpOffsets.senderMac + i] as number]}`;
  return text;
}

/** Minimum time between two reports of the same host for the same address. */
export const conflictIntervalMs = 1_000;
/**
 * Minimum time between two defences of an address, so that two hosts that both keep it do not flood the network (RFC
 * 5227 §2.4).
 */
export const defendIntervalMs = 10_000;

/**
 * The owned address that another host advertises in this frame as its own (RFC 4862 §5.4.4), with that host's MAC.
 * `ownMacs` are those of all interfaces of this node, as two of them may be on one segment. The frame must be valid.
 */
export function foreignAdvertisement(
  frame: Uint8Array,
  interfaceName: string,
  owned: OwnedTable,
  ownMacs: readonly Uint8Array[],
): { entry: Owned; mac: Mac } | undefined {
  if (frame[ndpOffsets.type] !== ndpType.advertisement) return undefined;
  const entry = owned.ipv6(frame, ndpOffsets.target);
  if (!entry || !isOnInterface(entry, interfaceName)) return undefined;
  // An answer to a unicast solicitation may lack the option (RFC 4861 §4.4).
  const option = findOption(frame, ndpOptionType.targetLinkLayer);
  const macAt = option === undefined ? ndpOffsets.source : option + 2;
  for (const mac of ownMacs) if (sameMacBytes(frame, macAt, mac, 0)) return undefined;
  return { entry, mac: macFromBytes(frame.subarray(macAt, macAt + macBytes)) };
}

/**
 * The owned address that another host probes for by duplicate address detection in this frame (RFC 4862 §5.4.3), with that
 * host's MAC. This is a conflict while this node probes for it too. An own probe that a switch sent back is recognized by
 * its nonce (RFC 7527 §4.2). The frame must be valid.
 */
export function foreignDetection(
  frame: Uint8Array,
  interfaceName: string,
  owned: OwnedTable,
  ownMacs: readonly Uint8Array[],
  ownNonce: Uint8Array,
): { entry: Owned; mac: Mac } | undefined {
  if (frame[ndpOffsets.type] !== ndpType.solicitation) return undefined;
  if (!isUnspecified(frame, ndpOffsets.sourceAddress)) return undefined;
  const entry = owned.ipv6(frame, ndpOffsets.target);
  if (!entry || !isOnInterface(entry, interfaceName)) return undefined;
  const nonce = findOption(frame, ndpOptionType.nonce);
  // Our nonce is as long as a MAC.
  if (nonce !== undefined && frame[nonce + 1] === 1 && sameMacBytes(frame, nonce + 2, ownNonce, 0))
    return undefined;
  for (const mac of ownMacs) if (sameMacBytes(frame, ndpOffsets.source, mac, 0)) return undefined;
  return { entry, mac: macFromBytes(frame.subarray(ndpOffsets.source, ndpOffsets.source + macBytes)) };
}
