import { describe, expect, test } from "bun:test";
import { createCipheriv, createDecipheriv } from "node:crypto";
import corpus from "./corpus/memberlist_v0.5.1.json" with { type: "json" };
import { encodeMessage, encodePushPull, user } from "./messages.ts";
import { type Cipher, Wire, WireFault } from "./mod.ts";
import { encodeCompound } from "./wrappers.ts";

const key = Buffer.concat([Buffer.from(corpus.secret), Buffer.from("e3b0c44298fc1c149afb", "hex")]);

/** Encrypts with the nonce of the last message it decrypted, to reproduce the real library's bytes. */
class RepeatingCipher implements Cipher {
  #nonce = Buffer.alloc(12);

  seal(plain: Uint8Array, associated: Uint8Array): Uint8Array {
    const cipher = createCipheriv("aes-256-gcm", key, this.#nonce).setAAD(associated);
    return Buffer.concat([this.#nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  }

  open(sealed: Uint8Array, associated: Uint8Array): Uint8Array | undefined {
    this.#nonce = Buffer.from(sealed.subarray(0, 12));
    const decipher = createDecipheriv("aes-256-gcm", key, this.#nonce).setAAD(associated);
    decipher.setAuthTag(sealed.subarray(-16));
    try {
      return Buffer.concat([decipher.update(sealed.subarray(12, -16)), decipher.final()]);
    } catch {
      return undefined;
    }
  }
}

type Scenario = keyof typeof corpus.scenarios;

function wireOf(scenario: Scenario): Wire {
  const isPlain = scenario === "plain" || scenario === "compressed";
  return new Wire({
    ...(isPlain ? {} : { cipher: new RepeatingCipher() }),
    isCompressing: scenario !== "plain" && scenario !== "padded",
    verifiesIncoming: true,
    verifiesOutgoing: true,
    encryptionVersion: scenario === "padded" ? 0 : 1,
  });
}

function encode(message, medium: "datagram" | "stream"): Uint8Array {
  if (message.type === "push-pull") return encodePushPull(message);
  if (message.type !== "user") return encodeMessage(message);
  // Speakers send none. On a stream a map with the length comes first.
  const header = [0x81, 0xaa, ...Buffer.from("UserMsgLen"), message.payload.length];
  return Uint8Array.of(user.code, ...(medium === "stream" ? header : []), ...message.payload);
}

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
const rows = corpus.messages.map((row) => ({ ...row, bytes: Uint8Array.from(Buffer.from(row.hex, "hex")) }));

test("datagrams and requests of a ring with a label are refused", () => {
  const wire = wireOf("labelled");
  const faults = rows
    .filter(({ scenario, kind }) => scenario === "labelled" && kind !== "response")
    .map(({ kind, bytes }) =>
      kind === "datagram" ? wire.openPacket(bytes).faults[0] : wire.streamDecoder(true).push(bytes),
    );
  expect(faults.length).toBeGreaterThan(0);
  for (const fault of faults) expect(fault).toMatchObject({ code: "wrong-label" });
});

const unlabelled = (Object.keys(corpus.scenarios) as Scenario[]).filter((name) => name !== "labelled");

describe.each(unlabelled)("memberlist's own bytes, %s", (scenario) => {
  const of = (kind: string) => rows.filter((row) => row.scenario === scenario && row.kind === kind);

  test("datagrams are read, and reproduced byte for byte", () => {
    for (const { bytes } of of("datagram")) {
      const wire = wireOf(scenario);
      const { messages, faults } = wire.openPacket(bytes);
      expect(faults).toEqual([]);
      expect(messages.length).toBeGreaterThan(0);
      const body = encodeCompound(messages.map((message) => encode(message, "datagram")));
      const again = [false, true].map((hasChecksum) => hex(wire.sealPacket(body, hasChecksum)));
      expect(again).toContain(hex(bytes));
    }
  });

  test.each(["request", "response"])(
    "streams are read from any pieces, and made again byte for byte: %s",
    (kind) => {
      for (const { bytes } of of(kind)) {
        const isOpener = kind === "request";
        for (const pieceBytes of [1, 7, bytes.length]) {
          const wire = wireOf(scenario);
          const decoder = wire.streamDecoder(isOpener);
          let message: ReturnType<typeof decoder.push>;
          for (let at = 0; at < bytes.length; at += pieceBytes) {
            expect(message).toBeUndefined();
            message = decoder.push(bytes.subarray(at, at + pieceBytes));
          }
          if (!message || message instanceof WireFault)
            throw new Error(`not read: ${JSON.stringify(message)}`);
          expect(hex(wire.sealStream(encode(message, "stream")))).toBe(hex(bytes));
        }
      }
    },
  );
});

test("the corpus holds every message that a MetalLB speaker sends", () => {
  const types = rows.flatMap(({ scenario, kind, bytes }): string[] => {
    const wire = wireOf(scenario as Scenario);
    if (kind === "datagram") return wire.openPacket(bytes).messages.map(({ type }) => type);
    const message = wire.streamDecoder(kind === "request").push(bytes);
    return message && "type" in message ? [`stream ${message.type}`] : [];
  });
  expect([...new Set(types)].sort()).toEqual(
    [
      ...["ping", "indirect-ping", "ack", "nack", "suspect", "alive", "dead", "user"],
      ...["stream ping", "stream ack", "stream push-pull", "stream user", "stream error"],
    ].sort(),
  );
});
