/** How one monitoring node finds a member dead, step by step. Whole rings run in tests/simulation. */
import { describe, expect, test } from "bun:test";
import { nodeId } from "./mod.ts";
import { reportOf, TestRing, verdictOf } from "./testing/mod.ts";

const node2 = { target: nodeId("node2"), boot: 2 };
const accusation = { kind: "failure-report", ...node2, silentMs: 400 } as const;

/** node2 fails at 1,000 ms. */
function afterSilence(forMs: number, size = 5, gateway: TestRing["gateway"] = "confirms"): TestRing {
  const own = TestRing.among(size);
  own.gateway = gateway;
  own.run(forMs, own.without("node2"));
  return own;
}

describe("a silent member", () => {
  test("is probed after two intervals, and accused in each from the fourth on", () => {
    const own = afterSilence(500);
    expect(own.times("probe", "node2")).toEqual([1_200, 1_300, 1_400, 1_500]);
    expect(own.times("probe", "node3")).toEqual([]);
    expect(own.sent("failure-report", "node3")).toMatchObject([
      { ...accusation, at: 1_400 },
      { silentMs: 500 },
    ]);
    expect(own.member("node2")).toMatchObject({ state: "alive", accusations: 1 });
  });

  test("is probed through its other monitoring nodes until it times out", () => {
    const own = afterSilence(500);
    for (const helper of own.without("node2")) expect(own.times("probe-for", helper)).toEqual([1_200, 1_300]);
  });

  test("is dead 50 ms after a second monitoring node agrees, if two helpers get no answer either", () => {
    const own = afterSilence(410);
    own.forget();
    own.receive("node3", accusation);
    own.run(80);
    expect(own.sent("probe-for")).toMatchObject([node2, node2]);
    expect(own.times("probe", "node2").at(-1)).toBe(1_410);
    expect(own.actionsOf("member")).toMatchObject([{ state: "dead", at: 1_460, lastHeardAt: 1_000 }]);
    expect(own.actionsOf("ask-gateway")).toEqual([]);
    expect(own.ring.state(own.now).verdicts).toEqual([
      { at: 1_460, node: "node2", by: "node1", accusers: ["node3"], hasWitness: false, silentMs: 460 },
    ]);
    expect(own.receivers("verdict")).toEqual(["node3", "node4", "node5"]);
    expect(own.sent("verdict")[0]?.statuses).toEqual([reportOf("node2", { state: "dead", silentMs: 460 })]);
  });

  test.each(["confirms", "absent"] as const)(
    "is dead two intervals later for a lone reporting node: gateway %s",
    (gateway) => {
      const own = afterSilence(690, 5, gateway);
      expect(own.changes()).toEqual(["node2 dead at 1650"]);
      expect(own.actionsOf("ask-gateway")).toMatchObject([{ at: 1_500 }]);
      for (const helper of own.without("node2"))
        expect(own.times("probe-for", helper)).toEqual([1_200, 1_300, 1_600]);
      // The regular probe, and the last ones.
      expect(own.times("probe", "node2").filter((at) => at === 1_600)).toHaveLength(1 + 64);
      expect(own.ring.state(own.now).verdicts).toMatchObject([
        { accusers: [], hasWitness: gateway === "confirms" },
      ]);
    },
  );

  test("stays alive for a lone reporting node whose gateway does not answer", () => {
    const own = afterSilence(1_000, 5, "silent");
    expect(own.changes()).toEqual([]);
    expect(own.actionsOf("ask-gateway").map(({ at }) => at)).toEqual([1_500, 1_700, 1_900]);
  });

  test("is dead although it sends probes, as it does when it holds this node dead", () => {
    const own = TestRing.among(2);
    for (let token = 1; token <= 6; token++) {
      own.run(100, []);
      own.receive("node2", { kind: "probe", token, digest: own.digest });
    }
    expect(own.changes()[0]).toBe("node2 dead at 1450");
  });

  test("needs no second reporting node in a ring of two", () => {
    expect(afterSilence(600, 2).changes()).toEqual(["node2 dead at 1450"]);
  });

  test.each([
    ["its run", {}, "alive"],
    ["another run", { boot: 9 }, "dead"],
    ["another member", { target: nodeId("node4") }, "dead"],
    ["another probe", { token: 9_999 }, "dead"],
  ] as const)("is saved by a helper's answer only if that fits: %s", (_, change, state) => {
    const own = afterSilence(610);
    const { to, token } = own.sent("probe-for").at(-1) ?? expect.unreachable();
    own.receive(to, { kind: "ack", token, ...node2, digest: own.digest, ...change });
    own.run(80);
    expect(own.member("node2")?.state).toBe(state);
  });

  test("starts anew after a heartbeat: earlier failure reports no longer count", () => {
    const own = afterSilence(410);
    own.receive("node3", accusation);
    own.run(20);
    own.beat("node2");
    own.run(700, own.without("node2"));
    expect(own.changes()).toEqual(["node2 dead at 2080"]);
    expect(own.member("node2")?.accusations).toBe(2);
  });

  test("is reported to its living backups before this node acts", () => {
    const own = TestRing.among(6);
    own.receive("node5", { kind: "leave", incarnation: 10, arc: undefined });
    own.receive("node2", {
      kind: "backups",
      backups: ["node4", "node9", "node5", "node6", "node3"].map(nodeId),
    });
    own.run(650, own.without("node2", "node6"));
    expect(own.actions.filter(({ at }) => at === 1_650).slice(0, 3)).toMatchObject([
      { to: "node4", datagram: { message: { kind: "verdict", statuses: [{ state: "dead" }] } } },
      { to: "node3" },
      { type: "member" },
    ]);
  });

  test("hands its own targets to this node, which gives them two intervals to answer", () => {
    const own = TestRing.among(12);
    const [sixth = "", fifth = "", ...nearer] = own.others.slice(-6);
    own.run(600, nearer);
    expect(own.times("probe", sixth)[0]).toBe(1_400);
    expect(own.sent("failure-report").find(({ target }) => target === nodeId(sixth))?.at).toBe(1_600);
    own.run(20, []);
    for (const node of [fifth, sixth]) own.beat(node);
    own.run(0);
    expect(own.ring.state(own.now).targets.toSorted()).toEqual([fifth, ...nearer].sort());
  });
});

describe("a member that memberlist has lost", () => {
  test.each([2, 5])("is dead without the gateway's answer if it is silent, in a ring of %d", (size) => {
    const own = afterSilence(5_000, size, "silent");
    expect([own.changes(), own.ring.state(own.now).hasSilentTarget]).toEqual([[], true]);
    own.do(own.ring.setGone(["node2"], own.now));
    own.run(200, own.without("node2"));
    expect([own.member("node2")?.state, own.ring.state(own.now).hasSilentTarget]).toEqual(["dead", false]);
  });

  test("is not reported dead to the others by a node that receives nothing", () => {
    const own = afterSilence(0, 3, "silent");
    own.run(5_000, []);
    own.do(own.ring.setGone(["node2"], own.now));
    own.run(2_000, []);
    expect([own.member("node2")?.state, own.receivers("verdict")]).toEqual(["dead", []]);
  });

  test("stays alive for a monitoring node without a carrier", () => {
    const own = afterSilence(0, 2, "silent");
    own.do(own.ring.setCarrier(false, own.now));
    own.do(own.ring.setGone(["node2"], own.now));
    own.run(10_000, []);
    expect(own.changes()).toEqual([]);
  });

  test("needs the gateway's answer if its silence is too short for memberlist to have noticed it", () => {
    const own = afterSilence(0, 2, "silent");
    own.do(own.ring.setGone(["node2"], own.now));
    own.run(4_000, []);
    expect(own.changes()).toEqual([]);
  });

  test("stays alive while it answers probes; heartbeats are not enough", () => {
    const own = TestRing.among(2);
    own.do(own.ring.setGone(["node2"], own.now));
    for (let round = 0; round < 10; round++) {
      own.run(200);
      const { token } = own.sent("probe", "node2").at(-1) ?? expect.unreachable();
      own.receive("node2", { kind: "ack", token, ...node2, digest: own.digest });
    }
    expect(own.changes()).toEqual([]);
    own.run(1_000);
    expect(own.changes()).toEqual(["node2 dead at 3450"]);
  });

  test("needs only heartbeats again when memberlist has it back", () => {
    const own = TestRing.among(2);
    for (const gone of [["node2"], []]) own.do(own.ring.setGone(gone, own.now));
    own.run(2_000);
    expect(own.changes()).toEqual([]);
  });
});

describe("a failure report by another monitoring node", () => {
  test("is vetoed to all monitoring nodes if this node heard the member within four intervals", () => {
    const own = afterSilence(399);
    own.receive("node3", accusation);
    own.run(1, []);
    own.receive("node3", accusation);
    expect(own.receivers("veto")).toEqual(["node3", "node4", "node5"]);
    expect(own.sent("veto")[0]).toMatchObject({ ...node2, ageMs: 399 });
  });

  test("of a dead member is answered with the verdict", () => {
    const own = afterSilence(700);
    own.forget();
    own.receive("node3", accusation);
    expect(own.sent("verdict")).toMatchObject([{ to: "node3", statuses: [{ state: "dead" }] }]);
  });

  test.each([{ boot: 9 }, { target: 1 }, { target: nodeId("node9") }])(
    "is ignored for an unknown run: %j",
    (change) => {
      const own = TestRing.among(3);
      own.list([...own.others, "node9"]);
      own.receive("node3", { ...accusation, ...change });
      own.receive("node3", { kind: "veto", ...node2, ageMs: 0, ...change });
      own.receive("node3", { kind: "probe-for", ...node2, token: 1, ...change });
      expect([own.actions, own.member("node2")?.vetoes]).toEqual([[], 0]);
    },
  );
});

describe("a monitoring node that may be at fault itself", () => {
  test.each([
    [200, 0, 1_600],
    [199, 1, 1_626],
  ])("after a veto of age %d ms has awareness %d, and accuses again at %d", (ageMs, awareness, at) => {
    const own = afterSilence(400);
    own.forget();
    own.receive("node3", { kind: "veto", ...node2, ageMs });
    own.run(250, own.without("node2"));
    expect(own.times("failure-report", "node3")).toEqual([at]);
    expect([own.ring.state(own.now).awareness, own.member("node2")?.vetoes]).toEqual([awareness, 1]);
  });

  test("needs no gateway while it and the targets that it hears are a majority", () => {
    const own = afterSilence(410, 3, "silent");
    own.receive("node3", accusation);
    own.run(50);
    expect(own.changes()).toEqual(["node2 dead at 1460"]);
  });

  test("accuses nobody while most of its targets and the gateway are silent", () => {
    const own = TestRing.among(5);
    own.gateway = "silent";
    own.run(810, ["node4"]);
    expect(own.actionsOf("ask-gateway")[0]?.at).toBe(1_300);
    expect(own.sent("failure-report")).toEqual([]);
    own.do(own.ring.gatewayAnswered("confirms", own.now));
    own.receive("node4", accusation);
    own.run(50);
    expect(own.ring.state(own.now).verdicts).toMatchObject([
      { at: 1_860, accusers: ["node4"], hasWitness: true },
    ]);
  });

  test("does not rely on an answer of the gateway that is four intervals old", () => {
    const own = afterSilence(0, 2);
    own.do(own.ring.gatewayAnswered("confirms", own.now));
    for (let now = 1_050; now < 2_000; now += 50) own.ring.tick(now);
    expect(own.member("node2")).toMatchObject({ state: "alive", accusations: 0 });
  });

  test("drops its suspicions without a carrier, and starts anew two seconds after it is back", () => {
    const own = afterSilence(610);
    for (const hasCarrier of [false, true]) {
      own.do(own.ring.setCarrier(hasCarrier, own.now));
      own.run(hasCarrier ? 3_000 : 1_000, own.without("node2"));
    }
    expect(own.changes()).toEqual(["node2 dead at 4860"]);
  });

  test.each([
    ["its link was down", (own, isUp) => own.do(own.ring.setCarrier(isUp, own.now))],
    ["the switch dropped its frames", () => {}],
  ])("waits for the others' ARP entries after %s, although its gateway answers at once", (_, setLink) => {
    const own = afterSilence(0, 3, "silent");
    setLink(own, false);
    own.run(5_000, []);
    own.gateway = "confirms";
    setLink(own, true);
    own.run(1_200, []);
    own.run(3_000);
    expect(own.changes()).toEqual([]);
  });

  test("does not wait after a single answer of the gateway was lost", () => {
    const own = afterSilence(500, 2, "silent");
    own.gateway = "confirms";
    own.run(500, []);
    expect(own.member("node2")?.state).toBe("dead");
  });

  test("does not count its own pause as silence, and recovers after a second", () => {
    const own = TestRing.among(5);
    expect([1_399, 1_400].map((now) => own.ring.isOverdue(now))).toEqual([false, true]);
    own.now = 3_000;
    own.run(2_100, own.without("node2"));
    expect(own.times("failure-report")[0]).toBe(3_325);
    const beats = own.sent("beat", "node3");
    expect(beats[0]).toMatchObject({ lateMs: 1_900, number: 2 });
    expect(beats.map(({ awareness }) => awareness).join("")).toBe("1111111111000000000000");
  });

  test("has an awareness of 8 at worst, which falls by one each second", () => {
    const own = TestRing.among(2);
    for (own.now = 1_200; own.now < 4_000; own.now += 200) {
      own.beat("node2");
      own.run(0);
    }
    own.run(3_000);
    expect(own.ring.state(own.now).awareness).toBe(5);
  });

  test("expects to count as failed once all living members are silent", () => {
    const own = afterSilence(100, 3);
    expect([1_499, 1_500].map((now) => own.ring.mayCountAsFailed(now))).toEqual([false, true]);
  });

  test("expects that after its start too, until a member confirms it or 10 s have passed", () => {
    const own = new TestRing(2);
    expect([10_999, 11_000].map((now) => own.ring.mayCountAsFailed(now))).toEqual([true, false]);
    own.receive("node2", verdictOf(reportOf("node1")));
    expect(own.ring.mayCountAsFailed(own.now)).toBe(false);
    expect(new TestRing(1).ring.mayCountAsFailed(own.now)).toBe(false);
  });
});

test("a suspect that is no longer listed is forgotten without a verdict", () => {
  const digestAfter = (silentMs: number): number => {
    const own = TestRing.among(3);
    own.run(silentMs, ["node3"]);
    expect(own.sent("failure-report").length > 0).toBe(silentMs > 0);
    own.list(["node3"]);
    own.run(3_000, ["node3"]);
    expect(own.actionsOf("member")).toEqual([]);
    return own.digest;
  };
  expect(digestAfter(400)).toBe(digestAfter(0));
});

describe("a silent member that is asked on memberlist's port", () => {
  /** node2 is silent from 1,000 ms on, and found dead at 1,650 ms. */
  function answeringAt(atMs: number): TestRing {
    const own = afterSilence(atMs - 1_000);
    own.receive("node2", { kind: "second-port", isReply: true });
    own.run(1_690 - atMs, own.without("node2"));
    return own;
  }

  test("is asked from its second missing heartbeat on, for as long as no verdict follows", () => {
    const asked = afterSilence(5_000, 5, "silent").sent("second-port");
    expect(new Set(asked.map(({ to }) => to))).toEqual(new Set(["node2"]));
    expect([asked.at(0)?.at, asked.at(-1)?.at]).toEqual([1_200, 6_000]);
  });

  test("gets the verdict at the same time if it answers; the verdict says so, and counts as no failure", () => {
    const own = answeringAt(1_600);
    expect(own.actionsOf("member")).toMatchObject([{ state: "dead", at: 1_650, isAnswering: true }]);
    expect(own.sent("verdict", "node3")).toMatchObject([{ statuses: [{ isAnswering: true }] }]);
    expect(own.member("node2")?.flaps).toBe(0);
  });

  test("still counts as answering if the verdict has waited for the gateway", () => {
    const own = afterSilence(0, 5, "silent");
    for (let turn = 0; turn < 60; turn++) {
      if (turn === 50) own.gateway = "confirms";
      own.run(100, own.without("node2"));
      if (own.times("second-port").includes(own.now))
        own.receive("node2", { kind: "second-port", isReply: true });
    }
    expect(own.actionsOf("member")).toMatchObject([{ state: "dead", isAnswering: true }]);
  });

  test("still counts as answering if its last answer is three intervals late", () => {
    expect(answeringAt(1_300).actionsOf("member")).toMatchObject([{ state: "dead", isAnswering: true }]);
  });

  test("keeps its answer while this node gets no CPU time", () => {
    const own = afterSilence(300);
    own.receive("node2", { kind: "second-port", isReply: true });
    own.now += 1_000;
    own.run(0, []);
    own.receive("node3", verdictOf(reportOf("node2", { state: "dead" })));
    expect(own.actionsOf("member")).toMatchObject([{ node: "node2", isAnswering: true }]);
  });

  test("gets a reply to its own ping, but not to a replay of it", () => {
    const own = afterSilence(100);
    for (const _ of [1, 2])
      own.receive("node2", { kind: "second-port", isReply: false }, { sequence: 9_999 });
    expect(own.sent("second-port")).toMatchObject([{ to: "node2", isReply: true }]);
  });

  test("has failed if its last answer is old", () => {
    const own = answeringAt(1_250);
    expect(own.actionsOf("member").map(({ isAnswering }) => isAnswering)).toEqual([undefined]);
    expect(own.member("node2")?.flaps).toBe(1);
  });

  test("is answering also if the verdict comes from a speaker that does not ask", () => {
    const own = afterSilence(300);
    own.receive("node2", { kind: "second-port", isReply: true });
    own.receive("node3", verdictOf(reportOf("node2", { state: "dead" })));
    expect(own.actionsOf("member")).toMatchObject([{ state: "dead", isAnswering: true }]);
  });
});
