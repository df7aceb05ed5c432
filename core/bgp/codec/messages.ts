import { Writer } from "#core/bytes/mod.ts";
import type { Prefix } from "#core/net/mod.ts";
import type { PathAttributes } from "./attribute_table.ts";
import type { Capability } from "./capabilities.ts";
import type { BgpError } from "./error.ts";
import type { AddressFamily } from "./family.ts";

/** Length of the header: marker, length and type (RFC 4271 §4.1). */
export const headerLength = 19;
/** RFC 4271 §4: the longest message. */
export const messageLengthMax = 4096;
/** RFC 8654 §2: the longest message with Extended Message, except for OPEN and KEEPALIVE. */
export const extendedMessageLengthMax = 65535;

/** Type code and minimum length (RFC 4271 §4.1, RFC 2918 §3). */
export const messageTypes = {
  OPEN: { code: 1, lengthMin: 29 },
  UPDATE: { code: 2, lengthMin: 23 },
  NOTIFICATION: { code: 3, lengthMin: 21 },
  KEEPALIVE: { code: 4, lengthMin: 19 },
  "ROUTE-REFRESH": { code: 5, lengthMin: 23 },
} as const;

export type BgpMessageType = keyof typeof messageTypes;

export function messageTypeOf(code: number): BgpMessageType | undefined {
  for (const [name, row] of Object.entries(messageTypes))
    if (row.code === code) return name as BgpMessageType;
  return undefined;
}

/** A writer with room for the body, after the marker of all ones, the length and the type. */
export function messageWriter(type: BgpMessageType, bodyLength: number): Writer {
  const writer = new Writer(headerLength + bodyLength);
  for (let index = 0; index < 4; index++) writer.u32(0xffffffff);
  return writer.u16(headerLength + bodyLength).u8(messageTypes[type].code);
}

/** RFC 4271 §4.2 */
export interface OpenMessage {
  readonly type: "OPEN";
  /** The two-octet field: AS_TRANS if the real number needs four. */
  readonly myAS: number;
  readonly holdTimeSeconds: number;
  /** 32 bits. */
  readonly bgpIdentifier: number;
  readonly capabilities: readonly Capability[];
}

/** RFC 4271 §4.3 */
export interface UpdateMessage {
  readonly type: "UPDATE";
  /**
   * IPv4 routes, and with `problems` also routes of other families that are treated as withdrawn. Otherwise those are
   * in MP_UNREACH_NLRI.
   */
  readonly withdrawn: readonly Prefix[];
  readonly attributes: PathAttributes;
  /** IPv4 routes. Other families, and IPv4 with an IPv6 next hop, are in MP_REACH_NLRI. */
  readonly nlri: readonly Prefix[];
  /** Errors that do not reset the session (RFC 7606); their handling is already applied. Never encoded. */
  readonly problems: readonly BgpError[];
}

/** RFC 4271 §4.5 */
export interface NotificationMessage {
  readonly type: "NOTIFICATION";
  readonly code: number;
  readonly subcode: number;
  readonly data: Uint8Array;
}

/** RFC 4271 §4.4 */
interface KeepaliveMessage {
  readonly type: "KEEPALIVE";
}

/** RFC 2918 §3; the former reserved octet is the subtype (RFC 7313 §3.2): 0 request, 1 begin (BoRR), 2 end (EoRR). */
export interface RouteRefreshMessage extends AddressFamily {
  readonly type: "ROUTE-REFRESH";
  readonly subtype: number;
}

export type BgpMessage =
  | OpenMessage
  | UpdateMessage
  | NotificationMessage
  | KeepaliveMessage
  | RouteRefreshMessage;
