import { expect, test } from "bun:test";
import { LonePart } from "./testing/mod.ts";

test("the data plane is told of each change of safe mode once", () => {
  const part = new LonePart("safe-mode", {});
  for (const isOn of [false, true, true, false]) part.play({ type: "safe-mode", isOn });
  const orders = part.actions.flatMap((action) => (action.do === "set-safe-mode" ? action.isOn : []));
  expect(orders).toEqual([true, false]);
});
