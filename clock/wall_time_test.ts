import { expect, test } from "bun:test";
import { wallTimeOf } from "./mod.ts";

test("a converted time stays the same between readings of the clocks, and follows a wall clock that is set", () => {
  let [steadyMs, offsetMs] = [0, 1e6];
  const clock = { now: () => Math.floor(steadyMs + offsetMs), steady: () => steadyMs };
  for (; steadyMs < 10; steadyMs += 0.3) expect(wallTimeOf(clock, 0)).toBe(1e6);
  [steadyMs, offsetMs] = [20, 5e6];
  expect(wallTimeOf(clock, 0)).toBe(5e6);
});
