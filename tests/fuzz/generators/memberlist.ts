import fc from "fast-check";
import { encodeMessage, encodePushPull, user } from "#core/membership/memberlist/messages.ts";
import { type Cipher, type PacketMessage, Wire } from "#core/membership/memberlist/mod.ts";

/** A cipher without the cost of encryption: these tests are about the framing only. */
export const transparent: Cipher = {
  seal: (plain) => Uint8Array.from([...new Uint8Array(12), ...plain, ...new Uint8Array(16)]),
  open: (sealed) => (sealed.at(-1) === 0 ? sealed.slice(12, -16) : undefined),
};

const name = fc.string({ minLength: 1, maxLength: 40, unit: "grapheme" });
const number = fc.oneof(fc.constantFrom(0, 1, 127, 128, 255, 256, 65_535, 65_536, 0xffffffff), fc.nat());
const port = fc.integer({ min: 0, max: 65_535 });
const address = fc.oneof(
  fc.constant(""),
  fc.ipV4(),
  fc.constantFrom("::1", "fe80::1", "2001:db8::5:1", "fd00:1:2:3:4:5:6:7"),
);
const bytes = fc.uint8Array({ maxLength: 512 });
const vsn = fc.array(fc.integer({ min: 0, max: 255 }), { minLength: 6, maxLength: 6 });
const sources = { sourceAddr: address, sourcePort: port, sourceNode: name };
const accusation = { incarnation: number, node: name, from: name };

export const packetMessage: fc.Arbitrary<PacketMessage> = fc.oneof(
  fc.record({ type: fc.constant("ping" as const), seqNo: number, node: name, ...sources }),
  fc.record({
    type: fc.constant("indirect-ping" as const),
    seqNo: number,
    target: address,
    port,
    node: name,
    nack: fc.boolean(),
    ...sources,
  }),
  fc.record({ type: fc.constant("ack" as const), seqNo: number, payload: bytes }),
  fc.record({ type: fc.constant("nack" as const), seqNo: number }),
  fc.record({ type: fc.constant("suspect" as const), ...accusation }),
  fc.record({ type: fc.constant("dead" as const), ...accusation }),
  fc.record({
    type: fc.constant("alive" as const),
    incarnation: number,
    node: name,
    addr: address,
    port,
    meta: bytes,
    vsn,
  }),
);
export const pushPull = fc.record({
  type: fc.constant("push-pull" as const),
  isJoin: fc.boolean(),
  nodes: fc.array(
    fc.record({
      name,
      addr: address,
      port,
      meta: bytes,
      incarnation: number,
      state: fc.constantFrom("alive" as const, "suspect" as const, "dead" as const, "left" as const),
      vsn,
    }),
    { maxLength: 150 },
  ),
  userState: bytes,
});
export const wires = fc
  .record({
    isEncrypted: fc.boolean(),
    isCompressing: fc.boolean(),
    encryptionVersion: fc.constantFrom(0 as const, 1 as const),
  })
  .map(
    ({ isEncrypted, ...options }) =>
      new Wire({
        ...(isEncrypted ? { cipher: transparent } : {}),
        ...options,
        verifiesIncoming: true,
        verifiesOutgoing: true,
      }),
  );

export function encode(message): Uint8Array {
  if (message.type === "push-pull") return encodePushPull(message);
  return message.type === "user" ? Uint8Array.of(user.code, ...message.payload) : encodeMessage(message);
}
