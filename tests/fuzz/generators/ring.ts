import fc from "fast-check";
import {
  type Datagram,
  idsMax,
  payloadBytesMax,
  type RingMessage,
  stateOrder,
  statusesMax,
} from "#core/membership/ring/wire.ts";

export const u8 = fc.integer({ min: 0, max: 0xff });
const u16 = fc.integer({ min: 0, max: 0xffff });
const u32 = fc.integer({ min: 0, max: 2 ** 32 - 1 });
const u48 = fc.integer({ min: 0, max: 2 ** 48 - 1 });
const definiteArc = fc.tuple(u48, u48).map(([a, b]) => ({ from: Math.min(a, b), to: Math.max(a, b) }));
const arc = fc.option(definiteArc, { nil: undefined });
const statuses = fc.array(
  fc.record({
    id: u48,
    boot: u48,
    incarnation: u48,
    factsVersion: u48,
    state: fc.constantFrom(...stateOrder),
    silentMs: u16,
    isAnswering: fc.constantFrom(undefined, true as const),
  }),
  { maxLength: statusesMax },
);
const payload = fc.uint8Array({ maxLength: payloadBytesMax });
const ids = fc.array(u48, { maxLength: idsMax });
const kind = <Kind extends RingMessage["kind"]>(name: Kind) => fc.constant(name);

export const anyMessage: fc.Arbitrary<RingMessage> = fc.oneof(
  fc.record({
    kind: kind("beat"),
    number: u32,
    incarnation: u48,
    lateMs: u16,
    awareness: u8,
    digest: u32,
  }),
  fc.record({ kind: kind("leave"), incarnation: u48, arc }),
  fc.record({ kind: kind("failure-report"), target: u48, boot: u48, silentMs: u16 }),
  fc.record({ kind: kind("veto"), target: u48, boot: u48, ageMs: u16 }),
  fc.record({ kind: kind("probe"), token: u32, digest: u32 }),
  fc.record({ kind: kind("probe-for"), token: u32, target: u48, boot: u48 }),
  fc.record({ kind: kind("ack"), token: u32, target: u48, boot: u48, digest: u32 }),
  fc.record({ kind: kind("verdict"), arc, statuses }),
  fc.record({
    kind: kind("facts"),
    arc,
    member: u48,
    boot: u48,
    version: u48,
    facts: payload,
    stableMs: fc.option(u48, { nil: undefined }),
  }),
  fc.record({ kind: kind("data"), topic: u8, payload }),
  fc.record({ kind: kind("backups"), backups: ids }),
  fc.record({ kind: kind("digest"), segments: fc.array(u32, { maxLength: 64 }) }),
  fc.record({ kind: kind("statuses"), arc: definiteArc, isReply: fc.boolean(), statuses }),
  fc.record({ kind: kind("ask-facts"), members: ids }),
  fc.record({ kind: kind("welcome"), flaps: u8 }),
  fc.record({ kind: kind("rejected"), highest: u48, statuses }),
  fc.record({ kind: kind("second-port"), isReply: fc.boolean() }),
);
export const anyDatagram: fc.Arbitrary<Datagram> = fc.record({
  node: fc.stringMatching(/^[a-z0-9.-]{1,253}$/),
  boot: u48,
  receiverBoot: u48,
  sequence: u48,
  message: anyMessage,
});
