import { expect, test } from "bun:test";
import { Reader } from "#core/bytes/mod.ts";
import { decodeMetadata, encodeMetadata } from "./metadata.ts";
import { type MsgpackValue, MsgpackWriter, readMsgpack } from "./msgpack.ts";
import { clear } from "./testing/mod.ts";

const bytesOf = (hex: string): Uint8Array => Uint8Array.fromHex(hex.replaceAll(" ", ""));
const read = (hex: string): MsgpackValue => readMsgpack(new Reader(bytesOf(hex)));

test.each<[string, MsgpackValue]>([
  ["7f", 127],
  ["e0", -32],
  ["c0", null],
  ["ca 3fc00000", 1.5],
  ["cb 3ff8000000000000", 1.5],
  ["cc ff", 255],
  ["d0 80", -128],
  ["d1 8000", -32_768],
  ["d2 ffffffff", -1],
  ["d3 fffffffffffffffe", -2],
  ["cf 0000000100000001", 2 ** 32 + 1],
  ["dc 0002 c2 c3", [false, true]],
  ["de 0001 a161 01", new Map([["a", 1]])],
])("%s is read as the MessagePack specification says", (hex, value) => {
  expect(read(hex)).toEqual(value);
});

test.each([
  ["entries", 64, (count: number) => `de 00${count.toString(16)} ${"a0 00".repeat(count)}`],
  ["items", 4_096, (count: number) => `dc ${count.toString(16)} ${"00".repeat(count)}`],
  ["nested", 6, (count: number) => `${"81 a0".repeat(count)} 00`],
])("%s: at most %d", (word, limit, hexOf) => {
  expect(() => read(hexOf(limit))).not.toThrow();
  expect(() => read(hexOf(limit + 1))).toThrow(word);
});

test.each([
  [1, "Nack", "01"],
  [1, "Port", "ce 00010000"],
  [1, "SeqNo", "a0"],
  [1, "SeqNo", "ca 3fc00000"],
  [4, "Meta", "91 cd0100"],
  [4, "Meta", "92 01 ff"],
  [4, "Meta", "91 c3"],
])("in a message of type %d, %s cannot be %s", (type, field, hex) => {
  const head = new MsgpackWriter().byte(type).map(1).text(field).finish();
  expect(clear.openPacket(Uint8Array.of(...head, ...bytesOf(hex))).faults).toMatchObject([
    { code: "bad-field", detail: expect.stringContaining(field) },
  ]);
});

test("metadata needs both numbers, from 1 to 65535, in at most 512 bytes", () => {
  const metadata = { capability: 1, fastPort: 65_535 };
  const padded = (length: number): Uint8Array =>
    Uint8Array.of(...encodeMetadata(metadata), ...new Uint8Array(512)).slice(0, length);
  expect(decodeMetadata(padded(512))).toEqual(metadata);
  const wrong = [{ capability: 0 }, { fastPort: 65_536 }].map((change) =>
    encodeMetadata({ ...metadata, ...change }),
  );
  for (const bytes of [...wrong, padded(513), bytesOf("80"), bytesOf("01")])
    expect(decodeMetadata(bytes)).toBeUndefined();
});
