import { describe, expect, test } from "bun:test";
import { addressOf, aliveOf, none, shortestMs, suspectOf, TestMember } from "./testing/mod.ts";

describe("probing", () => {
  const others = ["node2", "node3", "node4", "node5", "node6"];

  test("each member is probed once in a round", () => {
    const one = new TestMember(others);
    const probed: string[] = [];
    for (let round = 0; round < 10; round++) {
      const { node, seqNo } = one.untilPing();
      one.receive({ type: "ack", seqNo, payload: none });
      one.forget();
      probed.push(node);
    }
    expect(probed.slice(0, 5).sort()).toEqual(others);
    expect(probed.slice(5).sort()).toEqual(others);
  });

  test("no ack within the timeout: three others are asked and TCP is tried; any ack ends the probe", () => {
    for (const way of ["indirect", "tcp"]) {
      const one = new TestMember(others);
      const { node, seqNo } = one.untilPing();
      one.run(499);
      expect(one.sent("indirect-ping")).toEqual([]);
      one.run(2);
      const asked = one.sent("indirect-ping");
      expect(asked).toHaveLength(3);
      for (const { to, message } of asked) {
        expect(to).not.toBe(addressOf(node));
        expect(message).toMatchObject({ seqNo, node, target: addressOf(node), nack: true });
      }
      const tcp = one.actions.find((action) => action.type === "stream");
      expect(tcp).toMatchObject({ purpose: "ping", to: { address: addressOf(node) } });
      const ack = { type: "ack", seqNo, payload: none } as const;
      if (way === "indirect") one.receive(ack);
      else if (tcp) one.do(one.machine.streamAnswered(tcp.id, ack, one.now));
      one.run(600);
      expect(one.stateOf(node)).toBe("alive");
      expect(one.actions.some(({ type }) => type === "tcp-only")).toBe(way === "tcp");
      expect(one.machine.health).toBe(0);
    }
  });

  test("no answer at all: suspected at the end of the interval, gossiped under the own name", () => {
    const one = new TestMember(others);
    const { node } = one.untilPing();
    one.run(1200);
    expect(one.reportedStates(node)).toEqual(["suspect"]);
    expect(one.sent("suspect")[0]?.message).toEqual({ type: "suspect", incarnation: 1, node, from: "node1" });
  });

  test("Lifeguard: without nacks too, the member suspects itself and takes more time for the next probe", () => {
    const silent = new TestMember(others);
    const { seqNo } = silent.untilPing();
    silent.run(1000);
    expect(silent.machine.health).toBe(3);
    const helped = new TestMember(others);
    const probe = helped.untilPing();
    helped.run(600);
    expect(probe.seqNo).toBe(seqNo);
    for (const _ of [1, 2, 3]) helped.receive({ type: "nack", seqNo });
    helped.run(400);
    expect(helped.machine.health).toBe(0);
  });

  test("a late answer within a longer probe does not mean that this node was suspended", () => {
    const one = new TestMember(others);
    one.untilPing();
    one.run(1000);
    expect(one.machine.health).toBe(3);
    const [, second] = one.sent("ping");
    one.run(2500);
    one.receive({ type: "ack", seqNo: second?.message.seqNo ?? 0, payload: none });
    expect(one.machine.health).toBe(2);
    one.forget();
    // The next probe starts at once, because it was due in the meantime.
    one.run(0);
    expect(one.sent("ping")).toHaveLength(1);
    expect(one.machine.health).toBe(2);
  });

  test("a suspect gets the accusation with the ping, so that it can refute", () => {
    const one = new TestMember(["node2"]);
    one.receive(suspectOf("node2", "node9"));
    one.forget();
    one.untilPing();
    const reported = one
      .sent("suspect")
      .filter(({ to, message }) => to === "10.0.0.2" && message.from === "node1");
    expect(reported.length).toBeGreaterThan(0);
  });

  test("a member that was suspended suspects no other for missing answers", () => {
    const one = new TestMember(others);
    const { node, seqNo } = one.untilPing();
    one.receive(suspectOf("node6", "node3"));
    one.now += 60_000;
    one.do(one.machine.tick(one.now));
    expect([one.stateOf(node), one.stateOf("node6")]).not.toContain("dead");
    expect(one.reportedStates(node)).not.toContain("suspect");
    expect(one.machine.health).toBeGreaterThan(0);
    one.receive({ type: "ack", seqNo, payload: none });
    one.receive(aliveOf("node6", 2));
    one.run(300);
    expect([one.stateOf(node), one.stateOf("node6")]).toEqual(["alive", "alive"]);
  });
});

describe("suspicion", () => {
  test("in a ring of fewer than four no member can confirm: the shortest time applies", () => {
    const one = new TestMember(["node2", "node3"]);
    one.receive(suspectOf("node3", "node2"));
    one.run(shortestMs - 1);
    expect(one.stateOf("node3")).toBe("suspect");
    one.run(1);
    expect(one.stateOf("node3")).toBe("dead");
  });

  test("an old incarnation is ignored; a newer alive ends the suspicion, an equal one does not", () => {
    const one = new TestMember(["node2", "node3"]);
    one.receive(aliveOf("node2", 5));
    one.receive(suspectOf("node2", "node3", 4));
    expect(one.stateOf("node2")).toBe("alive");
    one.receive(suspectOf("node2", "node3", 5));
    one.receive(aliveOf("node2", 5));
    expect(one.stateOf("node2")).toBe("suspect");
    one.receive(aliveOf("node2", 6));
    expect(one.stateOf("node2")).toBe("alive");
    expect(one.reportedStates("node2")).toEqual(["suspect", "alive"]);
  });
});
