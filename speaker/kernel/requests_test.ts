import { expect, test } from "bun:test";
import { keptLog, ManualClock } from "#k8s/testing/mod.ts";
import { kernelAsker } from "./requests.ts";

test("flows are forgotten one request at a time, and a failure is tried again", async () => {
  const clock = new ManualClock();
  const calls = [];
  const deleteConntrackEntries = ([{ source }]) =>
    calls.push(source) === 1 ? Promise.reject(new Error("killed")) : Promise.resolve();
  const ask = kernelAsker({ deleteConntrackEntries }, () => {}, {
    log: keptLog(),
    clock,
    signal: new AbortController().signal,
  });
  for (const source of ["first", "second"]) void ask({ do: "delete-flows", flows: [{ source }] });
  await clock.advance(0);
  await clock.advance(5_000);
  expect(calls).toEqual(["first", "first", "second"]);
});
