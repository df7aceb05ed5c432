import { concat, Reader, unlessShort, Writer } from "#core/bytes/mod.ts";
import { type AddressFamily, familyName } from "./family.ts";

/** Everything about one capability (RFC 5492). */
interface CapabilityRow<Value> {
  readonly code: number;
  /** Reads the whole value; after unread bytes or a short read the capability counts as unknown. */
  readonly decode: (value: Reader) => Value;
  readonly encode: (value: Value) => Uint8Array;
  readonly describe: (value: Value) => string;
}

function row<Value>(definition: CapabilityRow<Value>): CapabilityRow<Value> {
  return definition;
}

/** A capability without a value. */
function flag(code: number, text: string): CapabilityRow<true> {
  return row<true>({ code, decode: () => true, encode: () => new Uint8Array(0), describe: () => text });
}

export interface GracefulRestart {
  /** The sender has just restarted (RFC 4724 §3). */
  readonly hasRestarted: boolean;
  /** Routes are kept after a NOTIFICATION too (RFC 8538 §2). */
  readonly survivesNotification: boolean;
  /** 0 to 4095. */
  readonly restartTimeSeconds: number;
  readonly families: readonly RestartFamily[];
}

interface RestartFamily extends AddressFamily {
  readonly forwardingPreserved: boolean;
}

function readRestartFamily(value: Reader): RestartFamily {
  return { afi: value.u16(), safi: value.u8(), forwardingPreserved: (value.u8() & 0x80) !== 0 };
}

function restartFamilyBytes({ afi, safi, forwardingPreserved }: RestartFamily): Uint8Array {
  return Uint8Array.of(afi >> 8, afi, safi, forwardingPreserved ? 0x80 : 0);
}

const textOf = new TextDecoder("utf-8");
const bytesOf = new TextEncoder();

/** The capabilities, ascending by code. To support another one, add a row. */
export const capabilityTable = {
  /** RFC 4760 §8 */
  Multiprotocol: row<AddressFamily>({
    code: 1,
    decode: (value) => {
      const afi = value.u16();
      value.u8();
      return { afi, safi: value.u8() };
    },
    encode: ({ afi, safi }) => new Writer(4).u16(afi).u8(0).u8(safi).finish(),
    describe: familyName,
  }),
  /** RFC 2918 §2 */
  RouteRefresh: flag(2, "route refresh"),
  /** RFC 8950 §4: an IPv4 route may have an IPv6 next hop */
  ExtendedNextHop: row<readonly (AddressFamily & { readonly nextHopAfi: number })[]>({
    code: 5,
    decode: (value) => value.many(() => ({ afi: value.u16(), safi: value.u16(), nextHopAfi: value.u16() })),
    encode: (value) => {
      const writer = new Writer(value.length * 6);
      for (const { afi, safi, nextHopAfi } of value) writer.u16(afi).u16(safi).u16(nextHopAfi);
      return writer.finish();
    },
    describe: (value) => `extended next hop ${value.map(familyName).join(", ")}`,
  }),
  /** RFC 8654 §3 */
  ExtendedMessage: flag(6, "extended message"),
  /** RFC 4724 §3, RFC 8538 §2 */
  GracefulRestart: row<GracefulRestart>({
    code: 64,
    decode: (value) => {
      const head = value.u16();
      return {
        hasRestarted: (head & 0x8000) !== 0,
        survivesNotification: (head & 0x4000) !== 0,
        restartTimeSeconds: head & 0x0fff,
        families: value.many(() => readRestartFamily(value)),
      };
    },
    encode: ({ hasRestarted, survivesNotification, restartTimeSeconds, families }) => {
      const flags = (hasRestarted ? 0x8000 : 0) | (survivesNotification ? 0x4000 : 0);
      const head = new Writer(2).u16(flags | restartTimeSeconds).finish();
      return concat(head, ...families.map(restartFamilyBytes));
    },
    describe: ({ restartTimeSeconds }) => `graceful restart ${restartTimeSeconds} s`,
  }),
  /** RFC 6793 §3 */
  FourOctetAs: row<number>({
    code: 65,
    decode: (value) => value.u32(),
    encode: (value) => new Writer(4).u32(value).finish(),
    describe: () => "4-octet AS",
  }),
  /** RFC 7313 §3.1 */
  EnhancedRouteRefresh: flag(70, "enhanced route refresh"),
  /** RFC 9494 §3.1; the time has 24 bits */
  LongLivedGracefulRestart: row<readonly (RestartFamily & { readonly staleTimeSeconds: number })[]>({
    code: 71,
    decode: (value) =>
      value.many(() => ({
        ...readRestartFamily(value),
        staleTimeSeconds: value.u8() * 0x10000 + value.u16(),
      })),
    encode: (value) => {
      const writer = new Writer(value.length * 7);
      for (const { staleTimeSeconds: time, ...family } of value)
        writer.bytes(restartFamilyBytes(family)).bytes(Uint8Array.of(time >> 16, time >> 8, time));
      return writer.finish();
    },
    describe: () => "long-lived graceful restart",
  }),
  /** draft-walton-bgp-hostname-capability, as FRR sends it: two texts, each after its length in one octet */
  Fqdn: row<{ readonly host: string; readonly domain: string }>({
    code: 73,
    decode: (value) => ({
      host: textOf.decode(value.bytes(value.u8())),
      domain: textOf.decode(value.bytes(value.u8())),
    }),
    encode: ({ host, domain }) => {
      const [hostBytes, domainBytes] = [bytesOf.encode(host), bytesOf.encode(domain)];
      const writer = new Writer(2 + hostBytes.length + domainBytes.length);
      return writer.u8(hostBytes.length).bytes(hostBytes).u8(domainBytes.length).bytes(domainBytes).finish();
    },
    describe: ({ host, domain }) => `host name ${JSON.stringify(domain ? `${host}.${domain}` : host)}`,
  }),
} as const;

type ValueOf<Row> = Row extends CapabilityRow<infer Value> ? Value : never;

export type CapabilityName = keyof typeof capabilityTable;
type CapabilityValue<Name extends CapabilityName> = ValueOf<(typeof capabilityTable)[Name]>;

type KnownCapability = {
  readonly [Name in CapabilityName]: { readonly name: Name; readonly value: CapabilityValue<Name> };
}[CapabilityName];

/** A capability whose code has no row, or whose value does not fit its row. */
interface UnknownCapability {
  readonly name: "unknown";
  readonly code: number;
  readonly value: Uint8Array;
}

export type Capability = KnownCapability | UnknownCapability;

const byCode = new Map(
  Object.entries(capabilityTable).map(([name, row]) => [
    row.code as number,
    [name as CapabilityName, row as CapabilityRow<unknown>] as const,
  ]),
);

/** The capabilities of one optional parameter of an OPEN (RFC 5492 §4): code, length, value. */
export function readCapabilities(reader: Reader): Capability[] {
  return reader.many(() => decodeCapability(reader.u8(), reader.bytes(reader.u8())));
}

function decodeCapability(code: number, value: Uint8Array): Capability {
  const unknown: Capability = { name: "unknown", code, value: value.slice() };
  const entry = byCode.get(code);
  if (!entry) return unknown;
  const [name, row] = entry;
  const reader = new Reader(value);
  // RFC 5492 §3 has no error for an unreadable value: treat the capability as absent.
  const decoded = unlessShort(() => row.decode(reader));
  return decoded !== undefined && reader.remaining === 0 ? ({ name, value: decoded } as Capability) : unknown;
}

export function encodeCapability(capability: Capability): Uint8Array {
  const [code, value] = [capabilityCode(capability), valueBytes(capability)];
  return new Writer(2 + value.length).u8(code).u8(value.length).bytes(value).finish();
}

function valueBytes(capability: Capability): Uint8Array {
  if (capability.name === "unknown") return capability.value;
  return (capabilityTable[capability.name] as CapabilityRow<unknown>).encode(capability.value);
}

export function capabilityCode(capability: Capability): number {
  return capability.name === "unknown" ? capability.code : capabilityTable[capability.name].code;
}

/** A short text: `ipv4-unicast`, `4-octet AS`, `capability 128`. */
export function describeCapability(capability: Capability): string {
  if (capability.name === "unknown") return `capability ${capability.code}`;
  return (capabilityTable[capability.name] as CapabilityRow<unknown>).describe(capability.value);
}

/** The values of every capability of that name, in order. */
export function capabilityValues<Name extends CapabilityName>(
  capabilities: readonly Capability[],
  name: Name,
): CapabilityValue<Name>[] {
  return capabilities
    .filter((capability) => capability.name === name)
    .map((capability) => capability.value as CapabilityValue<Name>);
}
