import { describe, expect, test } from "bun:test";
import { nodeId } from "./mod.ts";
import { FlapCount } from "./status_updates.ts";
import { reportOf, TestRing, verdictOf, wholeRing } from "./testing/mod.ts";

const death = reportOf("node2", { state: "dead", silentMs: 150 });
const facts = {
  kind: "facts",
  arc: undefined,
  member: nodeId("node2"),
  boot: 2,
  version: 5,
  facts: Uint8Array.of(7),
} as const;

/** node3 reports node2 dead after so much silence. */
function reported(silentMs: number): TestRing {
  const own = TestRing.among(3);
  own.receive("node2", facts);
  own.run(silentMs, ["node3"]);
  own.forget();
  own.receive("node3", verdictOf(death));
  return own;
}

describe("a reported death", () => {
  test("counts at once if this node has not heard the member for two intervals either", () => {
    const own = reported(200);
    expect(own.changes()).toEqual(["node2 dead at 1200"]);
    expect(own.ring.state(own.now).verdicts).toEqual([
      { at: 1_200, node: "node2", by: "node3", accusers: [], hasWitness: false, silentMs: 150 },
    ]);
  });

  test("otherwise counts after the member had four intervals to refute it, and is then spread", () => {
    const own = reported(199);
    own.receive("node3", verdictOf(death));
    expect(own.sent("verdict")).toMatchObject([{ to: "node2", statuses: [{ ...death, factsVersion: 5 }] }]);
    own.gateway = "silent";
    own.run(550, ["node3"]);
    expect(own.changes()).toEqual(["node2 dead at 1599"]);
    expect(own.times("verdict", "node3")).toEqual([1_699]);
  });

  test.each([10, 11])("is dropped after a late heartbeat with incarnation %d", (incarnation) => {
    const own = reported(50);
    own.run(300, ["node3"]);
    own.beat("node2", { incarnation });
    own.run(300, ["node3"]);
    expect(own.changes()).toEqual([]);
  });

  test("is sent to the member if it still beats, at most four times in an interval", () => {
    const own = reported(200);
    for (own.now of [1_200, 1_224, 1_225]) own.beat("node2");
    expect(own.times("verdict", "node2")).toEqual([1_200, 1_225]);
  });

  test("ends with a higher incarnation: the member has its facts again, and a flap for ten minutes", () => {
    const own = reported(200);
    own.receive("node3", verdictOf(reportOf("node2")));
    expect(own.member("node2")?.state).toBe("dead");
    own.beat("node2", { incarnation: 11 });
    expect(own.sent("welcome")).toMatchObject([{ to: "node2", flaps: 1 }]);
    expect(own.actionsOf("facts")).toMatchObject([{ node: "node2", facts: facts.facts }]);
    own.now += 599_999;
    expect(own.member("node2")).toMatchObject({ state: "alive", flaps: 1 });
    own.now += 1;
    expect(own.member("node2")?.flaps).toBe(0);
  });

  test("is remembered for the last 32 times", () => {
    const own = reported(200);
    for (let incarnation = 11; incarnation < 50; incarnation++) {
      own.receive("node3", verdictOf(reportOf("node2", { incarnation }), { ...death, incarnation }));
    }
    expect([own.member("node2")?.flaps, own.ring.state(own.now).verdicts.length]).toEqual([32, 32]);
  });
});

describe("a member that restarts", () => {
  test("does not get the facts of its earlier run, whose datagrams are refused", () => {
    const own = reported(200);
    own.prove("node2", 22, 11);
    expect([own.member("node2")?.state, own.actionsOf("facts")]).toEqual(["alive", []]);
    own.forget();
    own.receive("node2", { kind: "probe", token: 1, digest: 0 });
    expect(own.actions).toMatchObject([{ type: "send", datagram: { message: { kind: "rejected" } } }]);
  });

  test("cannot vouch for itself", () => {
    const own = reported(200);
    const back = verdictOf(reportOf("node2", { boot: 22, incarnation: 11 }));
    own.receive("node2", back, { boot: 22 });
    expect(own.member("node2")?.state).toBe("dead");
    own.receive("node3", back);
    expect(own.member("node2")?.state).toBe("alive");
  });

  test("is addressed by its new run once another member reports it", () => {
    const own = TestRing.among(3);
    own.receive("node3", verdictOf(reportOf("node2", { boot: 22, incarnation: 11 })));
    expect(own.ring.send("node2", 1, facts.facts, own.now)).toMatchObject([
      { datagram: { receiverBoot: 22 } },
    ]);
    expect(own.actions).toEqual([]);
  });

  test("before anybody missed it has four intervals for its first heartbeat to this node", () => {
    const own = TestRing.among(3);
    own.receive("node3", verdictOf(reportOf("node2", { boot: 22, incarnation: 11 })));
    own.run(400, ["node3"]);
    expect([own.changes(), own.times("failure-report")]).toEqual([[], [1_400]]);
  });

  test("with a clock that went back is told the incarnation to exceed", () => {
    const own = TestRing.among(2);
    own.prove("node2", 22, 9);
    expect(own.actions).toMatchObject([
      { datagram: { receiverBoot: 22, message: verdictOf(reportOf("node2")) } },
    ]);
  });

  test("after a goodbye has no flap", () => {
    const own = TestRing.among(2);
    own.receive("node2", { kind: "leave", incarnation: 10, arc: undefined });
    own.prove("node2", 22, 11);
    expect(own.member("node2")).toMatchObject({ state: "alive", flaps: 0 });
    expect(own.sent("welcome")).toEqual([]);
  });
});

test("a member that is listed again is trusted at its first heartbeat, but not at a replay", () => {
  const own = TestRing.among(3);
  own.beat("node2", {}, { sequence: 500 });
  own.list(["node3"]);
  own.list(own.others);
  own.beat("node2", {}, { sequence: 500 });
  expect(own.changes()).toEqual([]);
  own.beat("node2", {}, { sequence: 501 });
  expect(own.changes()).toEqual(["node2 alive at 1000"]);
});

describe("a report about this node", () => {
  test.each([
    ["that is right needs no answer", {}, 10, []],
    ["that is old is corrected to its sender", { incarnation: 9 }, 10, ["node2"]],
    ["as dead is refuted to all", { state: "dead" }, 11, ["node2", "node3"]],
    ["with an incarnation that none can exceed is ignored", { incarnation: 2 ** 48 - 1 }, 10, []],
    ["in an earlier run is ignored", { boot: 9, incarnation: 5 }, 10, []],
    ["in an earlier run with the same incarnation raises ours", { boot: 9 }, 11, []],
  ] as const)("%s", (_, change, incarnation, receivers) => {
    const own = TestRing.among(3);
    own.receive("node2", {
      kind: "statuses",
      arc: wholeRing,
      isReply: true,
      statuses: [reportOf("node1", change)],
    });
    own.run(200);
    expect(own.ring.state(own.now).incarnation).toBe(incarnation);
    expect(own.receivers("verdict")).toEqual([...receivers]);
  });

  test("with newer facts than its own makes it publish them with a higher version", () => {
    const own = TestRing.among(2);
    own.do(own.ring.setFacts(new Uint8Array(1_000), own.now));
    for (const factsVersion of [11, 50]) own.receive("node2", verdictOf(reportOf("node1", { factsVersion })));
    expect(own.sent("facts").map(({ version }) => version)).toEqual([11, 51]);
  });

  test("with its flaps counts with the highest number, for ten minutes", () => {
    const own = TestRing.among(3);
    for (const flaps of [2, 2, 1]) own.receive("node2", { kind: "welcome", flaps });
    expect(own.ring.flaps).toBe(2);
    own.now += 599_900;
    own.run(100);
    expect(own.actionsOf("flaps")).toMatchObject([{ count: 2 }, { count: 0, at: 601_000 }]);
  });
});

test("a count that causes flap damping is kept for twenty minutes, but does not add to a later failure", () => {
  const counts: number[] = [];
  const flapCount = new FlapCount({ put: ({ count }) => counts.push(count) });
  flapCount.reported(3, true, 0);
  flapCount.tick(1_199_000);
  expect(flapCount.count).toBe(3);
  flapCount.tick(1_200_000);
  flapCount.reported(4, true, 2_000_000);
  flapCount.reported(1, true, 2_700_000);
  expect(counts).toEqual([3, 0, 4, 0, 1]);
});
