import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import { encode, packetMessage, pushPull, transparent, wires } from "#tests/fuzz/generators/memberlist.ts";
import { encodePushPull } from "./messages.ts";
import { Wire, type WireFault } from "./mod.ts";
import { MsgpackWriter } from "./msgpack.ts";
import { encodeCompound } from "./wrappers.ts";

function readStream(wire: Wire, stream: Uint8Array, pieceBytes: number, isLabelled: boolean) {
  const decoder = wire.streamDecoder(isLabelled);
  for (let at = 0; at < stream.length; at += pieceBytes) {
    const message = decoder.push(stream.subarray(at, at + pieceBytes));
    if (message) return message;
  }
  return undefined;
}

describe("every message is read back as it was written", () => {
  test("in datagrams: alone and compound, under every wrapping", () => {
    fc.assert(
      fc.property(
        wires,
        fc.array(packetMessage, { minLength: 1, maxLength: 20 }),
        fc.boolean(),
        (wire, messages, crc) => {
          const opened = wire.openPacket(wire.sealPacket(encodeCompound(messages.map(encode)), crc));
          expect(opened).toEqual({ messages, faults: [] });
        },
      ),
      { numRuns: 150 },
    );
  });

  test("on streams, in any pieces", () => {
    fc.assert(
      fc.property(
        wires,
        pushPull,
        fc.boolean(),
        fc.integer({ min: 1, max: 3000 }),
        (wire, message, isOpener, piece) => {
          expect(readStream(wire, wire.sealStream(encode(message)), piece, isOpener)).toEqual(message);
        },
      ),
      { numRuns: 60 },
    );
  });
});

const plain = new Wire({ isCompressing: false, verifiesIncoming: true, verifiesOutgoing: true });
const keyed = new Wire({
  cipher: transparent,
  isCompressing: false,
  verifiesIncoming: true,
  verifiesOutgoing: true,
});
const hex = (text: string) => Uint8Array.from(Buffer.from(text.replaceAll(" ", ""), "hex"));

/** Cases found by review or by fuzzing. */
describe("known malicious messages", () => {
  test.each([
    ["nothing at all", plain, "", "short"],
    ["a type that does not exist", plain, "0e 80", "unknown-type"],
    ["a full state in a datagram", plain, "06 80", "unknown-type"],
    ["an encrypted stream's type in a datagram", plain, "0a 00000000", "unknown-type"],
    ["a ping without its map", plain, "00", "short"],
    ["a ping that is an array", plain, "00 90", "bad-msgpack"],
    ["an extension type", plain, "00 c7 01 01 00", "bad-msgpack"],
    ["a map of 65,535 entries in six bytes", plain, "00 de ffff a0 c0", "too-large"],
    ["a map of four billion entries", plain, "00 df ffffffff", "bad-msgpack"],
    ["a name of four billion bytes", plain, "00 81 a4 4e6f6465 db ffffffff 61", "short"],
    ["arrays in arrays in arrays", plain, `00 81 a4 4e6f6465 ${"91 ".repeat(40)}c0`, "too-deep"],
    ["a name that is a number", plain, "00 81 a4 4e6f6465 2a", "bad-field"],
    ["a name that is not UTF-8", plain, "00 81 a4 4e6f6465 a2 c328", "bad-field"],
    ["a sequence number below zero", plain, "02 81 a5 5365714e6f ff", "bad-field"],
    ["a sequence number of 64 bits", plain, "02 81 a5 5365714e6f cf ffffffffffffffff", "too-large"],
    ["an address of five bytes", plain, "04 81 a4 41646472 a5 0102030405", "bad-field"],
    ["a key that is a number", plain, "00 81 01 02", "bad-msgpack"],
    ["a compound without its count", plain, "07", "short"],
    ["a compound without its lengths", plain, "07 03 0001", "short"],
    [
      "compounds in compounds",
      plain,
      "07 01 0012 07 01 000e 07 01 000a 07 01 0006 07 01 0002 07 00",
      "too-deep",
    ],
    ["an unknown compression", plain, "09 82 a4 416c676f 01 a3 427566 a1 00", "bad-compression"],
    ["LZW that is cut off", plain, "09 82 a4 416c676f 00 a3 427566 a1 00", "bad-compression"],
    ["a wrong checksum", plain, "0c 00000000 00 80", "bad-checksum"],
    ["a label nobody gave", plain, "f4 04 626c7565 00 80", "wrong-label"],
    ["a label of no length", plain, "f4 00 00 80", "bad-label"],
    ["a label that is cut off", plain, "f4 09 62", "short"],
    ["what looks encrypted, without a key here", plain, `01${"5a".repeat(60)}`, "unexpected-encryption"],
    ["a ping in the clear, with a key here", keyed, "00 81 a5 5365714e6f 01", "not-encrypted"],
    ["an encryption that does not exist", keyed, `07${"5a".repeat(60)}`, "unsupported-encryption"],
    ["too short to be encrypted", keyed, "01 00", "short"],
    ["padding of nothing", keyed, `00${"00".repeat(12 + 16 + 16)}`, "cannot-decrypt"],
    ["another key", keyed, `01${"5a".repeat(60)}`, "cannot-decrypt"],
  ] as const)("a datagram: %s", (_, wire, text, code) => {
    expect(wire.openPacket(hex(text)).faults[0]?.code).toBe(code);
  });

  test.each([
    ["a state of two billion members", plain, "06 81 a5 4e6f646573 d2 7fffffff", "too-large"],
    [
      "a state of as many members as one byte each would be",
      plain,
      `06 81 a5 4e6f646573 cd ffff ${"80".repeat(99)}`,
      "too-large",
    ],
    ["an application's state below zero", plain, "06 81 ac 5573657253746174654c656e ff", "bad-field"],
    ["a suspect's message", plain, "03 80", "unknown-type"],
    ["an encrypted message of four gigabytes", keyed, "0a ffffffff", "too-large"],
    ["an encrypted message without a key here", plain, "0a 00000020", "unexpected-encryption"],
    ["a state in the clear, with a key here", keyed, "06 80", "not-encrypted"],
    [
      "a compressed message whose length is a lie",
      plain,
      "09 82 a4 416c676f 00 a3 427566 db 7fffffff",
      "too-large",
    ],
  ] as const)("a stream: %s", (_, wire, text, code) => {
    const read = readStream(wire, hex(text), 1, true);
    expect((read as WireFault | undefined)?.code).toBe(code);
  });

  test("a compressed message inside a compressed one is read in a datagram, and refused on a stream", () => {
    const folded = new Wire({ ...plain.options, isCompressing: true });
    const twice = folded.sealStream(
      folded.sealStream(encode({ type: "ack", seqNo: 1, payload: new Uint8Array(0) })),
    );
    expect((readStream(plain, twice, 9999, false) as WireFault).code).toBe("too-deep");
    expect(plain.openPacket(twice).messages).toHaveLength(1);
  });

  test("compressed parts of one datagram expand to 256 KiB together at most, however many there are", () => {
    const folded = new Wire({ ...plain.options, isCompressing: true });
    const bomb = folded.sealStream(new Uint8Array(200_000).fill(8));
    expect(bomb.length).toBeLessThan(2000);
    const { faults } = plain.openPacket(encodeCompound([bomb, bomb]));
    expect(faults.map(({ code }) => code)).toEqual(["too-large"]);
  });

  test("a stream that arrives byte by byte costs no more than one that arrives at once", () => {
    const nodes = Array.from({ length: 2000 }, (_, at) => ({
      name: `node${at}`,
      addr: "10.0.0.1",
      port: 7946,
      meta: new Uint8Array(0),
      incarnation: 1,
      state: "alive" as const,
      vsn: [1, 5, 2, 0, 0, 0],
    }));
    const stream = encodePushPull({ type: "push-pull", isJoin: false, nodes, userState: new Uint8Array(0) });
    // If it were read again after each byte, 140 kB would be read 140,000 times, which takes minutes and exceeds the
    // limit below.
    expect(readStream(plain, stream, 1, true)).toMatchObject({ type: "push-pull", isJoin: false });
  }, 60_000);

  test("the new dialect's types are read as the old one's", () => {
    const ping = {
      type: "ping",
      seqNo: 7,
      node: "node2",
      sourceAddr: "",
      sourcePort: 0,
      sourceNode: "",
    } as const;
    for (const text of ["d9 05", "c4 05", "da 0005", "c5 0005", "db 00000005", "c6 00000005", "a5"]) {
      const datagram = hex(`00 82 d9 04 4e6f6465 ${text} 6e6f646532 a5 5365714e6f cf 0000000000000007`);
      expect(plain.openPacket(datagram).messages).toEqual([ping]);
    }
    const asArray = new MsgpackWriter()
      .byte(4)
      .map(1)
      .text("Addr")
      .byte(0x94)
      .byte(10)
      .byte(0)
      .byte(0)
      .byte(9);
    expect(plain.openPacket(asArray.finish()).messages[0]).toMatchObject({ addr: "10.0.0.9" });
  });

  test("an IPv4 address in 16 bytes is the same address", () => {
    const mapped = hex("04 81 a4 41646472 b0 00000000000000000000ffffc0a8010b");
    expect(plain.openPacket(mapped).messages[0]).toMatchObject({ addr: "192.168.1.11" });
  });
});
