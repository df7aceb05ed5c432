/** What speakers send each other. The sender has the key, so the damage gets as far as the state machines. */

import { expect } from "bun:test";
import { decodeSpeakerFacts, encodeSpeakerFacts } from "#core/cluster/mod.ts";
import { decodeMetadata, encodeMetadata, ownVersions, WireFault } from "#core/membership/memberlist/mod.ts";
import { aliveOf, clear, from, TestMember } from "#core/membership/memberlist/testing/mod.ts";
import { encodeCompound } from "#core/membership/memberlist/wrappers.ts";
import { decodeDatagram, encodeDatagram, nodeId } from "#core/membership/ring/mod.ts";
import { TestRing } from "#core/membership/ring/testing/mod.ts";
import type { Choices } from "./choices.ts";
import { damageBytes, inChunks } from "./damage.ts";
import { fuzz } from "./fuzz.ts";
import { encode, packetMessage, pushPull, wires } from "./generators/memberlist.ts";
import { anyMessage } from "./generators/ring.ts";
import { factsOf, macsOf } from "./generators/speaker_facts.ts";

const nodes = ["node1", "node2", "node3"];

/** Random names would all be strangers, whose messages are dropped early. */
function withKnown<Value>(choose: Choices, value: Value, known: Record<string, readonly unknown[]>): Value {
  if (Array.isArray(value)) return value.map((item) => withKnown(choose, item, known)) as Value;
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  const entries = Object.entries(value).map(([key, field]) => [
    key,
    known[key] && !choose.oneIn(5) ? choose.pick(known[key]) : withKnown(choose, field, known),
  ]);
  return Object.fromEntries(entries);
}

const knownMembers = {
  node: nodes,
  name: nodes,
  from: nodes,
  addr: ["10.0.0.1", "10.0.0.2"],
  port: [7946],
  vsn: [ownVersions],
};

function expectReadableOutput(member: TestMember): void {
  member.run(1_200);
  for (const action of member.actions) {
    if (action.type === "datagram") expect(clear.openPacket(action.bytes).faults).toEqual([]);
  }
}

fuzz("memberlist datagrams", {
  runs: 250,
  generate(choose) {
    const wire = choose.draw(wires);
    const messages = choose.list(4, () => withKnown(choose, choose.draw(packetMessage), knownMembers));
    const body = encodeCompound(
      [aliveOf("node4"), ...messages].map((each) => damageBytes(choose, encode(each))),
    );
    return { wire, body, datagram: damageBytes(choose, wire.sealPacket(body, choose.oneIn(2))) };
  },
  check({ wire, body, datagram }) {
    const member = new TestMember(nodes.slice(1));
    member.do(member.machine.packetReceived(body, from, member.now));
    expectReadableOutput(member);
    return wire.openPacket(datagram).messages.length > 0;
  },
});

fuzz("memberlist streams", {
  runs: 150,
  generate(choose) {
    const wire = choose.draw(wires);
    const message = choose.oneIn(4) ? choose.draw(packetMessage) : choose.draw(pushPull);
    const body = encode(withKnown(choose, message, knownMembers));
    const stream = choose.oneIn(2)
      ? wire.sealStream(damageBytes(choose, body))
      : damageBytes(choose, wire.sealStream(body));
    return { wire, stream, chunks: inChunks(choose, stream) };
  },
  check({ wire, stream, chunks }) {
    const decoder = wire.streamDecoder(true);
    const read = chunks
      .values()
      .map((chunk) => decoder.push(chunk))
      .find(Boolean);
    expect(read).toEqual(wire.streamDecoder(true).push(stream));
    if (!read || read instanceof WireFault) return false;
    const member = new TestMember(nodes.slice(1));
    member.do(member.machine.streamReceived(read, member.now).actions);
    expectReadableOutput(member);
    return true;
  },
});

fuzz("memberlist metadata", {
  runs: 2_000,
  generate: (choose) =>
    damageBytes(choose, encodeMetadata({ capability: 1, fastPort: choose.below(70_000) })),
  check(bytes) {
    const read = decodeMetadata(bytes);
    if (read) expect(read.fastPort).toBeWithin(1, 65_536);
    return read !== undefined;
  },
});

const ids = nodes.map(nodeId);
const knownInRing = { id: ids, target: ids, member: ids, members: [ids], backups: [ids], boot: [1, 2, 3] };

fuzz("ring datagrams", {
  runs: 250,
  generate: (choose) =>
    choose
      .list(6, () => withKnown(choose, choose.draw(anyMessage), knownInRing))
      .map((message, index) =>
        encodeDatagram({ node: "node2", boot: 2, receiverBoot: 1, sequence: 100 + index, message }),
      )
      .map((bytes) => (choose.oneIn(2) ? bytes : damageBytes(choose, bytes))),
  check(datagrams) {
    const own = TestRing.among(nodes.length);
    own.do(own.ring.setFacts(Uint8Array.of(1), own.now));
    const read = datagrams.map((bytes) => decodeDatagram(bytes)).filter((each) => typeof each !== "string");
    for (const datagram of read) own.do(own.ring.receive(datagram, own.now));
    own.run(1_000, nodes);
    for (const action of own.actions) {
      if (action.type === "send")
        expect(decodeDatagram(encodeDatagram(action.datagram))).toEqual(action.datagram);
    }
    return read.length === datagrams.length;
  },
});

const facts = factsOf({ maxLength: 4 });

fuzz("speaker facts", {
  runs: 250,
  generate: (choose) =>
    damageBytes(choose, encodeSpeakerFacts({ ...choose.draw(facts), macs: choose.draw(macsOf) })),
  check(bytes) {
    const read = decodeSpeakerFacts(bytes);
    if (typeof read === "string") return false;
    // The encoder always writes the list of networks, which a damaged flag can hide.
    const today = { networks: [], ...read };
    expect(decodeSpeakerFacts(encodeSpeakerFacts(today))).toEqual(today);
    return true;
  },
});
