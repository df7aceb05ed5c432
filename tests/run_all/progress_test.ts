import { expect, test } from "bun:test";
import { durationMs } from "./lanes.ts";
import { Progress } from "./progress.ts";

const minuteMs = 60_000;
const stagesOf = (lane, ...minutes) => minutes.map((each) => ({ lane, usualMs: each * minuteMs }));

test("the cluster's stages add up, and common ones go to the workers that are free", () => {
  const cluster = stagesOf("cluster", 2, 3);
  expect(durationMs([...cluster, ...stagesOf("common", 4, 4)])).toBe(5 * minuteMs);
  expect(durationMs([...cluster, ...stagesOf("quiet", 6), ...stagesOf("common", 7, 7, 4)])).toBe(
    9 * minuteMs,
  );
});

test.each([
  [5, "[1/2, 10 min left]"],
  [15, "[1/2, 20 min left]"],
])("after a stage of usually 5 minutes took %d, the progress is %s", (took, text) => {
  const stages = stagesOf("cluster", 5, 10);
  const progress = new Progress(stages);
  progress.start(stages[0], 0);
  expect(progress.text(2 * minuteMs)).toBe("[0/2, 13 min left]");
  progress.end(stages[0], took * minuteMs);
  expect(progress.text(took * minuteMs)).toBe(text);
});
