import { expect, test } from "bun:test";
import { Bypass } from "./bypass.ts";

/** A reading every 15 s. A negative one comes while no SYN is answered. */
test.each([
  ["SYNs are answered and never counted", [0, 0, 0, 0], true],
  ["another proxy takes over", [5, 9, 9, 9, 9], true],
  ["the verdict lasts while nothing answers", [0, 0, 0, -0, -0], true],
  ["it is too early to say", [0, 0], false],
  ["few are sent, and an answer comes before its count", [1, -1, -1, 1, -2], false],
  ["they are counted", [5, 9, 14, 20], false],
  ["they are counted again", [0, 0, 0, 0, 3], false],
  ["nothing answers", [-5, -5, -5, -5], false],
  ["answers have only just begun", [-5, -5, 5, 5], false],
  ["the tables were repaired", [7, 7, 0, 0], false],
])("%s", (_, counts, isBypassed) => {
  const bypass = new Bypass();
  let answers = 0;
  for (const [at, count] of counts.entries()) {
    if (1 / count > 0) answers++;
    bypass.counted({ count: Math.abs(count), answers, removedTables: 0 }, at * 15_000);
  }
  expect(bypass.isBypassed).toBe(isBypassed);
});

test("a proxy is still detected after a table was removed", () => {
  const bypass = new Bypass();
  const verdicts = [0, 0, 1, 1, 1, 1, 1].map((removedTables, at) => {
    bypass.counted({ count: 0, answers: at + 1, removedTables }, at * 15_000);
    return bypass.isBypassed;
  });
  expect(verdicts).toEqual([false, false, false, false, false, false, true]);
});
