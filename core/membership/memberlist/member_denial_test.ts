import { describe, expect, test } from "bun:test";
import type { Alive } from "./messages.ts";
import { aliveOf, deadOf, suspectOf, TestMember } from "./testing/mod.ts";

describe("reports about this node", () => {
  test.each([
    ["suspect", suspectOf("node1", "node2")],
    ["dead", deadOf("node1", "node2")],
    ["suspect, far ahead", suspectOf("node1", "node2", 41)],
    ["alive, by an earlier run", aliveOf("node1", 41, { meta: Uint8Array.of(1) })],
  ])("is denied with a higher incarnation: %s", (_, message) => {
    const one = new TestMember(["node2"]);
    one.receive(message);
    one.run(500);
    const denial = one.sent("alive").find(({ message: said }) => said.node === "node1")?.message;
    expect(denial?.incarnation).toBeGreaterThan((message as Alive).incarnation);
    expect(one.actions).toContainEqual({
      type: "refuted",
      accuser: message.type === "alive" ? "node1" : "node2",
    });
    expect(one.machine.health).toBe(1);
  });

  test("are ignored if they match its own state", () => {
    const one = new TestMember(["node2"]);
    one.receive(aliveOf("node1", 1));
    one.receive(suspectOf("node1", "node9", 0));
    one.run(300);
    expect(one.actions.some(({ type }) => type === "refuted")).toBe(false);
  });

  test("are refuted again only to members that missed the refutation", () => {
    const one = new TestMember(["node2", "node3"]);
    one.receive(suspectOf("node1", "node2"));
    one.run(5000);
    one.forget();
    one.receive(deadOf("node1", "node3", 1), suspectOf("node1", "node9", 1), suspectOf("node2", "node3", 0));
    expect(one.sent("alive")).toMatchObject([{ to: "10.0.0.3", message: { node: "node1", incarnation: 2 } }]);
    expect(one.actions.some(({ type }) => type === "refuted")).toBe(false);
  });

  test("after its goodbye it refutes nothing, and an old message does not bring it back", () => {
    const one = new TestMember(["node2"]);
    one.do(one.machine.leave(one.now));
    expect(one.sent("dead")[0]).toMatchObject({ to: "10.0.0.2", message: { node: "node1", from: "node1" } });
    one.forget();
    one.receive(suspectOf("node1", "node2"), deadOf("node1", "node2"), aliveOf("node1", 9));
    one.run(1000);
    expect(one.sent("alive")).toEqual([]);
    expect(one.actions.filter(({ type }) => type === "left")).toHaveLength(1);
  });

  test("its goodbye ends when all others are gone too", () => {
    const one = new TestMember(["node2", "node3"]);
    one.do(one.machine.leave(one.now));
    one.receive(deadOf("node2", "node2"));
    expect(one.actions.some(({ type }) => type === "left")).toBe(false);
    one.receive(deadOf("node3", "node3"));
    one.run(2000);
    expect(one.actions.filter(({ type }) => type === "left")).toHaveLength(1);
    expect(one.machine.leave(one.now)).toEqual([]);
  });

  test("alone, its goodbye ends at once", () => {
    const one = new TestMember([]);
    one.do(one.machine.leave(one.now));
    expect(one.actions).toEqual([{ type: "left" }]);
  });
});
