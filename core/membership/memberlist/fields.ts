import type { Reader } from "#core/bytes/mod.ts";
import { addressFromBytes, addressToBytes, formatAddress, parseAddress } from "#core/net/mod.ts";
import { WireError } from "./fault.ts";
import { type MsgpackValue, type MsgpackWriter, readMsgpack } from "./msgpack.ts";

/** Far above any node's name (253) and memberlist's metadata (512). */
const textBytesMax = 1024;
const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** The encoding of a field. A missing one is read as null, and is then empty, as in Go. */
interface Kind<Value> {
  read(name: string, value: MsgpackValue): Value;
  write(writer: MsgpackWriter, value: Value): void;
  /** Left out when empty. */
  readonly isOptional?: true;
}

/** In the order in which memberlist writes them. On the wire a name begins with a capital, as in Go's struct. */
export type Fields = Readonly<Record<string, Kind<unknown>>>;
export type FieldValues<Of extends Fields> = { readonly [Key in keyof Of]: ReturnType<Of[Key]["read"]> };

const wireName = (key: string): string => key.charAt(0).toUpperCase() + key.slice(1);

/** Reads one map; unknown fields are ignored. */
export function readFields<Of extends Fields>(reader: Reader, fields: Of): FieldValues<Of> {
  const map = readMsgpack(reader);
  if (!(map instanceof Map)) throw new WireError("bad-msgpack", "a message that is not a map");
  const values: Record<string, unknown> = {};
  for (const [key, { read }] of Object.entries(fields)) {
    const name = wireName(key);
    values[key] = read(name, map.get(name) ?? null);
  }
  return values as FieldValues<Of>;
}

export function writeFields<Of extends Fields>(
  writer: MsgpackWriter,
  fields: Of,
  values: FieldValues<Of>,
): void {
  const present = Object.entries(fields).filter(([key, { isOptional }]) => !isOptional || values[key]);
  writer.map(present.length);
  for (const [key, { write }] of present) write(writer.text(wireName(key)), values[key]);
}

export const bool: Kind<boolean> = {
  read(name, value) {
    if (value !== null && typeof value !== "boolean") throw bad(name, "neither true nor false");
    return value ?? false;
  },
  write: (writer, value) => writer.bool(value),
};

/** Go's `int` differs from a `uint` only above 127. */
function wholeNumber(type: "int" | "uint", max: number): Kind<number> {
  return {
    read(name, value) {
      if (value === null || isWhole(value, max)) return value ?? 0;
      throw bad(name, `not a whole number from 0 to ${max}`);
    },
    write: (writer, value) => writer[type](value),
  };
}

export const uint = wholeNumber("uint", 0xffffffff);
export const int = wholeNumber("int", 0xffffffff);
export const port = wholeNumber("uint", 0xffff);

/** The states of a member; the index is the number on the wire. */
export const nodeStates = ["alive", "suspect", "dead", "left"] as const;
export type NodeState = (typeof nodeStates)[number];

export const state: Kind<NodeState> = {
  read(name, value) {
    const state = nodeStates[wholeNumber("int", 0xff).read(name, value)];
    if (!state) throw bad(name, "not the number of a state");
    return state;
  },
  write: (writer, value) => writer.int(nodeStates.indexOf(value)),
};

export const bytes: Kind<Uint8Array> = {
  read(name, value) {
    if (value === null) return new Uint8Array(0);
    if (value instanceof Uint8Array) return value.slice();
    if (!Array.isArray(value) || !value.every((byte) => isWhole(byte, 0xff))) throw bad(name, "not bytes");
    return Uint8Array.from(value);
  },
  write: (writer, value) => (value.length === 0 ? writer.nil() : writer.raw(value)),
};

export const text: Kind<string> = {
  read(name, value) {
    const raw = bytes.read(name, value);
    if (raw.length > textBytesMax) throw new WireError("too-large", `${name} of ${raw.length} bytes`);
    try {
      return utf8.decode(raw);
    } catch {
      throw bad(name, "not UTF-8");
    }
  },
  write: (writer, value) => writer.text(value),
};

/** Go writes an IPv4 address in 4 bytes or, mapped (RFC 4291 §2.5.5.2), in 16; both mean the same address. */
export const address: Kind<string> = {
  read(name, value) {
    const raw = bytes.read(name, value);
    if (raw.length === 0) return "";
    const isMapped =
      raw.length === 16 && raw.subarray(0, 12).every((byte, at) => byte === (at < 10 ? 0 : 0xff));
    const parsed = addressFromBytes(isMapped ? raw.subarray(12) : raw);
    if (!parsed) throw bad(name, `an address of ${raw.length} bytes`);
    return formatAddress(parsed);
  },
  write(writer, value) {
    const parsed = parseAddress(value);
    bytes.write(writer, parsed ? addressToBytes(parsed) : new Uint8Array(0));
  },
};

/** Minimum, maximum and current version of memberlist's protocol, then of the delegate's (MetalLB has none: 0). */
export const versions: Kind<readonly number[]> = {
  read(name, value) {
    const raw = bytes.read(name, value);
    if (raw.length !== 0 && raw.length < 3) throw bad(name, "fewer than three versions");
    return [...raw.subarray(0, 6)];
  },
  write: (writer, value) => bytes.write(writer, Uint8Array.from(value)),
};

function isWhole(value: MsgpackValue, max: number): value is number {
  return typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= max;
}

function bad(name: string, what: string): WireError {
  return new WireError("bad-field", `${name} is ${what}`);
}
