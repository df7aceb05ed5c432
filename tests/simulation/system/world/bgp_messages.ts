/** The router's own reading of RFC 4271, so that a mistake in the product's codec is not made on both sides. */
import { Reader } from "#core/bytes/mod.ts";
import { addressFromBytes, formatAddress } from "#core/net/mod.ts";

export const messageType = { open: 1, update: 2, notification: 3, keepalive: 4 };
export const headerBytes = 19;

export class ProtocolError extends Error {}

export function demand(condition: unknown, rule: string): asserts condition {
  if (!condition) throw new ProtocolError(rule);
}

export function message(type: number, body: readonly number[] = []): Uint8Array {
  return Uint8Array.from([
    ...new Uint8Array(16).fill(0xff),
    ...u16(headerBytes + body.length),
    type,
    ...body,
  ]);
}

/** With IPv4 and IPv6 unicast (RFC 4760), four-octet AS numbers (RFC 6793) and graceful restart (RFC 4724). */
export function openMessage(asn: number, holdSeconds: number, identifier: Uint8Array): Uint8Array {
  const capabilities = [
    [1, 4, 0, 1, 0, 1],
    [1, 4, 0, 2, 0, 1],
    [65, 4, 0, 0, ...u16(asn)],
    [64, 2, 0, 0],
  ].flat();
  const parameters = [2, capabilities.length, ...capabilities];
  return message(messageType.open, [
    4,
    ...u16(asn),
    ...u16(holdSeconds),
    ...identifier,
    parameters.length,
    ...parameters,
  ]);
}

function u16(value: number): number[] {
  return [value >> 8, value & 0xff];
}

export interface Open {
  readonly asn: number;
  readonly holdSeconds: number;
  /** How long routes are kept when the connection is lost; 0 without graceful restart. */
  readonly restartSeconds: number;
}

export function readOpen(body: Reader): Open {
  demand(body.u8() === 4, "the version is 4 (§4.2)");
  const [asn, holdSeconds] = [body.u16(), body.u16()];
  demand(holdSeconds === 0 || holdSeconds >= 3, "the hold time is zero or at least 3 s (§4.2)");
  demand(body.u32() !== 0, "the BGP Identifier is not zero (§6.2)");
  demand(body.u8() === body.remaining, "the optional parameters fill the OPEN (§4.2)");
  const tlv = (reader: Reader) => ({ type: reader.u8(), value: new Reader(reader.bytes(reader.u8())) });
  const capabilities = all(body, tlv).flatMap(({ value }) => all(value, tlv));
  const restart = capabilities.find(({ type, value }) => type === 64 && value.remaining > 2);
  return { asn, holdSeconds, restartSeconds: (restart?.value.u16() ?? 0) & 0xfff };
}

export interface Route {
  readonly prefix: string;
  readonly nextHop: string;
  readonly asPath: readonly number[];
  readonly localPref: number | undefined;
  readonly communities: readonly string[];
}

export interface Update {
  readonly withdrawn: readonly string[];
  readonly routes: readonly Route[];
  readonly endOfRib: "ipv4" | "ipv6" | undefined;
}

const code = { origin: 1, asPath: 2, nextHop: 3, localPref: 5, communities: 8, reach: 14, unreach: 15 };
/** The Optional, Transitive and Partial bits, by type code. */
const requiredFlags: Readonly<Record<number, number>> = {
  1: 0x40,
  2: 0x40,
  3: 0x40,
  4: 0x80,
  5: 0x40,
  8: 0xc0,
  14: 0x80,
  15: 0x80,
  16: 0xc0,
};

export function readUpdate(body: Reader): Update {
  const withdrawn = prefixes(new Reader(body.bytes(body.u16())), 4);
  const attributes = readAttributes(new Reader(body.bytes(body.u16())));
  const [reach, unreach] = [attributes.get(code.reach), attributes.get(code.unreach)];
  if (unreach) withdrawn.push(...prefixes(unreach, addressBytes(unreach)));
  const nextHop = attributes.get(code.nextHop)?.bytes(4);
  const reached = prefixes(body, 4).map((prefix) => ({ prefix, nextHop: addressText(nextHop) }));
  if (reach) {
    const bytes = addressBytes(reach);
    const nextHop = addressText(reach.bytes(reach.u8()).subarray(0, bytes));
    demand(reach.u8() === 0, "the reserved octet is zero (RFC 4760 §3)");
    reached.push(...prefixes(reach, bytes).map((prefix) => ({ prefix, nextHop })));
  }
  const family = unreach ? "ipv6" : "ipv4";
  if (reached.length === 0)
    return { withdrawn, routes: [], endOfRib: withdrawn.length === 0 ? family : undefined };
  const path = readPath(attributes);
  return { withdrawn, routes: reached.map((each) => ({ ...each, ...path })), endOfRib: undefined };
}

function readAttributes(reader: Reader): Map<number, Reader> {
  const attributes = new Map<number, Reader>();
  while (reader.remaining > 0) {
    const [flags, type] = [reader.u8(), reader.u8()];
    demand((flags & 0xef) === requiredFlags[type], `attribute ${type} has the flags of its type (§6.3)`);
    demand(!attributes.has(type), `attribute ${type} appears once (§6.3)`);
    attributes.set(type, new Reader(reader.bytes(flags & 0x10 ? reader.u16() : reader.u8())));
  }
  return attributes;
}

function readPath(attributes: ReadonlyMap<number, Reader>): Omit<Route, "prefix" | "nextHop"> {
  const [origin, asPath] = [attributes.get(code.origin), attributes.get(code.asPath)];
  demand(origin && origin.u8() <= 2 && asPath, "a route has ORIGIN and AS_PATH (§5)");
  const segments = all(asPath, (segment) => {
    demand(segment.u8() === 2, "an own route has an AS_SEQUENCE (§5.1.2)");
    return Array.from({ length: segment.u8() }, () => segment.u32());
  });
  const communities = all(attributes.get(code.communities), (each) => `${each.u16()}:${each.u16()}`);
  return { asPath: segments.flat(), localPref: attributes.get(code.localPref)?.u32(), communities };
}

/** Reads AFI and SAFI. */
function addressBytes(reader: Reader): number {
  const afi = reader.u16();
  demand((afi === 1 || afi === 2) && reader.u8() === 1, "the family was negotiated (RFC 4760 §8)");
  return afi === 1 ? 4 : 16;
}

function prefixes(reader: Reader, bytes: number): string[] {
  return all(reader, () => {
    const length = reader.u8();
    demand(length <= 8 * bytes, "a prefix is no longer than its address (§6.3)");
    const address = new Uint8Array(bytes);
    address.set(reader.bytes(Math.ceil(length / 8)));
    return `${addressText(address)}/${length}`;
  });
}

function addressText(bytes: Uint8Array | undefined): string {
  const address = bytes && addressFromBytes(bytes);
  demand(address, "a route has a next hop (§5.1.3)");
  return formatAddress(address);
}

function all<Item>(reader: Reader | undefined, read: (reader: Reader) => Item): Item[] {
  const items: Item[] = [];
  while (reader && reader.remaining > 0) items.push(read(reader));
  return items;
}
