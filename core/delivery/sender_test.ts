import { describe, expect, test } from "bun:test";
import { decodeDelivery, destinationsMax, encodeDelivery } from "./messages.ts";
import { decodeSegment, decodeTunnelled, encodeSegment, noMac, type Segment, tcpFlag } from "./segment.ts";
import { replyWithinMs, Sender, sourcePortCount } from "./sender.ts";
import type { ReplyCounts } from "./types.ts";

const [ownMac, nodeMac, otherMac] = ["02:00:00:00:00:01", "02:00:00:00:00:02", "02:00:00:00:00:03"];
const destination = { address: "192.0.2.1", port: 80, from: "eth0", macs: [nodeMac] };

function sending(syns: number, acks: number, to = destination, sentAt = 0) {
  const sent: Segment[] = [];
  const results: ReplyCounts[] = [];
  const source = {
    address: Uint8Array.of(192, 0, 2, 9),
    ports: Array.from({ length: sourcePortCount }, (_, at) => at + 1),
    link: { name: "eth0", mac: ownMac },
  };
  const links = {
    sourceFor: ({ from }) => (from === "eth0" ? source : undefined),
    send: (each) => {
      sent.push(each);
      return sentAt;
    },
    renewPorts: () => {
      source.ports = source.ports.map((port) => port + 100);
    },
  };
  const sender = new Sender(links, () => 0.5);
  sender.run([{ destination: to, syns, acks }], 0, (replies) => results.push(...replies));
  /** RFC 9293 §3.10.7. */
  const reply = (index: number, flags: number, more: Partial<Segment> = {}) => {
    const { sequence, acknowledgment, sourcePort, destination: source } = sent[index];
    const numbers = { sequence: acknowledgment, acknowledgment: flags & tcpFlag.ack ? sequence + 1 : 0 };
    sender.receive(
      { ...sent[index], ...numbers, flags, source, sourceMac: nodeMac, destinationPort: sourcePort, ...more },
      1,
    );
  };
  return { sender, sent, results, reply, links };
}

describe("Sender", () => {
  test.each([
    [63, true],
    [64, undefined],
    [127, undefined],
  ])("a reset with the TTL %d shows a closed port: %p", (hops, isClosed) => {
    const { results: replies, reply } = sending(1, 0);
    reply(0, tcpFlag.reset | tcpFlag.ack, { hops });
    const bytes = encodeDelivery({ kind: "result", number: 1, replies });
    const counts = { sent: 1, answered: 0, refused: 1, elsewhere: 0 };
    expect(decodeDelivery(bytes).replies).toEqual([{ ...counts, isClosed }]);
    // As the previous release sends it.
    expect(decodeDelivery(bytes.slice(0, -1)).replies).toEqual([counts]);
  });

  test.each([
    [0.125, 40],
    [30, 1],
  ])("if a segment takes %d ms, one call sends at most %d", (segmentMs, most) => {
    const { sender, sent, links } = sending(0, 0);
    let now = 0;
    links.send = (segment) => {
      sent.push(segment);
      now += segmentMs;
      return now;
    };
    const all = [1, 2, 3, 4, 5].map((port) => ({ destination: { ...destination, port }, syns: 16, acks: 0 }));
    const results = [];
    sender.run(all, now, (replies) => results.push(...replies));
    const counts = [sent.length];
    while (sender.nextDeadline() < Infinity) {
      const before = sent.length;
      now = Math.max(now, sender.nextDeadline());
      sender.tick(now);
      counts.push(sent.length - before);
    }
    expect(Math.max(...counts)).toBe(most);
    expect(sent.map(({ flags }) => flags)).toEqual([
      ...Array(80).fill(tcpFlag.syn),
      ...Array(80).fill(tcpFlag.reset),
    ]);
    expect(results.map((each) => each.sent)).toEqual([16, 16, 16, 16, 16]);
  });

  test("counts each kind of reply once, and resets every try", () => {
    const { sender, sent, results, reply } = sending(4, 1);
    reply(0, tcpFlag.syn | tcpFlag.ack);
    reply(0, tcpFlag.syn | tcpFlag.ack);
    reply(1, tcpFlag.reset | tcpFlag.ack);
    reply(2, tcpFlag.syn | tcpFlag.ack, { sourceMac: otherMac });
    reply(3, tcpFlag.syn | tcpFlag.ack, { destinationPort: 999 });
    reply(4, tcpFlag.reset);
    expect([results, sender.nextDeadline()]).toEqual([[], replyWithinMs]);
    sender.tick(replyWithinMs);
    expect(results).toEqual([{ sent: 5, answered: 1, refused: 2, elsewhere: 1 }]);
    expect(sent.slice(5).map(({ flags }) => flags)).toEqual(Array(5).fill(tcpFlag.reset));
    // RFC 5961 §3.2: a reset counts only with exactly the next number.
    expect(sent[5]).toMatchObject({
      sequence: sent[0].sequence + 1,
      sourcePort: 101,
      destinationMac: nodeMac,
    });
  });

  test("a try that a busy node sends late has the whole time for its reply", () => {
    const { sender, results, reply } = sending(1, 0, destination, 300);
    sender.tick(301);
    expect([results, sender.nextDeadline()]).toEqual([[], 300 + replyWithinMs]);
    reply(0, tcpFlag.syn | tcpFlag.ack);
    expect(results).toEqual([{ sent: 1, answered: 1, refused: 0, elsewhere: 0 }]);
  });

  const synAck = tcpFlag.syn | tcpFlag.ack;
  const routed = { ...destination, macs: [] };
  test.each([
    [
      "an endpoint's own address",
      destination,
      synAck,
      { sourceMac: otherMac, source: Uint8Array.of(192, 0, 2, 7) },
      "answered",
    ],
    ["a tunnel", destination, synAck, { sourceMac: noMac }, "elsewhere"],
    ["a tunnel, for a node port", routed, synAck, { sourceMac: noMac }, "elsewhere"],
    [
      "a tunnel, that refuses a node port",
      routed,
      tcpFlag.reset | tcpFlag.ack,
      { sourceMac: noMac },
      "refused",
    ],
    ["a router, for a node port", routed, synAck, { sourceMac: otherMac }, "answered"],
  ])("counts a reply from %s", (_, to, flags, more, kind) => {
    const { results, reply } = sending(1, 0, to);
    reply(0, flags, more);
    expect(results).toMatchObject([{ sent: 1, [kind]: 1 }]);
  });

  test("takes new ports for a burst, but not while tries from the ports before last are open", () => {
    const { sender, sent } = sending(1, 0);
    for (const now of [1, 2, 1 + replyWithinMs])
      sender.run([{ destination, syns: 4, acks: 0 }], now, () => {});
    expect(sent.map(({ sourcePort }) => Math.floor(sourcePort / 100)).join("")).toBe("0111111112222");
  });

  test("leaves out the ports of open tries to the same address through the same node", () => {
    const { sender, sent, reply } = sending(16, 0);
    reply(5, synAck);
    const portsFor = (to: typeof destination) => {
      const before = sent.length;
      sender.run([{ destination: to, syns: 3, acks: 0 }], 1, () => {});
      return sent.slice(before).map(({ sourcePort }) => sourcePort);
    };
    expect(portsFor(destination)).toEqual([sent[5].sourcePort]);
    expect(portsFor(destination)).toEqual([]);
    expect(portsFor({ ...destination, macs: [otherMac] })).toHaveLength(3);
    expect(portsFor({ ...destination, address: "192.0.2.2" })).toHaveLength(3);
  });

  test.each([{ from: "eth9" }, { address: "banana" }])("sends nothing with %p", (wrong) => {
    expect(sending(1, 0, { ...destination, ...wrong })).toMatchObject({ sent: [], results: [{ sent: 0 }] });
  });

  test("bounds what another speaker can ask for", () => {
    const { sender, sent } = sending(255, 255);
    expect(sent).toHaveLength(16);
    for (let port = 1; port < 100; port++)
      sender.run([{ destination: { ...destination, port }, syns: 16, acks: 0 }], 0, () => {});
    expect(sent).toHaveLength(512);
  });
});

test.each([4, 16])(
  "a segment with addresses of %d bytes is read back, and a shorter frame is not",
  (length) => {
    const [source, destination] = [1, 2].map((value) => new Uint8Array(length).fill(value));
    const segment = {
      ...sending(0, 1).sent[0],
      source,
      destination,
      hops: 63,
    };
    const frame = encodeSegment(segment);
    expect(decodeSegment(frame)).toEqual(segment);
    expect(decodeTunnelled(frame.subarray(14))).toEqual({
      ...segment,
      sourceMac: noMac,
      destinationMac: noMac,
    });
    for (let end = 0; end < frame.length; end++)
      expect(decodeSegment(frame.subarray(0, end))).toBeUndefined();
  },
);

test("the longest message fits, and is read back; a shorter one is not", () => {
  const address = "2001:db8:aaaa:bbbb:cccc:dddd:eeee:ffff";
  const longest = { address, from: address, port: 65_535, macs: Array(12).fill(nodeMac) };
  const message = {
    kind: "check",
    number: 2 ** 30,
    packets: Array(destinationsMax).fill({ destination: longest, syns: 8, acks: 8 }),
  } as const;
  const bytes = encodeDelivery(message);
  expect(decodeDelivery(bytes)).toEqual(message);
  for (let end = 0; end < bytes.length; end++) expect(decodeDelivery(bytes.subarray(0, end))).toBeUndefined();
});
