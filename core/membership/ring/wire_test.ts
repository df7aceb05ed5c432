import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import { anyDatagram, u8 } from "#tests/fuzz/generators/ring.ts";
import {
  type Datagram,
  datagramBytesMax,
  decodeDatagram,
  encodeDatagram,
  hmacBytes,
  type RingMessage,
} from "./wire.ts";

const header = { node: "node1", boot: 0x010203040506, receiverBoot: 0x0a0b0c0d0e0f, sequence: 7 };
const beat: Datagram = {
  ...header,
  message: {
    kind: "beat",
    number: 9,
    incarnation: 0x019b00000001,
    lateMs: 3,
    awareness: 2,
    digest: 0xdecade00,
  },
};
const bytes = encodeDatagram(beat);
const envelope = (kind: string) => `6d6c02${kind}0102030405060a0b0c0d0e0f00000007056e6f646531`;
const hex = (each: Uint8Array) => Buffer.from(each).toString("hex");

describe("encodeDatagram()", () => {
  test.each<[RingMessage, string]>([
    [beat.message, `01|0011${"00000009"}${"019b00000001"}${"0003"}${"02"}${"decade00"}`],
    [{ kind: "leave", incarnation: 1, arc: undefined }, "02|0012000000000001000000000001000000000000"],
    [
      { kind: "leave", incarnation: 1, arc: { from: 2, to: 3 } },
      "02|0012000000000001000000000002000000000003",
    ],
    [{ kind: "failure-report", target: 1, boot: 2, silentMs: 601.4 }, "03|000e0000000000010000000000020259"],
    [{ kind: "veto", target: 1, boot: 2, ageMs: 1e9 }, "04|000e000000000001000000000002ffff"],
    [{ kind: "probe", token: 1, digest: 2 }, "05|00080000000100000002"],
    [{ kind: "probe-for", token: 1, target: 2, boot: 3 }, "06|001000000001000000000002000000000003"],
    [
      { kind: "ack", token: 1, target: 2, boot: 3, digest: 4 },
      "07|00140000000100000000000200000000000300000004",
    ],
    [{ kind: "data", topic: 5, payload: Uint8Array.of(6, 7) }, "0a|00050500020607"],
    [{ kind: "backups", backups: [1] }, "0b|00080001000000000001"],
    [{ kind: "ask-facts", members: [] }, "0e|00020000"],
    [{ kind: "welcome", flaps: 300 }, "0f|0001ff"],
    [{ kind: "rejected", highest: 7, statuses: [] }, "10|0006000000070000"],
  ])("lays out %j as it is written down", (message, expected) => {
    const [code = "", body = ""] = expected.split("|");
    expect(hex(encodeDatagram({ ...header, message }))).toBe(envelope(code) + body);
  });

  test("lays out verdicts, facts, digests and statuses as documented", () => {
    const status = { id: 1, boot: 2, incarnation: 3, factsVersion: 4, state: "dead", silentMs: 5 } as const;
    const report = "0001000000000001000000000002000000000003000000000004010005";
    const body = (message: RingMessage) =>
      hex(encodeDatagram({ ...header, message })).slice(envelope("00").length + 4);
    expect(body({ kind: "verdict", arc: undefined, statuses: [status] })).toBe(
      `000000000001000000000000${report}`,
    );
    expect(body({ kind: "verdict", arc: undefined, statuses: [{ ...status, isAnswering: true }] })).toBe(
      `000000000001000000000000${report}000000000001`,
    );
    expect(body({ kind: "statuses", arc: { from: 0, to: 1 }, isReply: true, statuses: [status] })).toBe(
      `000000000000000000000001${"01"}${report}`,
    );
    expect(body({ kind: "digest", segments: [1, 2] })).toBe("00020000000100000002");
    expect(
      body({ kind: "facts", arc: undefined, member: 1, boot: 9, version: 2, facts: Uint8Array.of(3) }),
    ).toBe(`000000000001000000000000${"000000000001"}${"000000000009"}${"000000000002"}${"0001"}03`);
  });

  test("always fits an Ethernet frame, proof included", () => {
    fc.assert(
      fc.property(anyDatagram, (datagram) => {
        const encoded = encodeDatagram({ ...datagram, node: "n".repeat(253) });
        expect(encoded.length + hmacBytes).toBeLessThanOrEqual(datagramBytesMax);
      }),
    );
  });
});

describe("decodeDatagram()", () => {
  test("reads back what encodeDatagram() wrote, and ignores trailing bytes", () => {
    fc.assert(
      fc.property(anyDatagram, fc.uint8Array({ maxLength: 40 }), (datagram, extension) => {
        const encoded = encodeDatagram(datagram);
        expect(decodeDatagram(encoded)).toEqual(datagram);
        const upperBits = datagram.sequence < 2 ** 32 ? [0, 0] : [];
        expect(decodeDatagram(new Uint8Array([...encoded, ...upperBits, ...extension]))).toEqual(datagram);
      }),
    );
  });

  test("tells senders with the same boot apart", () => {
    for (const node of ["node1", "node1", "node2", "node22", "nodé", "nodé"])
      expect(decodeDatagram(encodeDatagram({ ...beat, node }))).toEqual({ ...beat, node });
  });

  test("ignores fields that a newer speaker appends to a body", () => {
    const longer = new Uint8Array([...bytes, 0, 1, 2, 3]);
    longer[27] = 18 + 3;
    expect(decodeDatagram(longer)).toEqual(beat);
  });

  test.each([
    ["nothing", new Uint8Array(0), "short"],
    ["a cut header", bytes.subarray(0, 22), "short"],
    ["a cut name", bytes.subarray(0, 24), "short"],
    ["a cut body", bytes.subarray(0, -1), "short"],
    ["a body shorter than its fields", bytes.with(27, 16), "short"],
    ["another protocol", bytes.with(0, 0), "not-of-the-ring"],
    ["the plain heartbeats of version 1", bytes.with(2, 1), "other-version"],
    ["a kind of a newer speaker", bytes.with(3, 200), "unknown-kind"],
    ["kind 0", bytes.with(3, 0), "unknown-kind"],
    ["an empty name", bytes.with(20, 0), "bad-name"],
    ["a name that is not UTF-8", bytes.with(22, 0xff), "bad-name"],
    [
      "a state that is none",
      encodeDatagram({
        ...header,
        message: {
          kind: "verdict",
          arc: undefined,
          statuses: [{ id: 1, boot: 2, incarnation: 3, factsVersion: 0, state: "dead", silentMs: 0 }],
        },
      }).with(-3 + 28 + 12 + 2 + 27, 9),
      "bad-field",
    ],
    [
      "a list that claims more than is there",
      encodeDatagram({ ...header, message: { kind: "backups", backups: [1] } }).with(28, 0xff),
      "short",
    ],
    [
      "statuses of no segment",
      encodeDatagram({
        ...header,
        message: { kind: "statuses", arc: { from: 5, to: 5 }, isReply: false, statuses: [] },
      }).with(33, 6),
      "bad-field",
    ],
  ])("refuses %s", (_, encoded, fault) => expect<unknown>(decodeDatagram(encoded)).toBe(fault));

  test("never throws on any input", () => {
    fc.assert(fc.property(fc.uint8Array({ maxLength: 200 }), (any) => void decodeDatagram(any)));
    fc.assert(
      fc.property(anyDatagram, fc.nat(), u8, fc.nat(), (datagram, at, byte, cut) => {
        const encoded = encodeDatagram(datagram);
        decodeDatagram(encoded.with(at % encoded.length, byte).subarray(0, encoded.length - (cut % 40)));
      }),
    );
  });
});
