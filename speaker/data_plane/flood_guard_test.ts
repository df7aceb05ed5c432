import { expect, test } from "bun:test";
import { udpSampleRate } from "#io/mod.ts";
import { FloodGuard } from "./flood_guard.ts";
import { Problems } from "./problems.ts";

/** Whether the filter is strict after each of the rates, which last 12 s each. */
function strictAfter(...perSecond: number[]): boolean[] {
  let isStrict = false;
  let now = 0;
  const guard = new FloodGuard("A port", new Problems(() => {}), (wanted) => {
    isStrict = wanted;
  });
  return perSecond.map((rate) => {
    for (let count = 0; count < 12 * rate; count++) {
      now += 1_000 / rate;
      if (!isStrict || count % udpSampleRate === 0) guard.rejected(now);
      guard.tick(now);
    }
    return isStrict;
  });
}

test("FloodGuard filters from the start of a flood to its end, and not because of misconfigured peers", () => {
  expect(strictAfter(500, 10_000, 3_000, 500, 10_000)).toEqual([false, true, true, false, true]);
});
