import { expect, spyOn, test } from "bun:test";
import { watchEventLoop } from "./event_loop.ts";

test("a delay is reported for ten seconds, and only then are probes frequent", () => {
  let now = 0;
  let seconds = 0;
  let timer = { delayMs: 0, callback: () => {} };
  const keep = (callback: () => void, delayMs: number) => (timer = { delayMs, callback });
  using _time = spyOn(performance, "now").mockImplementation(() => now);
  using _timers = spyOn(globalThis, "setTimeout").mockImplementation(keep as never);
  watchEventLoop((longest) => (seconds = longest));
  const fire = (lateMs: number): number[] => {
    now += timer.delayMs + lateMs;
    timer.callback();
    return [seconds, timer.delayMs];
  };
  expect(fire(0)).toEqual([0, 1_500]);
  expect(fire(0)).toEqual([0, 2_000]);
  expect(fire(1_500)).toEqual([1.5, 500]);
  for (let probe = 1; probe < 20; probe++) expect(fire(0)).toEqual([1.5, 500]);
  expect(fire(0)).toEqual([0, 500]);
  expect(fire(0)).toEqual([0, 2_000]);
});
