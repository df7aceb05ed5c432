import { expect, test } from "bun:test";
import { LonePart } from "./testing/mod.ts";

const node = (level: number | undefined, hasSpeaker = true) => ({
  name: "node2",
  hasSpeaker,
  facts: level === undefined ? undefined : { level },
});
const ordersOf = (part: LonePart) =>
  part.actions.flatMap((action) => (action.do === "set-safe-mode" ? action.isOn : []));

test.each([
  ["this release", node(2), []],
  ["the previous release", node(1), []],
  ["MetalLB", node(undefined), []],
  ["an older release that has stopped", node(0, false), []],
  ["an older release for which another speaker stands in", { ...node(0), standIn: "node3" }, []],
  ["an older release", node(0), [true, false]],
])("safe mode beside a speaker of %s, which is then updated", (_, other, orders) => {
  const part = new LonePart("safe-mode", {});
  part.tick({ nodeFacts: [other] });
  part.tick({ nodeFacts: [node(2)] });
  expect(ordersOf(part)).toEqual(orders);
});

test("safe mode lasts until both its ConfigMap and the older speakers are gone", () => {
  const part = new LonePart("safe-mode", {});
  part.tick({ nodeFacts: [node(0)] });
  part.play({ type: "safe-mode", isOn: true });
  part.play({ type: "safe-mode", isOn: false });
  expect(part.instance.report()).toEqual({ olderSpeakers: ["node2"] });
  part.play({ type: "safe-mode", isOn: true });
  part.tick({ nodeFacts: [node(2)] });
  expect(ordersOf(part)).toEqual([true]);
  part.play({ type: "safe-mode", isOn: false });
  expect(ordersOf(part)).toEqual([true, false]);
});
