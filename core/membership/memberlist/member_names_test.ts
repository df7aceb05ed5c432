import { describe, expect, test } from "bun:test";
import { aliveOf, deadOf, port, suspectOf, TestMember } from "./testing/mod.ts";

describe("names and addresses", () => {
  test("a new address for an alive, suspect or dead member is a conflict; one that left may return elsewhere", () => {
    const one = new TestMember(["node2"]);
    const elsewhere = aliveOf("node2", 9, { addr: "10.0.0.200" });
    const conflicts = () => one.actions.filter(({ type }) => type === "conflict").length;
    one.receive(elsewhere);
    one.receive(suspectOf("node2", "node3"));
    one.receive(elsewhere);
    one.receive(deadOf("node2", "node3"));
    one.receive(elsewhere);
    expect([conflicts(), one.stateOf("node2")]).toEqual([3, "dead"]);
    one.receive(aliveOf("node2", 10), deadOf("node2", "node2", 10));
    expect(one.stateOf("node2")).toBe("left");
    one.receive(aliveOf("node2", 1, { addr: "10.0.0.200" }));
    expect(one.machine.members()).toMatchObject([{ state: "alive", addr: "10.0.0.200", incarnation: 1 }]);
    expect(conflicts()).toBe(3);
  });

  test("dead members return at their old address with a higher incarnation, not with the same one", () => {
    const one = new TestMember(["node2"]);
    one.receive(deadOf("node2", "node3"));
    one.receive(aliveOf("node2", 1));
    expect(one.stateOf("node2")).toBe("dead");
    one.receive(aliveOf("node2", 2));
    expect(one.reportedStates("node2")).toEqual(["dead", "alive"]);
  });

  test("dead members still get gossip for GossipToTheDeadTime, and are then forgotten", () => {
    const one = new TestMember(["node2", "node3"], {
      pushPullIntervalMs: 0,
      probeTimeoutMs: 1,
      disableTcpPings: true,
    });
    one.receive(deadOf("node2", "node3"));
    one.run(1000);
    expect(one.sent("dead").some(({ to }) => to === "10.0.0.2")).toBe(true);
    one.receive(aliveOf("node3", 2));
    for (let second = 0; second < 40; second++) {
      one.run(1000);
      one.receive(aliveOf("node3", 3 + second));
    }
    expect(one.machine.members().map(({ name }) => name)).toEqual(["node3"]);
  });

  test.each([
    ["no name", { node: "" }],
    ["no address", { addr: "" }],
    ["a minimum version of 0", { vsn: [0, 5, 2, 0, 0, 0] }],
    ["a minimum above the maximum", { vsn: [5, 2, 2, 0, 0, 0] }],
  ])("nobody comes to life with %s", (_, more) => {
    const one = new TestMember([]);
    one.receive(aliveOf("node2", 1, more));
    expect(one.machine.members()).toEqual([]);
  });

  test("a member without a port, as in the oldest protocol, has this node's port", () => {
    const one = new TestMember([]);
    one.receive(aliveOf("node2", 1, { port: 0 }));
    expect(one.machine.members()).toMatchObject([{ name: "node2", port }]);
  });

  test("at most 4,096 members are stored", () => {
    const one = new TestMember([]);
    for (let host = 0; host < 5000; host++) {
      const addr = `10.1.${host >> 8}.${host & 255}`;
      one.receive(aliveOf(`node${host}x`, 1, { addr }));
    }
    expect(one.machine.members()).toHaveLength(4095);
  });
});
