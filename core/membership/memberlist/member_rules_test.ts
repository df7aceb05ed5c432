/** Whom a member sends to, when, and how much. */

import { describe, expect, test } from "bun:test";
import { type Alive, lanSettings, ownVersions } from "./mod.ts";
import { incompatible } from "./roster.ts";
import {
  addressOf,
  aliveOf,
  clear,
  deadOf,
  from,
  none,
  port,
  stateOf,
  suspectOf,
  TestMember,
} from "./testing/mod.ts";

const quiet = { probeIntervalMs: 0, gossipIntervalMs: 0 };
const others = (count: number): string[] => Array.from({ length: count }, (_, index) => `node${index + 2}`);
const ping = { type: "ping", seqNo: 7, node: "", sourceAddr: "", sourcePort: port, sourceNode: "" } as const;

describe("full exchanges", () => {
  test("go to a living member in each interval, starting in the second one", () => {
    const member = new TestMember(others(4), quiet);
    member.receive(deadOf("node2", "node3"));
    member.forget();
    member.run(lanSettings.pushPullIntervalMs);
    expect(member.actions).toEqual([]);
    member.run(10 * lanSettings.pushPullIntervalMs);
    const streams = member.actions.filter((action) => action.type === "stream");
    expect(streams).toHaveLength(10);
    for (const { to, purpose, bytes } of streams) {
      expect(to.address).toBeOneOf(["node3", "node4", "node5"].map(addressOf));
      expect([purpose, clear.streamDecoder(true).push(bytes)]).toMatchObject(["sync", { isJoin: false }]);
    }
  });

  test("stop with an interval of zero, like probes and gossip", () => {
    expect(new TestMember(others(1), { ...quiet, pushPullIntervalMs: 0 }).machine.nextDeadline()).toBe(
      Infinity,
    );
  });

  test.each([
    ["alive", "node3"],
    ["dead", undefined],
  ] as const)("are limited by an old member's versions if it is %s", (state, misfit) => {
    const old = { ...stateOf("node2", state), vsn: [1, 2, 2, 0, 0, 0] };
    expect(incompatible([old], [{ ...stateOf("node3", "alive"), vsn: [1, 5, 3, 0, 0, 0] }])?.node).toBe(
      misfit,
    );
  });
});

describe("alive messages", () => {
  test.each<[number, Partial<Alive>, boolean]>([
    [0, {}, false],
    [1, {}, false],
    [2, {}, true],
    [1, { meta: Uint8Array.of(1) }, true],
    [1, { vsn: [1, 4, 2, 0, 0, 0] }, true],
  ])("about this node, with incarnation %d and %j, are refuted: %p", (incarnation, change, isRefuted) => {
    const member = new TestMember(others(1));
    member.receive(aliveOf("node1", incarnation, change));
    expect(member.actions.some(({ type }) => type === "refuted")).toBe(isRefuted);
  });

  test("report a new member and new metadata, and replace its versions if they have any", () => {
    const member = new TestMember([]);
    member.receive(aliveOf("node2", 1, { vsn: [1, 4, 2, 0, 0, 0] }), aliveOf("node2", 2));
    member.receive(aliveOf("node2", 3, { vsn: [], meta: Uint8Array.of(1) }));
    expect(member.reportedStates("node2")).toEqual(["alive", "alive"]);
    expect(member.machine.members()).toMatchObject([{ incarnation: 3, vsn: ownVersions }]);
  });
});

describe("gossip", () => {
  test("goes neither to this node nor to a member that left", () => {
    const member = new TestMember(others(2), { probeIntervalMs: 0 });
    member.receive(deadOf("node2", "node2"));
    member.run(2_000);
    expect(new Set(member.sent("dead").map(({ to }) => to))).toEqual(new Set([addressOf("node3")]));
  });

  test("repeats a suspicion only for a new accuser", () => {
    const member = new TestMember(others(6), { probeIntervalMs: 60_000 });
    const isSpread = ["node3", "node3", "node4"].map((accuser) => {
      member.forget();
      member.receive(suspectOf("node2", accuser));
      member.run(2_000);
      return member.sent("suspect").length > 0;
    });
    expect(isSpread).toEqual([true, false, true]);
  });

  test("never exceeds the buffer size, to the byte", () => {
    for (let length = 350; length < 460; length += 3) {
      const member = new TestMember(others(1), { probeIntervalMs: 0, udpBufferSize: 512 });
      member.receive(aliveOf("node2", 2, { meta: new Uint8Array(length) }), ping);
      member.run(400);
      const sizes = member.actions.flatMap((action) =>
        action.type === "datagram" ? action.bytes.length : [],
      );
      expect(Math.max(...sizes)).toBeWithin(1, 513);
    }
  });
});

describe("pings", () => {
  test("without a name or a source are answered to their sender, also on a stream", () => {
    const member = new TestMember([]);
    member.receive(ping);
    expect(member.sent("ack")).toMatchObject([{ to: from.address }]);
    const { answer = none } = member.machine.streamReceived(ping, member.now);
    expect(clear.streamDecoder(false).push(answer)).toMatchObject({ type: "ack", seqNo: 7 });
  });

  test("reach each member once in a round, in a new order", () => {
    const member = new TestMember(others(6));
    const round = (): string[] =>
      others(6).map(() => {
        member.forget();
        const { node, seqNo } = member.untilPing();
        member.receive({ type: "ack", seqNo, payload: none });
        return node;
      });
    const [first, second] = [round(), round()];
    expect([first.toSorted(), second.toSorted()]).toEqual([others(6), others(6)]);
    expect(second).not.toEqual(first);
  });

  test("are not sent through dead members, and an answer to another ping does not count", () => {
    const member = new TestMember(others(2));
    member.receive(deadOf("node3", "node2"));
    const { seqNo } = member.untilPing();
    member.run(lanSettings.probeTimeoutMs);
    const { id } = member.actions.find((action) => action.type === "stream") ?? expect.unreachable();
    member.machine.streamAnswered(id, { type: "ack", seqNo: seqNo + 1, payload: none }, member.now);
    member.run(lanSettings.probeIntervalMs);
    expect([member.sent("indirect-ping"), member.stateOf("node2")]).toEqual([[], "suspect"]);
  });
});

test("a goodbye goes directly to 32 members at most", () => {
  const member = new TestMember(others(40), { gossipNodes: 0 });
  member.do(member.machine.leave(member.now));
  expect(member.sent("dead")).toHaveLength(32);
});
