import { expect, test } from "bun:test";
import { ManualClock } from "#k8s/testing/mod.ts";
import { Version } from "./status.ts";

test.each([
  ["a small cluster", 400, 10_000, 40],
  ["a large cluster", 10_000, 10_000, 2],
  ["a large cluster with an open console", 10_000, 1_000, 40],
])("new counters every 10 s in %s", async (_, services, waitMs, versions) => {
  const clock = new ManualClock(0);
  const version = new Version(clock);
  for (let turn = 0; turn < 40; turn++) {
    await version.wait(version.number, waitMs, AbortSignal.abort());
    await clock.advance(10_000);
    version.refresh(services);
  }
  expect(version.number).toBe(1 + versions);
});
