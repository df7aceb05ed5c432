import { describe, expect, test } from "bun:test";
import { aliveOf, shortestMs, suspectOf, TestMember } from "./testing/mod.ts";

describe("verdicts of the ring of watchers", () => {
  const ours = Uint8Array.from([
    0x82,
    0xa4,
    ...Buffer.from("mlbt"),
    1,
    0xa4,
    ...Buffer.from("fast"),
    0xcd,
    0x1f,
    0x0b,
  ]);

  test("a death is sent at once to the accused and to MetalLB's speakers; ours get it by gossip", () => {
    const one = new TestMember(["node2", "node3", "node4"], { gossipNodes: 0 });
    one.receive(aliveOf("node4", 2, { meta: ours }));
    one.forget();
    one.do(one.machine.declareDead("node2", one.now));
    expect(one.reportedStates("node2")).toEqual(["dead"]);
    expect(
      one
        .sent("dead")
        .map(({ to }) => to)
        .sort(),
    ).toEqual(["10.0.0.2", "10.0.0.3"]);
    expect(one.sent("dead")[0]?.message).toEqual({
      type: "dead",
      incarnation: 1,
      node: "node2",
      from: "node1",
    });
    one.forget();
    for (const node of ["node2", "node1", "node9"]) one.do(one.machine.declareDead(node, one.now));
    expect(one.actions).toEqual([]);
  });

  test("a suspect that is alive in the ring is notified at once, and gets more time", () => {
    const one = new TestMember(["node2", "node3"]);
    one.receive(suspectOf("node2", "node3"));
    one.run(shortestMs - 100);
    one.forget();
    one.do(one.machine.confirmAlive("node2", one.now));
    expect(one.sent("suspect")).toMatchObject([{ to: "10.0.0.2", message: { node: "node2" } }]);
    expect(one.machine.confirmAlive("node9", one.now)).toEqual([]);
    one.run(shortestMs - 1);
    expect(one.stateOf("node2")).toBe("suspect");
    one.run(1);
    expect(one.stateOf("node2")).toBe("dead");
  });
});

describe("gossip", () => {
  test("another member's new metadata is reported as a change", () => {
    const other = new TestMember(["node2"]);
    other.receive(aliveOf("node2", 2, { meta: Uint8Array.of(9) }));
    expect(other.reportedStates("node2")).toEqual(["alive"]);
  });

  test("no datagram is larger than UDPBufferSize, however much there is to send", () => {
    const one = new TestMember(["node2", "node3"]);
    for (let host = 10; host < 200; host++)
      one.receive(aliveOf(`node${host}`, 1, { meta: new Uint8Array(host) }));
    one.run(5000);
    const sizes = one.actions.flatMap((action) => (action.type === "datagram" ? [action.bytes.length] : []));
    expect(Math.max(...sizes)).toBeLessThanOrEqual(1400);
    expect(Math.max(...sizes)).toBeGreaterThan(1200);
  });
});
