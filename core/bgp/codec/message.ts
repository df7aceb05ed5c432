import { Reader, ShortReadError } from "#core/bytes/mod.ts";
import type { CodecContext } from "./attribute_table.ts";
import { bgpError } from "./error.ts";
import {
  type BgpMessage,
  type BgpMessageType,
  headerLength,
  messageTypeOf,
  messageTypes,
  messageWriter,
  type RouteRefreshMessage,
} from "./messages.ts";
import { decodeNotification, encodeNotification } from "./notification.ts";
import { decodeOpen, encodeOpen } from "./open.ts";
import { decodeUpdate, encodeUpdate } from "./update.ts";

/** Only the attributes of announced routes depend on the session. */
const anyContext: CodecContext = { fourOctetAs: true, isExternal: true };

const decoders = {
  OPEN: decodeOpen,
  UPDATE: decodeUpdate,
  NOTIFICATION: decodeNotification,
  KEEPALIVE: () => ({ type: "KEEPALIVE" }),
  "ROUTE-REFRESH": (body, _, message) => decodeRouteRefresh(body, message),
} satisfies Record<BgpMessageType, (body: Reader, context: CodecContext, message: Uint8Array) => BgpMessage>;

/** Reads one whole message of the framer; throws a BgpError and nothing else. */
export function decodeMessage(message: Uint8Array, context: CodecContext = anyContext): BgpMessage {
  const code = message[headerLength - 1] ?? 0;
  const type = messageTypeOf(code);
  if (!type) {
    const detail = `message type ${code}; known are 1 to 5`;
    throw bgpError("Message Header Error", "Bad Message Type", detail, Uint8Array.of(code));
  }
  const { lengthMin } = messageTypes[type];
  if (message.length < lengthMin || (type === "KEEPALIVE" && message.length > lengthMin)) {
    const detail = `${type} of ${message.length} octets; ${type === "KEEPALIVE" ? "its length is" : "the shortest has"} ${lengthMin}`;
    throw bgpError("Message Header Error", "Bad Message Length", detail, message.slice(16, 18));
  }
  try {
    return decoders[type](new Reader(message, headerLength), context, message);
  } catch (error) {
    if (!(error instanceof ShortReadError)) throw error;
    // Only OPEN and UPDATE have fields that can overrun their message.
    if (type === "OPEN") throw bgpError("OPEN Message Error", "Unspecific", error.message);
    throw bgpError("UPDATE Message Error", "Malformed Attribute List", error.message);
  }
}

export function encodeMessage(message: BgpMessage, context: CodecContext = anyContext): Uint8Array {
  switch (message.type) {
    case "OPEN":
      return encodeOpen(message);
    case "UPDATE":
      return encodeUpdate(message, context);
    case "NOTIFICATION":
      return encodeNotification(message);
    case "KEEPALIVE":
      return messageWriter("KEEPALIVE", 0).finish();
    case "ROUTE-REFRESH":
      return encodeRouteRefresh(message);
  }
}

/** AFI (2 octets), subtype (1), SAFI (1): RFC 2918 §3, RFC 7313 §3.2. */
function decodeRouteRefresh(body: Reader, message: Uint8Array): RouteRefreshMessage {
  const refresh: RouteRefreshMessage = {
    type: "ROUTE-REFRESH",
    afi: body.u16(),
    subtype: body.u8(),
    safi: body.u8(),
  };
  // RFC 7313 §5. Further octets would be route filters (RFC 5291), which we never offer.
  if (body.remaining > 0) {
    const detail = `a ROUTE-REFRESH of ${message.length} octets; allowed are 23`;
    throw bgpError("ROUTE-REFRESH Message Error", "Invalid Message Length", detail, message.slice());
  }
  return refresh;
}

export function encodeRouteRefresh({ afi, subtype, safi }: RouteRefreshMessage): Uint8Array {
  return messageWriter("ROUTE-REFRESH", 4).u16(afi).u8(subtype).u8(safi).finish();
}
