/*
 * Most transactions only change elements: they renew a lease, add the address of a Service, or replace a Pod. These go to the kernel
 * as bytes, without a start of `nft`. Sets that can be large are read as bytes too, because `nft` needs 2 KiB to list one element.
 */
import { addressFromBytes, addressToBytes, formatAddress, parseAddress } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { TableTransaction } from "./difference.ts";
import type { NftElement } from "./state.ts";

export interface ElementChange {
  readonly set: string;
  readonly isAdded: boolean;
  /** The elements to change. If this is undefined, all elements are deleted. */
  readonly elements?: readonly BinaryElement[];
}

export interface BinaryElement {
  readonly key: readonly number[];
  readonly value?: readonly number[] | BinaryVerdict;
  readonly timeoutMs?: number;
}

export interface BinaryVerdict {
  readonly verb: "jump" | "goto";
  readonly chain: string;
}

/** The types of a set's key and of a map's value, as `nft` names them. A concatenation has several. */
export interface ElementTypes {
  readonly key: readonly string[];
  readonly value: readonly string[] | undefined;
}

interface FieldType {
  /** The number by which `nft` records the type in the kernel (`enum datatypes` in its datatype.h). */
  readonly id: number;
  readonly bytes: number;
  /** Returns undefined for a text that only `nft` can read. */
  encode(text: string): readonly number[] | undefined;
  decode(bytes: readonly number[]): string;
}

export const protocolNumbers: Readonly<Record<string, number>> = { tcp: 6, udp: 17, sctp: 132 };
export const protocolNames = Object.fromEntries(
  Object.entries(protocolNumbers).map(([name, number]) => [number, name]),
);

/** Packet marks and priorities have the byte order of the processor, which is little-endian wherever Bun runs. */
const fieldTypes: Readonly<Record<string, FieldType>> = {
  ipv4_addr: { id: 7, bytes: 4, encode: encodeAddress, decode: decodeAddress },
  ipv6_addr: { id: 8, bytes: 16, encode: encodeAddress, decode: decodeAddress },
  inet_proto: {
    id: 12,
    bytes: 1,
    encode: (text) => (protocolNumbers[text] ? [protocolNumbers[text]] : undefined),
    decode: ([number = 0]) => protocolNames[number] ?? `${number}`,
  },
  inet_service: {
    id: 13,
    bytes: 2,
    encode: (text) => [Number(text) >> 8, Number(text) & 0xff],
    decode: ([high = 0, low = 0]) => `${(high << 8) | low}`,
  },
  mark: {
    id: 19,
    bytes: 4,
    encode: (text) => encodeInteger(Number(text)),
    decode: (bytes) => `${decodeInteger(bytes)}`,
  },
  classid: {
    id: 23,
    bytes: 4,
    encode: (text) => encodeInteger(parseClassId(text)),
    decode: (bytes) => formatClassId(decodeInteger(bytes)),
  },
};

/** Writes a packet priority as `nft` does, which is like a class of traffic control: 0x50_0003 is `50:3`. */
export function formatClassId(priority: number): string {
  return `${(priority >>> 16).toString(16)}:${(priority & 0xffff).toString(16)}`;
}

export function parseClassId(text: string): number {
  return Number.parseInt(text, 16) * 2 ** 16 + Number.parseInt(text.slice(text.indexOf(":") + 1), 16);
}

/** Returns the transaction as binary changes, or undefined unless it changes only elements of the known types. */
export function elementChanges(
  { changes, sets }: TableTransaction,
  now: SteadyMs,
): ElementChange[] | undefined {
  const all: ElementChange[] = [];
  for (const change of changes) {
    if (change.do === "flush-set") {
      all.push({ set: change.name, isAdded: false });
      continue;
    }
    if (!("elements" in change)) return undefined;
    const types = declaredTypes(sets.get(change.name)?.declaration ?? "");
    if (!types) return undefined;
    const isAdded = change.do === "add-elements";
    const elements: BinaryElement[] = [];
    for (const [text, element] of change.elements) {
      if ((element.untilMs ?? Infinity) <= now) continue;
      const encoded = encodeElement(types, text, isAdded ? element : {}, now);
      if (!encoded) return undefined;
      elements.push(encoded);
    }
    if (elements.length > 0) all.push({ set: change.name, isAdded, elements });
  }
  return all;
}

/** Returns the types that the kernel has recorded as one number, with six bits for each. It is undefined if one is unknown. */
export function typesOfId(id: number): string[] | undefined {
  const types: string[] = [];
  for (let rest = id; rest > 0; rest >>>= 6) {
    const name = Object.keys(fieldTypes).find((each) => fieldTypes[each]?.id === (rest & 0x3f));
    if (!name) return undefined;
    types.unshift(name);
  }
  return types.length > 0 ? types : undefined;
}

export function decodeElement(types: ElementTypes, { key, value }: BinaryElement): [string, NftElement] {
  const keyText = decodeFields(types.key, key);
  if (value === undefined) return [keyText, {}];
  const text = "verb" in value ? `${value.verb} ${value.chain}` : decodeFields(types.value ?? [], value);
  return [keyText, { value: text }];
}

/** Intervals, and the sets that are declared with `typeof`, are left to `nft`. */
function declaredTypes(declaration: string): ElementTypes | undefined {
  const [, key, value] =
    /^type ([\w .]+?)(?: : ([\w .]+))?;( counter;| flags timeout;)?$/.exec(declaration) ?? [];
  return key === undefined ? undefined : { key: key.split(" . "), value: value?.split(" . ") };
}

function encodeElement(
  types: ElementTypes,
  keyText: string,
  { value: valueText, untilMs }: NftElement,
  now: SteadyMs,
): BinaryElement | undefined {
  const key = encodeFields(types.key, keyText);
  // The timeout is in whole seconds, as in a script.
  const timeoutMs = untilMs === undefined ? undefined : 1_000 * Math.ceil((untilMs - now) / 1_000);
  if (valueText === undefined) return key && { key, timeoutMs };
  const value =
    types.value?.[0] === "verdict" ? encodeVerdict(valueText) : encodeFields(types.value ?? [], valueText);
  return key && value && { key, value, timeoutMs };
}

/** A concatenation pads each field to a multiple of four bytes. */
function encodeFields(types: readonly string[], text: string): number[] | undefined {
  const all: number[] = [];
  for (const [at, field] of text.split(" . ").entries()) {
    const bytes = fieldTypes[types[at] ?? ""]?.encode(field);
    if (!bytes) return undefined;
    all.push(...bytes);
    while (types.length > 1 && all.length % 4 > 0) all.push(0);
  }
  return all;
}

function decodeFields(types: readonly string[], bytes: readonly number[]): string {
  let end = 0;
  const fields = types.map((name) => {
    const type = fieldTypes[name] as FieldType;
    const start = end;
    end += Math.max(4, type.bytes);
    return type.decode(bytes.slice(start, start + type.bytes));
  });
  return fields.join(" . ");
}

function encodeVerdict(text: string): BinaryVerdict | undefined {
  const [verb, chain] = text.split(" ");
  return chain && (verb === "jump" || verb === "goto") ? { verb, chain } : undefined;
}

function encodeAddress(text: string): number[] | undefined {
  const address = parseAddress(text);
  return address && [...addressToBytes(address)];
}

function decodeAddress(bytes: readonly number[]): string {
  const address = addressFromBytes(Uint8Array.from(bytes));
  return address ? formatAddress(address) : "";
}

function encodeInteger(value: number): number[] | undefined {
  return Number.isInteger(value) ? [0, 8, 16, 24].map((shift) => (value >>> shift) & 0xff) : undefined;
}

function decodeInteger(bytes: readonly number[]): number {
  return bytes.reduceRight((value, byte) => value * 256 + byte, 0);
}
