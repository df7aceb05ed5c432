import { describe, expect, test } from "bun:test";
import { nodeId } from "./mod.ts";
import { bootOf, reportOf, TestRing, verdictOf, wholeRing } from "./testing/mod.ts";
import type { MessageOf, StatusReport } from "./wire.ts";

const bytes = Uint8Array.of(7);
const factsOf = (node: string, version: number): MessageOf<"facts"> => ({
  kind: "facts",
  arc: undefined,
  member: nodeId(node),
  boot: bootOf(node),
  version,
  facts: bytes,
});
const listing = (statuses: StatusReport[], isReply = true): MessageOf<"statuses"> => ({
  kind: "statuses",
  arc: wholeRing,
  isReply,
  statuses,
});
const idsOf = (nodes: readonly string[]): number[] => nodes.map(nodeId).sort((a, b) => a - b);

describe("news", () => {
  test("goes directly to up to 32 members", () => {
    const own = TestRing.among(33);
    own.do(own.ring.setFacts(bytes, own.now));
    expect(own.receivers("facts")).toEqual(own.others.toSorted());
  });

  test("reaches each of 36 members through two relays of its group", () => {
    const own = TestRing.among(37);
    own.do(own.ring.setFacts(bytes, own.now));
    const sent = own.sent("facts");
    expect(new Set(own.receivers("facts")).size).toBe(12);
    for (const id of idsOf(own.others)) {
      expect(sent.filter(({ arc }) => arc && arc.from <= id && id <= arc.to)).toHaveLength(2);
    }
  });

  test("is relayed once; what follows within 10 ms goes out together", () => {
    const own = TestRing.among(3);
    const [first, ...later] = [11, 12, 13].map((incarnation) => reportOf("node9", { incarnation }));
    for (const report of [first, first, ...later]) {
      own.receive("node2", { ...verdictOf(report as StatusReport), arc: wholeRing });
    }
    expect(own.sent("verdict")).toHaveLength(1);
    own.run(50);
    expect(own.sent("verdict")).toMatchObject([
      { to: "node3", at: 1_000, arc: undefined, statuses: [first] },
      { to: "node3", at: 1_010, statuses: later },
    ]);
  });

  test("a goodbye is relayed to the living members of the arc", () => {
    const own = TestRing.among(6);
    own.receive("node2", {
      kind: "leave",
      incarnation: 12,
      arc: { from: nodeId("node4"), to: nodeId("node4") },
    });
    expect(own.sent("verdict")).toMatchObject([
      { to: "node4", statuses: [{ state: "left", incarnation: 12 }] },
    ]);
    own.run(10);
    own.forget();
    own.receive("node3", { kind: "leave", incarnation: 10, arc: wholeRing });
    expect(own.receivers("verdict")).toEqual(["node4", "node5", "node6"]);
  });

  test("each version of facts is relayed once, and only a newer one is used", () => {
    const own = TestRing.among(3);
    for (const version of [5, 5, 4, 6])
      own.receive("node2", { ...factsOf("node2", version), arc: wholeRing });
    own.receive("node2", factsOf("node9", 1));
    expect(own.sent("facts")).toMatchObject(
      [5, 4, 6].map((version) => ({ to: "node3", version, arc: undefined })),
    );
    expect(own.actionsOf("facts")).toHaveLength(2);
  });

  test("a relay remembers the last 4,096 pieces of news", () => {
    const own = TestRing.among(3);
    const message = { ...factsOf("node9", 0), arc: wholeRing };
    for (let version = 1; version <= 4_097; version++) own.receive("node2", { ...message, version });
    own.forget();
    for (const version of [2, 1]) own.receive("node2", { ...message, version });
    expect(own.sent("facts")).toMatchObject([{ version: 1 }]);
  });

  test.each([
    [1, 1_000],
    [2, 1_020],
    [7, 1_100],
  ])("of a restart %d places before this node is spread in turn, at %d", (places, at) => {
    const own = TestRing.among(9);
    own.prove(own.others.at(-places) ?? "", 22, 11);
    own.run(150);
    expect(own.times("verdict")).toEqual(Array(8).fill(at));
  });

  test.each([
    [10, [1_150]],
    [11, []],
  ])(
    "from a comparison is spread unless another member is first, with incarnation %d",
    (incarnation, times) => {
      const own = TestRing.among(3);
      own.receive("node2", listing([reportOf("node3", { incarnation: 11 })]));
      own.receive("node2", verdictOf(reportOf("node3", { incarnation })));
      own.run(300);
      expect(own.times("verdict", "node2")).toEqual(times);
    },
  );
});

describe("the repair of lost news", () => {
  test("starts at the second differing digest in a row, and backs off", () => {
    const own = TestRing.among(2);
    for (own.now = 2_000; own.now <= 3_000; own.now += 100)
      own.beat("node2", { digest: own.now === 2_100 ? own.digest : 1 });
    expect(own.times("digest")).toEqual([2_300, 2_400, 2_600, 3_000]);
  });

  test.each([
    ["no datagram is lost", 0, 25_600],
    ["every other datagram is lost", 1, 1_000],
  ])("is repeated after a long difference if %s", (_, gap, pauseMs) => {
    const own = TestRing.among(2);
    for (let sequence = 100; own.now <= 60_000; own.now += 100, sequence += 1 + gap)
      own.beat("node2", { digest: 1 }, { sequence });
    const [before, last] = own.times("digest").slice(-2);
    expect(last - before).toBe(pauseMs);
  });

  test("repeats new facts in each interval while a member's digest differs, for 30 s", () => {
    const own = TestRing.among(2);
    const changedAt = own.now;
    own.ring.setFacts(bytes, changedAt);
    for (; own.now <= 60_000; own.now += 100) own.beat("node2", { digest: 1 });
    const times = own.times("facts").map((at) => at - changedAt);
    expect([times.length, times.at(-1)]).toEqual([299, 29_900]);
  });

  test.each(["probe", "ack"] as const)("starts at the first %s after a start", (kind) => {
    const own = new TestRing(2);
    own.receive("node2", { kind, token: 0, target: 0, boot: 0, digest: 1 });
    expect(own.receivers("digest")).toEqual(["node2"]);
  });

  test.each<[string, (own: TestRing) => void]>([
    ["a member's facts", (own) => own.receive("node2", factsOf("node2", 1))],
    ["a member's incarnation", (own) => own.beat("node2", { incarnation: 10 + 2 ** 32 })],
    ["the list of members", (own) => own.list(["node2"])],
    ["its own facts", (own) => own.ring.setFacts(bytes, own.now)],
    ["its own incarnation", (own) => own.receive("node2", verdictOf(reportOf("node1", { state: "dead" })))],
  ])("the digest changes with %s", (_, change) => {
    const own = TestRing.among(3);
    const before = own.digest;
    change(own);
    own.run(100);
    expect(own.digest).not.toBe(before);
  });

  test("sends the segments that differ, neighbours together", () => {
    const own = TestRing.among(2);
    own.run(100);
    for (const digest of [1, 1]) own.beat("node2", { digest });
    const { segments } = own.sent("digest")[0] ?? expect.unreachable();
    const segment = 2 ** 42;
    const ofNode2 = Math.floor(nodeId("node2") / segment);
    own.beat("node2", { incarnation: 11 });
    own.receive("node2", { kind: "digest", segments: [1] });
    own.receive("node2", { kind: "digest", segments: segments.with(62, 1).with(63, 1) });
    expect(own.sent("statuses")).toMatchObject([
      { arc: { from: ofNode2 * segment, to: (ofNode2 + 1) * segment - 1 }, statuses: [{ incarnation: 11 }] },
      { arc: { from: 62 * segment, to: wholeRing.to }, statuses: [], isReply: false },
    ]);
  });

  test("splits a long list into arcs without a gap", () => {
    const own = TestRing.among(45);
    own.receive("node2", { kind: "digest", segments: Array(64).fill(1) });
    const sent = own.sent("statuses");
    const end = sent[0]?.statuses.at(-1)?.id ?? 0;
    expect(sent.map(({ arc }) => arc)).toEqual([
      { from: 0, to: end },
      { from: end + 1, to: wholeRing.to },
    ]);
    expect(sent.flatMap(({ statuses }) => statuses.map(({ id }) => id))).toEqual(
      idsOf(["node1", ...own.others]),
    );
  });

  test("answers a list with what is missing or older in it, and never answers a reply", () => {
    const own = TestRing.among(5);
    own.receive("node4", factsOf("node4", 1));
    const theirs = [
      reportOf("node1"),
      reportOf("node2"),
      reportOf("node3", { incarnation: 9 }),
      reportOf("node4"),
    ];
    for (const isReply of [true, false]) own.receive("node2", listing(theirs, isReply));
    const statuses = idsOf(["node3", "node4", "node5"]).map((id) => ({ id }));
    expect(own.sent("statuses")).toMatchObject([{ isReply: true, statuses }]);
    expect(own.sent("ask-facts")).toEqual([]);
  });

  test.each([
    ["the answers", true, 1_000],
    ["100 ms without answers", false, 1_100],
  ])("asks for 32 newer facts at a time, and for the next after %s", (_, isAnswered, at) => {
    const own = TestRing.among(37);
    own.receive("node2", listing(own.others.map((node) => reportOf(node, { factsVersion: 2 }))));
    own.receive("node3", listing(own.others.slice(32).map((node) => reportOf(node, { factsVersion: 2 }))));
    const arrived = [...own.others.slice(-1), ...(isAnswered ? own.others.slice(0, 32) : [])];
    for (const node of arrived) own.receive("node2", factsOf(node, 2));
    own.run(300);
    expect(own.sent("ask-facts")).toMatchObject([
      { to: "node2", at: 1_000, members: own.others.slice(0, 32).map(nodeId) },
      { to: "node2", at, members: own.others.slice(32, 35).map(nodeId) },
    ]);
  });

  test("answers a request with the facts that it has", () => {
    const own = TestRing.among(4);
    own.ring.setFacts(bytes, own.now);
    own.receive("node3", factsOf("node3", 5));
    own.receive("node2", { kind: "ask-facts", members: ["node1", "node3", "node4", "node9"].map(nodeId) });
    expect(own.sent("facts", "node2")).toMatchObject([factsOf("node1", 11), factsOf("node3", 5)]);
  });
});
