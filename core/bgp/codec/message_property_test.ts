import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import { bytes, context, inContext, u8 } from "#tests/fuzz/generators/bgp.ts";
import type { BgpMessage, CodecContext } from "./mod.ts";
import { BgpError, decodeMessage, describeMessage, encodeMessage, MessageFramer } from "./mod.ts";

/** Reads bytes as a peer's stream; a BgpError ends it, anything else is a bug. */
function readAll(stream: Uint8Array, given: CodecContext): (BgpMessage | BgpError)[] {
  const read: (BgpMessage | BgpError)[] = [];
  try {
    for (const whole of new MessageFramer().push(stream)) read.push(decodeMessage(whole, given));
  } catch (error) {
    if (!(error instanceof BgpError)) throw error;
    read.push(error);
  }
  return read;
}

describe("decodeMessage()", () => {
  test("reads back what encodeMessage() wrote, including four-octet AS numbers with a two-octet peer", () => {
    fc.assert(
      fc.property(inContext, ({ given, sent }) => {
        expect(decodeMessage(encodeMessage(sent, given), given)).toEqual(sent);
      }),
      { numRuns: 1000 },
    );
  });

  test("throws only BgpError for any bytes after a valid header", () => {
    fc.assert(
      fc.property(context, fc.integer({ min: 0, max: 6 }), bytes(200), (given, type, body) => {
        const length = 19 + body.length;
        const header = [...new Array(16).fill(0xff), length >> 8, length & 0xff, type];
        readAll(Uint8Array.from([...header, ...body]), given);
      }),
      { numRuns: 5000 },
    );
  });

  test("throws only BgpError for truncated and changed messages, and describes those it reads", () => {
    const change = fc.record({ at: fc.nat(), value: u8 });
    fc.assert(
      fc.property(
        inContext,
        fc.array(change, { maxLength: 4 }),
        fc.option(fc.nat()),
        ({ given, sent }, changes, cut) => {
          const encoded = encodeMessage(sent, given);
          for (const { at, value } of changes) encoded[19 + (at % Math.max(1, encoded.length - 19))] = value;
          const kept = cut === null ? encoded : encoded.slice(0, 19 + (cut % (encoded.length - 18)));
          kept[16] = kept.length >> 8;
          kept[17] = kept.length & 0xff;
          for (const each of readAll(kept, given)) {
            expect(each instanceof BgpError ? each.message : describeMessage(each)).toMatch(/./);
          }
        },
      ),
      { numRuns: 5000 },
    );
  });
});

describe("MessageFramer", () => {
  test("returns the same messages whatever the size of the chunks", () => {
    fc.assert(
      fc.property(
        fc.array(
          fc.record({ type: fc.constant("NOTIFICATION" as const), code: u8, subcode: u8, data: bytes(60) }),
        ),
        fc.array(fc.integer({ min: 1, max: 70 }), { minLength: 1 }),
        (sent, sizes) => {
          const given = { fourOctetAs: true, isExternal: true };
          const stream = Buffer.concat(sent.map((each) => encodeMessage(each, given)));
          const framer = new MessageFramer();
          const read: BgpMessage[] = [];
          for (let at = 0, turn = 0; at < stream.length; turn++) {
            const size = sizes[turn % sizes.length] ?? 1;
            for (const whole of framer.push(stream.subarray(at, at + size)))
              read.push(decodeMessage(whole, given));
            at += size;
          }
          expect(read).toEqual(sent);
          expect(framer.pending).toBe(0);
        },
      ),
    );
  });
});
