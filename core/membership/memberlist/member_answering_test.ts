import { describe, expect, test } from "bun:test";
import { clear, none, port, stateOf, TestMember } from "./testing/mod.ts";

describe("a member answers", () => {
  const ping = {
    type: "ping",
    seqNo: 7,
    sourceAddr: "10.0.0.2",
    sourcePort: 7000,
    sourceNode: "node2",
  } as const;

  test("a ping with an ack to its source field, else to its sender; a ping for another name is ignored", () => {
    const one = new TestMember(["node2"]);
    one.receive({ ...ping, node: "node1" });
    one.receive({ ...ping, node: "", sourceAddr: "", sourcePort: 0 });
    one.receive({ ...ping, node: "node9" });
    expect(one.sent("ack").map(({ to, message }) => [to, message.seqNo])).toEqual([
      ["10.0.0.2", 7],
      ["10.0.0.99", 7],
    ]);
  });

  const indirect = {
    ...ping,
    type: "indirect-ping",
    target: "10.0.0.3",
    port,
    node: "node3",
    nack: true,
  } as const;

  test("an indirect ping with its own ping, whose ack is returned under the first number", () => {
    const one = new TestMember(["node2", "node3"]);
    one.receive(indirect);
    const [relayed] = one.sent("ping");
    expect(relayed).toMatchObject({ to: "10.0.0.3", message: { node: "node3", sourceNode: "node1" } });
    one.receive({ type: "ack", seqNo: relayed?.message.seqNo ?? 0, payload: none });
    one.run(600);
    expect(one.sent("ack").map(({ to, message }) => [to, message.seqNo])).toEqual([["10.0.0.2", 7]]);
    expect(one.sent("nack")).toEqual([]);
  });

  test("an unanswered indirect ping with a nack after the probe timeout, if requested", () => {
    const one = new TestMember(["node2", "node3"]);
    one.receive(indirect, { ...indirect, seqNo: 8, nack: false });
    one.run(499);
    expect(one.sent("nack")).toEqual([]);
    one.run(1);
    expect(one.sent("nack").map(({ to, message }) => [to, message.seqNo])).toEqual([["10.0.0.2", 7]]);
  });

  test("a ping over TCP with an ack, a full state with its own state from before the merge", () => {
    const one = new TestMember(["node2"]);
    const { answer } = one.machine.streamReceived({ ...ping, node: "node1" }, one.now);
    expect(answer && clear.streamDecoder(false).push(answer)).toMatchObject({ type: "ack", seqNo: 7 });
    expect(one.machine.streamReceived({ ...ping, node: "node9" }, one.now).answer).toBeUndefined();
    const push = {
      type: "push-pull",
      isJoin: true,
      nodes: [stateOf("node3", "alive")],
      userState: none,
    } as const;
    const exchanged = one.machine.streamReceived(push, one.now);
    const state = exchanged.answer && clear.streamDecoder(false).push(exchanged.answer);
    expect(state).toMatchObject({ type: "push-pull", isJoin: true });
    const names = state && "nodes" in state ? state.nodes.map(({ name }) => name).sort() : [];
    expect(names).toEqual(["node1", "node2"]);
    expect(one.stateOf("node3")).toBe("alive");
  });
});
