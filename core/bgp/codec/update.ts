import { assert, Reader } from "#core/bytes/mod.ts";
import type { IpAddress, Prefix } from "#core/net/mod.ts";
import { AS_TRANS, as4PathFor, mergeAs4Path } from "./as_path.ts";
import {
  type AttributeName,
  attributeTable,
  type CodecContext,
  type PathAttributes,
} from "./attribute_table.ts";
import {
  attributeHeaderLengthMax,
  type DecodedAttributes,
  decodeAttributes,
  encodeAttributes,
} from "./attributes.ts";
import { type BgpError, bgpError } from "./error.ts";
import { type AddressFamily, ipv4Unicast } from "./family.ts";
import { extendedMessageLengthMax, headerLength, messageWriter, type UpdateMessage } from "./messages.ts";
import { mpReachLength, mpUnreachLength, prefixesLength } from "./multiprotocol.ts";
import { readPrefixes, writePrefix } from "./prefix_field.ts";

/**
 * Reads the body of an UPDATE (RFC 4271 §4.3) and applies RFC 7606: errors that keep the session are listed in `problems`
 * and handled (routes moved to `withdrawn`, attributes dropped); all others are thrown.
 *
 *   withdrawn length (2) | withdrawn routes | attributes length (2) | attributes | NLRI to the end
 */
export function decodeUpdate(body: Reader, context: CodecContext): UpdateMessage {
  const withdrawnBytes = field(body, 2, "withdrawn routes");
  const attributeBytes = field(body, 0, "path attributes");
  const withdrawn = readPrefixes(new Reader(withdrawnBytes), "ipv4");
  const nlri = readPrefixes(body, "ipv4");
  const decoded = decodeAttributes(attributeBytes, context);
  const attributes = withTrueAsPath(decoded.attributes, context);
  const problems = [...decoded.problems, ...missingAttributes(decoded, nlri, context)];
  const severe = problems.find((problem) => problem.handling !== "attribute-discard");
  const update: UpdateMessage = { type: "UPDATE", withdrawn, attributes, nlri, problems };
  if (!severe) return update;
  const announced = announcedPrefixes(update);
  if (announced.length === 0) {
    // RFC 7606 §5.2: after errors, an UPDATE without reachable routes may have been misread.
    const detail = `${severe.detail}, in an UPDATE that announces nothing`;
    throw bgpError("UPDATE Message Error", "Malformed Attribute List", detail, severe.data);
  }
  // RFC 7606 §2: treat-as-withdraw.
  return { ...update, withdrawn: [...withdrawnPrefixes(update), ...announced], attributes: {}, nlri: [] };
}

/** Routes of every family: from NLRI and MP_REACH_NLRI. */
export function announcedPrefixes({
  nlri,
  attributes,
}: Pick<UpdateMessage, "nlri" | "attributes">): Prefix[] {
  return [...nlri, ...(attributes.MP_REACH_NLRI?.nlri ?? [])];
}

/** Routes of every family: from the withdrawn routes and MP_UNREACH_NLRI. */
export function withdrawnPrefixes({
  withdrawn,
  attributes,
}: Pick<UpdateMessage, "withdrawn" | "attributes">): Prefix[] {
  return [...withdrawn, ...(attributes.MP_UNREACH_NLRI?.withdrawn ?? [])];
}

/** A field with a length of two octets in front; at least `after` octets must follow it (RFC 4271 §6.3). */
function field(body: Reader, after: number, name: string): Uint8Array {
  const length = body.u16();
  if (length + after > body.remaining) {
    const detail = `${name} of ${length} octets are announced, ${body.remaining} octets follow`;
    throw bgpError("UPDATE Message Error", "Malformed Attribute List", detail);
  }
  return body.bytes(length);
}

/** RFC 4271 §6.3 and §5: the mandatory attributes; LOCAL_PREF from internal peers only. */
function missingAttributes(
  { attributes, problems }: DecodedAttributes,
  nlri: readonly Prefix[],
  { isExternal }: CodecContext,
): BgpError[] {
  const announced = announcedPrefixes({ nlri, attributes });
  if (announced.length === 0 || problems.some(({ handling }) => handling === "treat-as-withdraw")) return [];
  const mandatory: AttributeName[] = ["ORIGIN", "AS_PATH"];
  // RFC 4760 §3: MP_REACH_NLRI has its own next hop.
  if (nlri.length > 0) mandatory.push("NEXT_HOP");
  if (!isExternal) mandatory.push("LOCAL_PREF");
  return mandatory
    .filter((name) => attributes[name] === undefined)
    .map((name) =>
      bgpError(
        "UPDATE Message Error",
        "Missing Well-known Attribute",
        `${name} is missing`,
        Uint8Array.of(attributeTable[name].code),
        "treat-as-withdraw",
      ),
    );
}

/** RFC 6793 §4.2.3; AS4_PATH is ignored if AGGREGATOR has a real two-octet number. */
function withTrueAsPath(attributes: PathAttributes, { fourOctetAs }: CodecContext): PathAttributes {
  if (fourOctetAs) return attributes;
  const { AS4_PATH, AS4_AGGREGATOR, ...rest } = attributes;
  if (AS4_AGGREGATOR && rest.AGGREGATOR && rest.AGGREGATOR.asn !== AS_TRANS) return rest;
  return {
    ...rest,
    ...(AS4_AGGREGATOR && rest.AGGREGATOR ? { AGGREGATOR: AS4_AGGREGATOR } : {}),
    ...(AS4_PATH && rest.AS_PATH ? { AS_PATH: mergeAs4Path(rest.AS_PATH, AS4_PATH) } : {}),
  };
}

/** Encodes the attributes, including the AS4_ ones for a peer with two-octet AS numbers (RFC 6793 §4.2.2). */
export function encodeRouteAttributes(attributes: PathAttributes, context: CodecContext): Uint8Array {
  if (context.fourOctetAs) return encodeAttributes(attributes, context);
  const { AS_PATH, AGGREGATOR } = attributes;
  const AS4_PATH = AS_PATH && as4PathFor(AS_PATH);
  const AS4_AGGREGATOR = AGGREGATOR && AGGREGATOR.asn > 0xffff ? AGGREGATOR : undefined;
  return encodeAttributes({ ...attributes, AS4_PATH, AS4_AGGREGATOR }, context);
}

export function encodeUpdate(update: UpdateMessage, context: CodecContext): Uint8Array {
  return assembleUpdate(update.withdrawn, encodeRouteAttributes(update.attributes, context), update.nlri);
}

/** An UPDATE with already encoded attributes, so that a thousand routes share one encoding. */
export function assembleUpdate(
  withdrawn: readonly Prefix[],
  attributes: Uint8Array,
  nlri: readonly Prefix[],
): Uint8Array {
  const withdrawnLength = prefixesLength(withdrawn);
  const length = updateLengthMin + withdrawnLength + attributes.length + prefixesLength(nlri);
  assert(length <= extendedMessageLengthMax, "an UPDATE fits into a message");
  const writer = messageWriter("UPDATE", length - headerLength).u16(withdrawnLength);
  for (const prefix of withdrawn) writePrefix(writer, prefix);
  writer.u16(attributes.length).bytes(attributes);
  for (const prefix of nlri) writePrefix(writer, prefix);
  return writer.finish();
}

/** Octets of an UPDATE that announces by MP_REACH_NLRI, without prefixes and other attributes. */
export function reachLengthMin(nextHops: readonly IpAddress[]): number {
  return updateLengthMin + attributeHeaderLengthMax + mpReachLength(nextHops);
}

/** Octets of an empty UPDATE. */
export const updateLengthMin = headerLength + 4;

/** Octets without prefixes of an UPDATE that withdraws by MP_UNREACH_NLRI. */
export const unreachLengthMin = updateLengthMin + attributeHeaderLengthMax + mpUnreachLength;

/**
 * The family for which the UPDATE is the End-of-RIB (RFC 4724 §2): IPv4 unicast for an empty UPDATE, otherwise the
 * family of an empty MP_UNREACH_NLRI that is alone.
 */
export function endOfRibFamily({
  withdrawn,
  nlri,
  attributes,
  problems,
}: UpdateMessage): AddressFamily | undefined {
  const { MP_UNREACH_NLRI: unreach, ...others } = attributes;
  if (withdrawn.length + nlri.length + problems.length + Object.keys(others).length > 0) return undefined;
  if (!unreach) return ipv4Unicast;
  if (unreach.withdrawn.length > 0 || (unreach.raw?.length ?? 0) > 0) return undefined;
  return { afi: unreach.afi, safi: unreach.safi };
}
