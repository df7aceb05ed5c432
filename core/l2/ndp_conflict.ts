import { type Mac, macFromBytes } from "#core/net/mod.ts";
import { macBytes, sameMacBytes } from "./ethernet.ts";
import { isUnspecified } from "./ipv6_groups.ts";
import { findOption, ndpOffsets, ndpOptionType, ndpType } from "./ndp.ts";
import { isOnInterface, type Owned, type OwnedTable } from "./owned.ts";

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
