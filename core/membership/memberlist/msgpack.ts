import { type Reader, withRoom } from "#core/bytes/mod.ts";
import { WireError } from "./fault.ts";

/**
 * A decoded value. Old "raw" strings can be bytes or text, which only the field decides; so all of them are returned as
 * bytes.
 */
export type MsgpackValue = null | boolean | number | Uint8Array | MsgpackValue[] | MsgpackMap;
export type MsgpackMap = Map<string, MsgpackValue>;

const depthMax = 6;
/** No message of memberlist has more than eight fields; later versions may add some. */
const entriesMax = 64;
/** Only byte fields are encoded as arrays, and none is longer. */
const itemsMax = 4096;

/**
 * Reads one MessagePack value (https://github.com/msgpack/msgpack/blob/master/spec.md), both dialects: the one of 2011,
 * which memberlist writes (every string and byte array is "raw", 0xa0, 0xda, 0xdb), and today's str and bin types.
 * Depth and number of entries are bounded; extension types and numbers beyond 2^53 are refused.
 */
export function readMsgpack(reader: Reader, depth = 0): MsgpackValue {
  if (depth > depthMax) throw new WireError("too-deep", `MessagePack nested deeper than ${depthMax}`);
  const code = reader.u8();
  if (code <= 0x7f) return code;
  if (code >= 0xe0) return code - 0x100;
  if (code <= 0x8f) return readMap(reader, code & 0x0f, depth);
  if (code <= 0x9f) return readArray(reader, code & 0x0f, depth);
  if (code <= 0xbf) return reader.bytes(code & 0x1f);
  switch (code) {
    case 0xc0:
      return null;
    case 0xc2:
      return false;
    case 0xc3:
      return true;
    case 0xc4:
    case 0xd9:
      return reader.bytes(reader.u8());
    case 0xc5:
    case 0xda:
      return reader.bytes(reader.u16());
    case 0xc6:
    case 0xdb:
      return reader.bytes(reader.u32());
    case 0xca:
      return new DataView(reader.bytes(4).slice().buffer).getFloat32(0);
    case 0xcb:
      return new DataView(reader.bytes(8).slice().buffer).getFloat64(0);
    case 0xcc:
      return reader.u8();
    case 0xcd:
      return reader.u16();
    case 0xce:
      return reader.u32();
    case 0xcf:
    case 0xd3:
      return readLong(reader, code === 0xd3);
    case 0xd0:
      return (reader.u8() << 24) >> 24;
    case 0xd1:
      return (reader.u16() << 16) >> 16;
    case 0xd2:
      return reader.u32() | 0;
    case 0xdc:
      return readArray(reader, reader.u16(), depth);
    case 0xde:
      return readMap(reader, reader.u16(), depth);
    default:
      throw new WireError("bad-msgpack", `MessagePack type 0x${code.toString(16)} is not used by memberlist`);
  }
}

function readMap(reader: Reader, size: number, depth: number): MsgpackMap {
  if (size > entriesMax) throw new WireError("too-large", `a map of ${size} entries, at most ${entriesMax}`);
  const map: MsgpackMap = new Map();
  for (let at = 0; at < size; at++) {
    const key = readMsgpack(reader, depth + 1);
    if (!(key instanceof Uint8Array)) throw new WireError("bad-msgpack", "a map key is not a string");
    map.set(String.fromCharCode(...key.subarray(0, 64)), readMsgpack(reader, depth + 1));
  }
  return map;
}

/** Some encoders write bytes as an array of numbers. */
function readArray(reader: Reader, size: number, depth: number): MsgpackValue[] {
  if (size > itemsMax) throw new WireError("too-large", `an array of ${size} items, at most ${itemsMax}`);
  return Array.from({ length: size }, () => readMsgpack(reader, depth + 1));
}

function readLong(reader: Reader, isSigned: boolean): number {
  const high = reader.u32();
  const value = (isSigned ? high | 0 : high) * 2 ** 32 + reader.u32();
  if (!Number.isSafeInteger(value)) throw new WireError("too-large", "a number beyond 2^53");
  return value;
}

/**
 * Writes the old MessagePack dialect as go-msgpack does: shortest form, strings and bytes alike as "raw", a Go `int`
 * above 127 in the signed types, an absent byte array as nil. Grows as needed; what is written is our own and small.
 */
export class MsgpackWriter {
  #bytes = new Uint8Array(256);
  #length = 0;

  /** A byte outside any value, such as a message type. */
  byte(value: number): this {
    this.#room(1)[this.#length++] = value;
    return this;
  }

  append(value: Uint8Array): this {
    this.#room(value.length).set(value, this.#length);
    this.#length += value.length;
    return this;
  }

  map(entries: number): this {
    return this.byte(0x80 | entries);
  }

  nil(): this {
    return this.byte(0xc0);
  }

  bool(value: boolean): this {
    return this.byte(value ? 0xc3 : 0xc2);
  }

  uint(value: number): this {
    if (value <= 0x7f) return this.byte(value);
    if (value <= 0xff) return this.byte(0xcc).byte(value);
    return value <= 0xffff ? this.byte(0xcd).u16(value) : this.byte(0xce).u32(value);
  }

  int(value: number): this {
    if (value <= 0x7f) return this.byte(value);
    return value <= 0x7fff ? this.byte(0xd1).u16(value) : this.byte(0xd2).u32(value);
  }

  raw(value: Uint8Array): this {
    const { length } = value;
    if (length < 32) this.byte(0xa0 | length);
    else if (length <= 0xffff) this.byte(0xda).u16(length);
    else this.byte(0xdb).u32(length);
    return this.append(value);
  }

  text(value: string): this {
    return this.raw(encoder.encode(value));
  }

  u16(value: number): this {
    return this.byte(value >>> 8).byte(value & 0xff);
  }

  u32(value: number): this {
    return this.u16(value >>> 16).u16(value & 0xffff);
  }

  finish(): Uint8Array {
    return this.#bytes.slice(0, this.#length);
  }

  #room(more: number): Uint8Array {
    this.#bytes = withRoom(this.#bytes, this.#length + more);
    return this.#bytes;
  }
}

const encoder = new TextEncoder();
