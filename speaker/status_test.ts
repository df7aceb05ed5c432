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

test.each([
  ["a change", (version) => version.bump(), 0, 100],
  ["a change that is held back", (version) => version.bump(), 1_000, 1_000],
  ["urgent news", (version) => version.bump(true), 1_000, 100],
  ["new counters", (version) => version.refresh(0), 0, 10_000],
])("when a reader gets %s", async (_, change, holdMs, expectedMs) => {
  const clock = new ManualClock(0);
  const version = new Version(clock);
  const answeredAt = version.wait(1, 10_000, new AbortController().signal, holdMs).then(() => clock.now());
  await clock.advance(100);
  change(version);
  await clock.advance(10_000);
  expect([await answeredAt, version.number]).toEqual([expectedMs, 2]);
});
