import type { Mac } from "#core/net/mod.ts";
import { arpOffsets, arpOperation } from "./arp.ts";
import { macBytes, readU16, readU32, sameMacBytes } from "./ethernet.ts";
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
