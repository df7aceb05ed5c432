import { Reader } from "#core/bytes/mod.ts";
import { WireError } from "./fault.ts";
import { bytes, readFields, uint, writeFields } from "./fields.ts";
import { lzwDecode, lzwEncode } from "./lzw.ts";
import { MsgpackWriter } from "./msgpack.ts";

/** Messages that wrap others. */
export const wrapperCodes = {
  compound: 7,
  compressed: 9,
  encrypted: 10,
  checksum: 12,
  label: 244,
} as const;

/**
 * The first type byte of a datagram or a stream. MetalLB's ring has no label, so one in its place is a fault:
 * type 244 | length u8, never 0 | label
 */
export function readUnlabelledType(reader: Reader): number {
  const type = reader.u8();
  if (type !== wrapperCodes.label) return type;
  if (reader.bytes(reader.u8()).length === 0)
    throw new WireError("bad-label", "a label header without a label");
  throw new WireError("wrong-label", "the label of another ring");
}

/** Type and count; then two bytes of length for each message. */
export const compoundHeaderBytes = 2;
export const compoundOverheadBytes = 2;
export const compoundPartsMax = 255;

/** type 7 | count u8 | count × length u16 | the messages. A single message is sent without this header. */
export function encodeCompound(messages: readonly Uint8Array[]): Uint8Array {
  const [only] = messages;
  if (only && messages.length === 1) return only;
  const writer = new MsgpackWriter().byte(wrapperCodes.compound).byte(messages.length);
  for (const { length } of messages) writer.u16(length);
  for (const message of messages) writer.append(message);
  return writer.finish();
}

/** The parts after the type byte. Like memberlist, it skips parts that were cut off and keeps the rest. */
export function readCompound(bytes: Uint8Array): Uint8Array[] {
  const reader = new Reader(bytes);
  const lengths = Array.from({ length: reader.u8() }, () => reader.u16());
  const parts: Uint8Array[] = [];
  for (const length of lengths) {
    if (length > reader.remaining) break;
    parts.push(reader.bytes(length));
  }
  return parts;
}

/** memberlist's only algorithm: LZW. */
const lzw = 0;
const compressedFields = { algo: uint, buf: bytes };

/** type 9 | { Algo, Buf } */
export function compress(message: Uint8Array): Uint8Array {
  const writer = new MsgpackWriter().byte(wrapperCodes.compressed);
  writeFields(writer, compressedFields, { algo: lzw, buf: lzwEncode(message) });
  return writer.finish();
}

/** How many bytes the compressed parts of one datagram or stream may still expand to. */
export interface Budget {
  bytes: number;
}

/** Reads what follows the type byte. */
export function readCompressed(reader: Reader, budget: Budget): Uint8Array {
  const { algo: algorithm, buf } = readFields(reader, compressedFields);
  if (algorithm !== lzw) throw new WireError("bad-compression", `compression algorithm ${algorithm}`);
  const message = lzwDecode(buf, budget.bytes);
  budget.bytes -= message.length;
  return message;
}

/** CRC-32 of IEEE 802.3 (reflected, polynomial 0xedb88320), as Go's `crc32.ChecksumIEEE`. */
export function crc32(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (const byte of bytes) crc = (table[(crc ^ byte) & 0xff] as number) ^ (crc >>> 8);
  return (crc ^ 0xffffffff) >>> 0;
}

const table = Uint32Array.from({ length: 256 }, (_, index) => {
  let crc = index;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0xedb88320 : crc >>> 1;
  return crc;
});
