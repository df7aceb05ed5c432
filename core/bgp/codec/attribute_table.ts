import { concat, type Reader, Writer } from "#core/bytes/mod.ts";
import { addressToBytes, formatAddress, type IpAddress } from "#core/net/mod.ts";
import {
  type AsPath,
  asPathBytes,
  formatAsPath,
  isConfederation,
  readAsPath,
  toTwoOctets,
} from "./as_path.ts";
import { formatCommunity, type LargeCommunity } from "./community.ts";
import { bgpError, type Handling } from "./error.ts";
import {
  describeMpReach,
  describeMpUnreach,
  type MpReach,
  type MpUnreach,
  mpReachBytes,
  mpUnreachBytes,
  readMpReach,
  readMpUnreach,
} from "./multiprotocol.ts";

/** Session properties that decoding and encoding depend on. */
export interface CodecContext {
  /** Both sides support four-octet AS numbers (RFC 6793). */
  readonly fourOctetAs: boolean;
  /** The peer is in another AS. */
  readonly isExternal: boolean;
}

/** Everything about one path attribute. */
export interface AttributeRow<Value> {
  readonly code: number;
  readonly category: "well-known" | "optional-transitive" | "optional-non-transitive";
  /** RFC 7606 §7: how to handle a malformed value. */
  readonly whenMalformed: Handling;
  /** RFC 7606 §5.1: it carries routes, comes first, and may not be repeated (§3 g). */
  readonly carriesRoutes?: true;
  /** The reason to drop the attribute, whatever its value, if it comes from such a peer. */
  readonly discardedFrom?: (context: CodecContext) => string | undefined;
  /** Reads the whole value; unread bytes are a length error. */
  readonly decode: (value: Reader, context: CodecContext) => Value;
  readonly encode: (value: Value, context: CodecContext) => Uint8Array;
  readonly describe: (value: Value) => string;
}

function row<Value>(definition: AttributeRow<Value>): AttributeRow<Value> {
  return definition;
}

export interface Aggregator {
  readonly asn: number;
  readonly address: IpAddress;
}

const origins = ["IGP", "EGP", "INCOMPLETE"] as const;
export type Origin = (typeof origins)[number];

const fromNewSpeaker = ({ fourOctetAs }: CodecContext) =>
  fourOctetAs ? "a peer with four-octet AS numbers must not send it (RFC 6793 §4.1)" : undefined;

const fromReflector = ({ isExternal }: CodecContext) =>
  isExternal ? "an external peer must not send it (RFC 7606 §7.9, §7.10)" : undefined;

/** The part of a row that depends only on the type of the value. */
type Format<Value> = Pick<AttributeRow<Value>, "decode" | "encode" | "describe">;

const uint32: Format<number> = {
  decode: (value) => value.u32(),
  encode: (value) => new Writer(4).u32(value).finish(),
  describe: String,
};

const ipv4: Format<IpAddress> = { decode: readIpv4, encode: addressToBytes, describe: formatAddress };

/** A value that we do not interpret. */
function opaque(octets: number): Format<Uint8Array> {
  return {
    decode: (value) => value.bytes(octets).slice(),
    encode: (value) => value,
    describe: (value) => value.toHex(),
  };
}

function listOf<Item>(item: Format<Item>): Format<readonly Item[]> {
  return {
    decode: (value, context) => {
      if (value.remaining > 0) return value.many(() => item.decode(value, context));
      throw bgpError("UPDATE Message Error", "Optional Attribute Error", "an empty list");
    },
    encode: (value, context) => concat(...value.map((each) => item.encode(each, context))),
    describe: (value) => value.map(item.describe).join(" "),
  };
}

function communities<Item>(code: number, item: Format<Item>): AttributeRow<readonly Item[]> {
  return { code, category: "optional-transitive", whenMalformed: "treat-as-withdraw", ...listOf(item) };
}

/** The path attributes, ascending by code, with the names of their RFCs. To support another one, add a row. */
export const attributeTable = {
  /** RFC 4271 §5.1.1 */
  ORIGIN: row<Origin>({
    code: 1,
    category: "well-known",
    whenMalformed: "treat-as-withdraw",
    decode: (value) => {
      const code = value.u8();
      const origin = origins[code];
      if (!origin) {
        throw bgpError(
          "UPDATE Message Error",
          "Invalid ORIGIN Attribute",
          `ORIGIN ${code}; known are 0 to 2`,
        );
      }
      return origin;
    },
    encode: (value) => Uint8Array.of(origins.indexOf(value)),
    describe: String,
  }),
  /** RFC 4271 §5.1.2; we are in no confederation, so confederation segments are malformed here (RFC 5065 §5.3). */
  AS_PATH: row<AsPath>({
    code: 2,
    category: "well-known",
    whenMalformed: "treat-as-withdraw",
    decode: (value, { fourOctetAs }) => {
      const path = readAsPath(value, fourOctetAs ? 4 : 2);
      if (!path.some(isConfederation)) return path;
      throw bgpError(
        "UPDATE Message Error",
        "Malformed AS_PATH",
        "a confederation segment from outside a confederation",
      );
    },
    encode: (value, { fourOctetAs }) => asPathBytes(value, fourOctetAs ? 4 : 2),
    describe: formatAsPath,
  }),
  /** RFC 4271 §5.1.3 */
  NEXT_HOP: row<IpAddress>({
    code: 3,
    category: "well-known",
    whenMalformed: "treat-as-withdraw",
    ...ipv4,
  }),
  /** RFC 4271 §5.1.4 */
  MULTI_EXIT_DISC: row<number>({
    code: 4,
    category: "optional-non-transitive",
    whenMalformed: "treat-as-withdraw",
    ...uint32,
  }),
  /** RFC 4271 §5.1.5 */
  LOCAL_PREF: row<number>({
    code: 5,
    category: "well-known",
    whenMalformed: "treat-as-withdraw",
    discardedFrom: ({ isExternal }) =>
      isExternal ? "an external peer must not send it (RFC 7606 §7.5)" : undefined,
    ...uint32,
  }),
  /** RFC 4271 §5.1.6 */
  ATOMIC_AGGREGATE: row<true>({
    code: 6,
    category: "well-known",
    whenMalformed: "attribute-discard",
    decode: () => true,
    encode: () => new Uint8Array(0),
    describe: () => "present",
  }),
  /** RFC 4271 §5.1.7 */
  AGGREGATOR: row<Aggregator>({
    code: 7,
    category: "optional-transitive",
    whenMalformed: "attribute-discard",
    decode: (value, { fourOctetAs }) => ({
      asn: fourOctetAs ? value.u32() : value.u16(),
      address: readIpv4(value),
    }),
    encode: ({ asn, address }, { fourOctetAs }) => {
      const writer = new Writer(8);
      if (fourOctetAs) writer.u32(asn);
      else writer.u16(toTwoOctets(asn));
      return writer.bytes(addressToBytes(address)).finish();
    },
    describe: describeAggregator,
  }),
  /** RFC 1997; the values, each in 32 bits */
  COMMUNITIES: communities(8, {
    ...uint32,
    describe: (value) => formatCommunity({ kind: "standard", value }),
  }),
  /** RFC 4456 §8; malformed: RFC 7606 §7.9 */
  ORIGINATOR_ID: row<IpAddress>({
    code: 9,
    category: "optional-non-transitive",
    whenMalformed: "treat-as-withdraw",
    discardedFrom: fromReflector,
    ...ipv4,
  }),
  /** RFC 4456 §8; malformed: RFC 7606 §7.10 */
  CLUSTER_LIST: row<readonly IpAddress[]>({
    code: 10,
    category: "optional-non-transitive",
    whenMalformed: "treat-as-withdraw",
    discardedFrom: fromReflector,
    ...listOf(ipv4),
  }),
  /** RFC 4760 §3; malformed: RFC 7606 §7.11 */
  MP_REACH_NLRI: row<MpReach>({
    code: 14,
    category: "optional-non-transitive",
    whenMalformed: "session-reset",
    carriesRoutes: true,
    decode: readMpReach,
    encode: mpReachBytes,
    describe: describeMpReach,
  }),
  /** RFC 4760 §4; malformed: RFC 7606 §7.12 */
  MP_UNREACH_NLRI: row<MpUnreach>({
    code: 15,
    category: "optional-non-transitive",
    whenMalformed: "session-reset",
    carriesRoutes: true,
    decode: readMpUnreach,
    encode: mpUnreachBytes,
    describe: describeMpUnreach,
  }),
  /** RFC 4360 §2, each as its eight octets; malformed: RFC 7606 §7.14 */
  EXTENDED_COMMUNITIES: communities(16, opaque(8)),
  /** RFC 6793 §3; malformed: §6 */
  AS4_PATH: row<AsPath>({
    code: 17,
    category: "optional-transitive",
    whenMalformed: "attribute-discard",
    discardedFrom: fromNewSpeaker,
    decode: (value) => readAsPath(value, 4).filter((segment) => !isConfederation(segment)),
    encode: (value) => asPathBytes(value, 4),
    describe: formatAsPath,
  }),
  /** RFC 6793 §3; malformed: §6 */
  AS4_AGGREGATOR: row<Aggregator>({
    code: 18,
    category: "optional-transitive",
    whenMalformed: "attribute-discard",
    discardedFrom: fromNewSpeaker,
    decode: (value) => ({ asn: value.u32(), address: readIpv4(value) }),
    encode: ({ asn, address }) => new Writer(8).u32(asn).bytes(addressToBytes(address)).finish(),
    describe: describeAggregator,
  }),
  /** RFC 5701 §2, each as its twenty octets; malformed: RFC 7606 §7.15 */
  IPV6_EXTENDED_COMMUNITIES: communities(25, opaque(20)),
  /** RFC 7311 §3, its TLVs as received; malformed: §3.1 */
  AIGP: row<Uint8Array>({
    code: 26,
    category: "optional-non-transitive",
    whenMalformed: "attribute-discard",
    decode: (value) => {
      const bytes = value.rest().slice();
      if (areTlvsWhole(bytes)) return bytes;
      throw bgpError("UPDATE Message Error", "Optional Attribute Error", "a TLV that overruns the attribute");
    },
    encode: (value) => value,
    describe: (value) => value.toHex(),
  }),
  /** RFC 8092 §3; malformed: §6 */
  LARGE_COMMUNITY: communities<LargeCommunity>(32, {
    decode: (value) => ({
      kind: "large",
      globalAdministrator: value.u32(),
      localData1: value.u32(),
      localData2: value.u32(),
    }),
    encode: ({ globalAdministrator, localData1, localData2 }) =>
      new Writer(12).u32(globalAdministrator).u32(localData1).u32(localData2).finish(),
    describe: formatCommunity,
  }),
  /** RFC 9234 §5: the AS that restricted the route to its customers */
  ONLY_TO_CUSTOMER: row<number>({
    code: 35,
    category: "optional-transitive",
    whenMalformed: "treat-as-withdraw",
    ...uint32,
    describe: (value) => `AS ${value}`,
  }),
} as const;

export type AttributeName = keyof typeof attributeTable;

type ValueOf<Row> = Row extends AttributeRow<infer Value> ? Value : never;

/** An attribute whose code has no row: kept as received. */
export interface UnknownAttribute {
  readonly code: number;
  /** The flags octet as received, with the Extended Length bit cleared. */
  readonly flags: number;
  readonly value: Uint8Array;
}

/** The attributes of one route, by name. */
export type PathAttributes = {
  readonly [Name in AttributeName]?: ValueOf<(typeof attributeTable)[Name]>;
} & { readonly unknown?: readonly UnknownAttribute[] };

/** The table by code. The value types are lost here, so pass a value only to its own row. */
export const attributesByCode: ReadonlyMap<number, readonly [AttributeName, AttributeRow<unknown>]> = new Map(
  Object.entries(attributeTable).map(([name, definition]) => [
    definition.code,
    [name as AttributeName, definition as AttributeRow<unknown>],
  ]),
);

function readIpv4(value: Reader): IpAddress {
  return { family: "ipv4", value: BigInt(value.u32()) };
}

/** RFC 7311 §3: type (1) | length (2), these three octets included | value. */
function areTlvsWhole(bytes: Uint8Array): boolean {
  let at = 0;
  while (at + 3 <= bytes.length) {
    const length = ((bytes[at + 1] ?? 0) << 8) | (bytes[at + 2] ?? 0);
    if (length < 3) return false;
    at += length;
  }
  return at === bytes.length && at > 0;
}

function describeAggregator({ asn, address }: Aggregator): string {
  return `AS ${asn} ${formatAddress(address)}`;
}
