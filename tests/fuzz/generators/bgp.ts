import fc from "fast-check";
import { attributeTable } from "#core/bgp/codec/attribute_table.ts";
import type { AsPath, BgpMessage, CodecContext, PathAttributes } from "#core/bgp/codec/mod.ts";
import { maskAddress, type Prefix } from "#core/net/mod.ts";

export const u8 = fc.integer({ min: 0, max: 0xff });
const u16 = fc.integer({ min: 0, max: 0xffff });
const u32 = fc.integer({ min: 0, max: 0xffffffff });
const flag = fc.boolean();
const family = fc.record({ afi: u16, safi: u8 });
const ipv4 = fc.bigInt(0n, 0xffffffffn).map((value) => ({ family: "ipv4" as const, value }));
const prefix: fc.Arbitrary<Prefix> = fc
  .tuple(ipv4, fc.integer({ min: 0, max: 32 }))
  .map(([address, length]) => maskAddress(address, length));
const ipv6 = fc.bigInt(0n, 2n ** 128n - 1n).map((value) => ({ family: "ipv6" as const, value }));
const prefix6: fc.Arbitrary<Prefix> = fc
  .tuple(ipv6, fc.integer({ min: 0, max: 128 }))
  .map(([address, length]) => maskAddress(address, length));
export const bytes = (maxLength: number) => fc.uint8Array({ maxLength });
const octets = (count: number) =>
  fc.array(fc.uint8Array({ minLength: count, maxLength: count }), { minLength: 1, maxLength: 5 });

const sequence = fc.record({
  type: fc.constantFrom("AS_SET" as const, "AS_SEQUENCE" as const),
  asns: fc.array(u32, { minLength: 1, maxLength: 8 }),
});
const asPath: fc.Arbitrary<AsPath> = fc.array(sequence, { maxLength: 4 });
const aggregator = fc.record({ asn: u32, address: ipv4 });

export const context: fc.Arbitrary<CodecContext> = fc.record({ fourOctetAs: flag, isExternal: flag });

/** Attributes that the codec derives from AS_PATH and AGGREGATOR, and merges back when reading. */
const derived = ["AS4_PATH", "AS4_AGGREGATOR"];

/** Attributes that are allowed in the context, including the mandatory ones. */
function attributes({ isExternal }: CodecContext): fc.Arbitrary<PathAttributes> {
  const mandatory = {
    ORIGIN: fc.constantFrom("IGP" as const, "EGP" as const, "INCOMPLETE" as const),
    AS_PATH: asPath,
    NEXT_HOP: ipv4,
  };
  const ofInternalPeers = {
    LOCAL_PREF: u32,
    ORIGINATOR_ID: ipv4,
    CLUSTER_LIST: fc.array(ipv4, { minLength: 1, maxLength: 4 }),
  };
  const optional = {
    MULTI_EXIT_DISC: u32,
    ATOMIC_AGGREGATE: fc.constant(true as const),
    AGGREGATOR: aggregator,
    COMMUNITIES: fc.array(u32, { minLength: 1, maxLength: 80 }),
    LARGE_COMMUNITY: fc.array(
      fc.record({
        kind: fc.constant("large" as const),
        globalAdministrator: u32,
        localData1: u32,
        localData2: u32,
      }),
      { minLength: 1, maxLength: 30 },
    ),
    MP_REACH_NLRI: fc.oneof(
      fc.record({
        afi: fc.constant(2),
        safi: fc.constant(1),
        nextHops: fc.array(ipv6, { minLength: 1, maxLength: 2 }),
        nlri: fc.array(prefix6, { maxLength: 20 }),
      }),
      fc.record({
        afi: fc.constant(1),
        safi: fc.constant(1),
        nextHops: fc.oneof(
          fc.array(ipv6, { minLength: 1, maxLength: 2 }),
          ipv4.map((hop) => [hop]),
        ),
        nlri: fc.array(prefix, { maxLength: 20 }),
      }),
      fc.record({
        afi: fc.constant(25),
        safi: u8,
        nextHops: fc.constant([]),
        nlri: fc.constant([]),
        raw: bytes(40),
      }),
    ),
    MP_UNREACH_NLRI: fc.record({
      afi: fc.constant(2),
      safi: fc.constant(1),
      withdrawn: fc.array(prefix6, { maxLength: 20 }),
    }),
    EXTENDED_COMMUNITIES: octets(8),
    IPV6_EXTENDED_COMMUNITIES: octets(20),
    /** One TLV with a metric (RFC 7311 §3). */
    AIGP: fc.uint8Array({ minLength: 8, maxLength: 8 }).map((metric) => Uint8Array.of(1, 0, 11, ...metric)),
    ONLY_TO_CUSTOMER: u32,
  };
  const others = {
    unknown: fc
      .uniqueArray(
        fc.record({
          code: fc.integer({ min: 200, max: 254 }),
          flags: fc.constantFrom(0x80, 0xc0, 0xe0),
          value: bytes(300),
        }),
        { selector: ({ code }) => code, minLength: 1, maxLength: 2 },
      )
      .map((list) => list.sort((a, b) => a.code - b.code)),
  };
  const covered = [...derived, ...Object.keys({ ...mandatory, ...ofInternalPeers, ...optional })];
  const missing = Object.keys(attributeTable).filter((name) => !covered.includes(name));
  if (missing.length > 0)
    throw new Error(`Say in ${import.meta.path} which values ${missing.join(", ")} can have`);
  const internal = isExternal ? {} : ofInternalPeers;
  const required = [
    "ORIGIN",
    "AS_PATH",
    "NEXT_HOP",
    ...(isExternal ? [] : ["LOCAL_PREF"]),
  ] as (keyof typeof mandatory)[];
  return fc.record(
    { ...mandatory, ...internal, ...optional, ...others },
    { requiredKeys: required },
  ) as fc.Arbitrary<PathAttributes>;
}

const capability = fc.oneof(
  fc.record({ name: fc.constant("Multiprotocol" as const), value: family }),
  fc.record({
    name: fc.constantFrom(
      "RouteRefresh" as const,
      "ExtendedMessage" as const,
      "EnhancedRouteRefresh" as const,
    ),
    value: fc.constant(true as const),
  }),
  fc.record({ name: fc.constant("FourOctetAs" as const), value: u32 }),
  fc.record({
    name: fc.constant("ExtendedNextHop" as const),
    value: fc.array(fc.record({ afi: u16, safi: u16, nextHopAfi: u16 }), { maxLength: 2 }),
  }),
  fc.record({
    name: fc.constant("GracefulRestart" as const),
    value: fc.record({
      hasRestarted: flag,
      survivesNotification: flag,
      restartTimeSeconds: fc.integer({ min: 0, max: 4095 }),
      families: fc.array(fc.record({ afi: u16, safi: u8, forwardingPreserved: flag }), { maxLength: 2 }),
    }),
  }),
  fc.record({
    name: fc.constant("LongLivedGracefulRestart" as const),
    value: fc.array(
      fc.record({
        afi: u16,
        safi: u8,
        forwardingPreserved: flag,
        staleTimeSeconds: fc.integer({ min: 0, max: 0xffffff }),
      }),
      { maxLength: 2 },
    ),
  }),
  fc.record({
    name: fc.constant("Fqdn" as const),
    value: fc.record({
      host: fc.string({ maxLength: 5, unit: "grapheme" }),
      domain: fc.string({ maxLength: 5 }),
    }),
  }),
  fc.record({
    name: fc.constant("unknown" as const),
    code: fc.integer({ min: 128, max: 255 }),
    value: bytes(8),
  }),
);

export const open = fc.record({
  type: fc.constant("OPEN" as const),
  myAS: u16,
  holdTimeSeconds: u16,
  bgpIdentifier: u32,
  capabilities: fc.array(capability, { maxLength: 4 }),
});

function message(given: CodecContext): fc.Arbitrary<BgpMessage> {
  const withdrawn = fc.array(prefix, { maxLength: 20 });
  const announcing = fc.record({
    type: fc.constant("UPDATE" as const),
    withdrawn,
    attributes: attributes(given),
    nlri: fc.array(prefix, { minLength: 1, maxLength: 20 }),
    problems: fc.constant([]),
  });
  const withdrawing = fc.record({
    type: fc.constant("UPDATE" as const),
    withdrawn,
    attributes: fc.constant({}),
    nlri: fc.constant([]),
    problems: fc.constant([]),
  });
  return fc.oneof(
    open,
    announcing,
    withdrawing,
    fc.record({ type: fc.constant("NOTIFICATION" as const), code: u8, subcode: u8, data: bytes(40) }),
    fc.constant({ type: "KEEPALIVE" as const }),
    fc.record({ type: fc.constant("ROUTE-REFRESH" as const), afi: u16, subtype: u8, safi: u8 }),
  );
}

export const inContext = context.chain((given) =>
  fc.record({ given: fc.constant(given), sent: message(given) }),
);
