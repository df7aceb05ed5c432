import { expect, test } from "bun:test";
import { aliveOf, TestMember } from "./testing/mod.ts";

test("without gossip to send a member sleeps; news goes out with the next tick, which is not late", () => {
  const one = new TestMember(["node2", "node3"], { probeIntervalMs: 0, pushPullIntervalMs: 0 });
  one.run(60_000);
  expect(one.machine.nextDeadline()).toBe(Infinity);
  one.forget();
  one.receive(aliveOf("node4"));
  one.run(200);
  expect(one.sent("alive").map(({ message }) => message.node)).toContain("node4");
  expect(one.machine.health).toBe(0);
});
