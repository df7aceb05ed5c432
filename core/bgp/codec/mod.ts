/**
 * BGP messages as bytes and as values: RFC 4271, 1997, 2545, 2918, 4486, 4760, 5492, 6608, 6793, 7313, 7606, 8092, 8654,
 * 8950, 9003, 9072. Attributes, capabilities and errors have one table each.
 *
 * ```ts
 * const framer = new MessageFramer();
 * for (const bytes of framer.push(chunk)) {
 *   const message = decodeMessage(bytes, { fourOctetAs: true, isExternal: true });
 * }
 * ```
 *
 * For any input, decoding returns a message or throws a {@link BgpError}, which is the NOTIFICATION to send.
 */
export * from "./as_path.ts";
export type { CodecContext, PathAttributes } from "./attribute_table.ts";
export {
  type Capability,
  type CapabilityName,
  capabilityCode,
  capabilityTable,
  capabilityValues,
  describeCapability,
  encodeCapability,
  readCapabilities,
} from "./capabilities.ts";
export * from "./community.ts";
export { BgpError, bgpError, type CeaseReason, notificationTable, type SubcodeName } from "./error.ts";
export * from "./family.ts";
export { MessageFramer } from "./framer.ts";
export { decodeMessage, encodeMessage } from "./message.ts";
export * from "./message_text.ts";
export * from "./messages.ts";
export { ceaseNotification, describeNotification, notificationOf } from "./notification.ts";
export { prefixFieldLength } from "./prefix_field.ts";
export {
  announcedPrefixes,
  assembleUpdate,
  encodeRouteAttributes,
  endOfRibFamily,
  reachLengthMin,
  unreachLengthMin,
  updateLengthMin,
  withdrawnPrefixes,
} from "./update.ts";
