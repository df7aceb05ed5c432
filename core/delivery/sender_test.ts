import { describe, expect, test } from "bun:test";
import { decodeDelivery, encodeDelivery, triesMax } from "./messages.ts";
import { decodeSegment, encodeSegment, type Segment, tcpFlag } from "./segment.ts";
import { replyWithinMs, Sender } from "./sender.ts";
import type { Tally } from "./types.ts";

const [ownMac, nodeMac, otherMac] = ["02:00:00:00:00:01", "02:00:00:00:00:02", "02:00:00:00:00:03"];
const target = { address: "192.0.2.1", port: 80, from: "eth0", macs: [nodeMac] };

function sending(syns: number, acks: number, to = target) {
  const sent: Segment[] = [];
  const results: Tally[] = [];
  const source = {
    address: Uint8Array.of(192, 0, 2, 9),
    ports: [1, 2, 3, 4],
    link: { name: "eth0", mac: ownMac },
  };
  const links = {
    sourceFor: ({ from }) => (from === "eth0" ? source : undefined),
    send: (each) => sent.push(each),
  };
  const sender = new Sender(links, () => 0.5);
  sender.run([{ target: to, syns, acks }], 0, (tallies) => results.push(...tallies));
  /** RFC 9293 §3.10.7. */
  const reply = (index: number, flags: number, more: Partial<Segment> = {}) => {
    const { sequence, acknowledgment, sourcePort } = sent[index];
    const numbers = { sequence: acknowledgment, acknowledgment: flags & tcpFlag.ack ? sequence + 1 : 0 };
    sender.receive(
      { ...sent[index], ...numbers, flags, sourceMac: nodeMac, destinationPort: sourcePort, ...more },
      1,
    );
  };
  return { sender, sent, results, reply };
}

describe("Sender", () => {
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
    expect(sent[5]).toMatchObject({ sequence: sent[0].sequence + 1, sourcePort: 1, destinationMac: nodeMac });
  });

  test.each([{ from: "eth9" }, { address: "banana" }])("sends nothing with %p", (wrong) => {
    expect(sending(1, 0, { ...target, ...wrong })).toMatchObject({ sent: [], results: [{ sent: 0 }] });
  });

  test("bounds what another speaker can ask for", () => {
    const { sender, sent } = sending(255, 255);
    expect(sent).toHaveLength(16);
    for (let count = 0; count < 100; count++) sender.run([{ target, syns: 16, acks: 0 }], 0, () => {});
    expect(sent).toHaveLength(512);
  });
});

test.each([4, 16])(
  "a segment with addresses of %d bytes is read back, and a shorter frame is not",
  (length) => {
    const [source, destination] = [1, 2].map((value) => new Uint8Array(length).fill(value));
    const segment = { ...sending(0, 1).sent[0], source, destination };
    const frame = encodeSegment(segment);
    expect(decodeSegment(frame)).toEqual(segment);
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
    tries: Array(triesMax).fill({ target: longest, syns: 8, acks: 8 }),
  } as const;
  const bytes = encodeDelivery(message);
  expect(decodeDelivery(bytes)).toEqual(message);
  for (let end = 0; end < bytes.length; end++) expect(decodeDelivery(bytes.subarray(0, end))).toBeUndefined();
});
