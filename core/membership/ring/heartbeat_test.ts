import { describe, expect, test } from "bun:test";
import { nodeId } from "./mod.ts";
import { reportOf, TestRing, verdictOf } from "./testing/mod.ts";

const ack = { kind: "ack", target: nodeId("node2"), boot: 2, digest: 0 } as const;

describe("heartbeats", () => {
  test("go to the next five members, and a quiet ring sends little else", () => {
    const own = TestRing.among(12);
    own.run(2_000);
    const watchers = own.others.slice(0, 5);
    expect(new Set(own.receivers("beat"))).toEqual(new Set(watchers));
    expect(new Set(own.times("probe"))).toEqual(new Set([2_000, 3_000]));
    expect(own.actions).toHaveLength(5 * 20 + own.sent("probe").length);
    expect(own.ring.state(own.now)).toMatchObject({ watchers, targets: own.others.slice(-5).reverse() });
  });

  test("a node alone in its zone watches all members within reach", () => {
    const own = TestRing.among(20);
    own.ring.setZone("a");
    own.run(0);
    expect(own.ring.state(own.now).targets).toHaveLength(15);
    own.list(own.others.map((node) => ({ node, zone: "a" })));
    own.run(0);
    expect(own.ring.state(own.now).targets).toHaveLength(5);
  });

  test("go to a joining member for 3 s after its last datagram", () => {
    const own = TestRing.among(2);
    own.list(["node2", "node3"]);
    own.run(500);
    own.beat("node3");
    own.run(4_000);
    const times = own.times("beat", "node3");
    expect([times[0], times.at(-1)]).toEqual([1_600, 4_400]);
  });

  test("keep their phase when a peer is added or a timer is a little late, and stop without peers", () => {
    const own = TestRing.among(2);
    own.run(30);
    own.list(["node2", "node3"]);
    own.now = 1_150;
    own.run(50);
    expect(own.times("beat")).toEqual([1_150, 1_200]);
    own.list([]);
    expect(own.ring.nextDeadline()).toBe(Infinity);
  });

  test("show the sender's health, and are counted", () => {
    const own = new TestRing(2);
    own.run(0);
    own.beat("node2", { lateMs: 7, awareness: 2 });
    expect(own.member("node2")).toEqual({
      node: "node2",
      state: "unknown",
      lateMs: 7,
      awareness: 2,
      accusations: 0,
      vetoes: 0,
      flaps: 0,
    });
    expect(own.ring.state(own.now)).toMatchObject({ received: 1, sent: own.actions.length });
    expect(
      own
        .actionsOf("send")
        .map(({ datagram }) => datagram.sequence)
        .slice(0, 2),
    ).toEqual([1, 2]);
  });

  test("carry the list of backups when it changes, and every 5 s", () => {
    const own = TestRing.among(3);
    for (const backups of [["node2"], ["node3", "node9"], ["node3", "node9"]]) {
      own.do(own.ring.setBackups(backups, own.now));
      own.run(3_000);
    }
    expect(own.times("backups", "node2")).toEqual([1_100, 4_100, 9_100]);
    expect(own.sent("backups").at(-1)?.backups).toEqual([nodeId("node3")]);
    own.do(own.ring.setBackups([], own.now));
    own.run(200);
    expect(own.sent("backups").at(-1)?.backups).toEqual([]);
  });
});

describe("probes", () => {
  test("go to a dead member each interval for a minute, and then once a second", () => {
    const own = TestRing.among(2);
    const inTenSecondsAfter = (waitMs: number): number => {
      own.run(waitMs, []);
      own.forget();
      own.run(10_000, []);
      return own.sent("probe").length;
    };
    expect([inTenSecondsAfter(5_000), inTenSecondsAfter(50_000)]).toEqual([100, 10]);
  });

  test("become rare in a small ring once every round trip is known", () => {
    const own = TestRing.among(2);
    own.run(3_000);
    const before = own.sent("probe", "node2");
    expect(before).toHaveLength(3);
    own.receive("node2", { ...ack, token: before.at(-1)?.token ?? 0 });
    own.run(20_000);
    expect(own.sent("probe", "node2")).toHaveLength(5);
  });

  test("are answered, except for a greeting", () => {
    const own = TestRing.among(2);
    for (const token of [0, 7]) own.receive("node2", { kind: "probe", token, digest: own.digest });
    expect(own.sent("ack")).toMatchObject([{ token: 7, target: nodeId("node1"), boot: 1 }]);
  });

  test("for another member pass the answer back, once", () => {
    const own = TestRing.among(3);
    own.receive("node3", { ...ack, kind: "probe-for", token: 77 });
    const { token } = own.sent("probe", "node2")[0] ?? expect.unreachable();
    for (const _ of [1, 2]) own.receive("node2", { ...ack, token });
    expect(own.sent("ack")).toMatchObject([{ to: "node3", token: 77, target: ack.target }]);
  });

  test("are forgotten when more than 512 are open", () => {
    const own = TestRing.among(3);
    for (let token = 1; token <= 513; token++) own.receive("node3", { ...ack, kind: "probe-for", token });
    for (const { token } of own.sent("probe").slice(0, 2)) own.receive("node2", { ...ack, token });
    expect(own.sent("ack")).toMatchObject([{ token: 2 }]);
  });

  test("give a smoothed round trip (RFC 6298 §2.3)", () => {
    const own = TestRing.among(2);
    for (const answeredAt of [2_008, 3_020]) {
      own.run(answeredAt - own.now);
      own.receive("node2", { ...ack, token: own.sent("probe").at(-1)?.token ?? 0 });
    }
    expect(own.member("node2")?.roundTripMs).toBe(9.5);
  });

  test("go to five unknown members in each interval after the start", () => {
    const own = new TestRing(13);
    own.run(100, []);
    expect(own.sent("probe").map(({ to }) => to)).toEqual(own.others.slice(0, 10));
  });

  test("go to a dead member in each interval for a minute, then each second", () => {
    const own = TestRing.among(2);
    own.run(66_000, []);
    const countFrom = (from: number): number =>
      own.times("probe").filter((at) => at >= from && at < from + 3_000).length;
    expect([countFrom(58_000), countFrom(63_000)]).toEqual([30, 3]);
  });

  test("go in turn to the missing members that this node would watch, and to no others", () => {
    const own = TestRing.among(12);
    const near = own.others.slice(-4, -2);
    const missing = [...near, ...own.others.slice(0, 1)];
    for (const node of missing) own.receive(node, { kind: "leave", incarnation: 10, arc: undefined });
    own.run(400);
    expect(own.receivers("probe")).toEqual([...near, ...near].sort());
  });
});

describe("a node that starts", () => {
  test("settles as soon as it knows all members and one of them knows it", () => {
    const own = new TestRing(3);
    own.prove("node2");
    own.receive("node2", verdictOf(reportOf("node3")));
    expect(own.ring.state(own.now).isSettled).toBe(false);
    own.receive("node2", verdictOf(reportOf("node1")));
    expect(own.ring.state(own.now).isSettled).toBe(true);
  });

  test("settles after a second without a member that never answered", () => {
    const own = new TestRing(3);
    own.run(999, ["node2"]);
    expect(own.ring.state(own.now).isSettled).toBe(false);
    own.run(1, ["node2"]);
    expect(own.ring.state(own.now)).toMatchObject({ isSettled: true, watchers: ["node2"] });
    expect(own.ring.state(own.now).members.filter(({ state }) => state === "unknown")).toMatchObject([
      { node: "node3" },
    ]);
  });

  test("greets a sender that does not know its run, at most four times in an interval", () => {
    const own = new TestRing(2);
    const misdirected = { receiverBoot: 0 };
    for (own.now of [1_000, 1_024, 1_025]) own.beat("node2", {}, misdirected);
    const data = { kind: "data", topic: 1, payload: Uint8Array.of() } as const;
    for (const message of [verdictOf(), data, { kind: "probe", token: 5, digest: 0 } as const]) {
      own.now += 100;
      own.receive("node2", message, misdirected);
    }
    expect(own.times("probe")).toEqual([1_000, 1_025, 1_225, 1_325]);
    expect(own.actions[0]).toMatchObject({ datagram: { receiverBoot: 2, message: { token: 0 } } });
  });

  test("sends data only to members whose run it knows", () => {
    const own = new TestRing(3);
    own.prove("node2");
    for (const node of ["node2", "node3", "node9"])
      own.do(own.ring.send(node, 1, new Uint8Array(1_000), own.now));
    expect(own.receivers("data")).toEqual(["node2"]);
  });
});

test("a node that has left answers nothing, and does not start again for a new peer", () => {
  const own = TestRing.among(2);
  own.do(own.ring.setBackups(["node9"], own.now));
  own.do(own.ring.leave(own.now));
  own.do(own.ring.leave(own.now));
  own.list(["node2", "node3"]);
  own.receive("node2", { kind: "probe", token: 7, digest: 0 });
  own.beat("node3", {}, { receiverBoot: 0 });
  own.run(1_000, []);
  expect(own.times("leave")).toEqual([1_000, 1_030, 1_090]);
  expect(own.actions).toHaveLength(3);
});

test("each return counts as a failure once, also if the monitoring nodes have forgotten the earlier ones", () => {
  const own = TestRing.among(3);
  for (const flaps of [1, 2, 3]) {
    const { incarnation } = own.ring.state(own.now);
    own.receive("node2", verdictOf(reportOf("node1", { state: "dead", incarnation })));
    for (const watcher of own.others) own.receive(watcher, { kind: "welcome", flaps: 1 });
    expect(own.ring.flaps).toBe(flaps);
    own.run(1_000);
  }
});
