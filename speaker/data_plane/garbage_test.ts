import { expect, test } from "bun:test";
import { GarbageTimer } from "./garbage.ts";

/** Whether each tick has collected, on a heap that gains half a megabyte of old garbage in each interval. */
function collections(count: number, mayStop: (turn: number) => boolean): boolean[] {
  const liveBytes = 7_000_000;
  let bytes = liveBytes;
  const done: boolean[] = [];
  const timer = new GarbageTimer(0, () => mayStop(done.length), {
    bytes: () => bytes,
    collect() {
      bytes = liveBytes;
    },
  });
  timer.collectAll();
  while (done.length < count) {
    bytes += 512 * 1024;
    timer.tick(timer.nextDeadline());
    done.push(bytes === liveBytes);
  }
  return done;
}

test("old garbage is collected when there are two megabytes of it", () => {
  expect(collections(8, () => true)).toEqual([false, false, false, true, false, false, false, true]);
});

test("a full collection waits until the loop may stop", () => {
  expect(collections(6, (turn) => turn >= 5)).toEqual([false, false, false, false, false, true]);
});
