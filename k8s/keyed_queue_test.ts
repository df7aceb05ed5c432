import { expect, test } from "bun:test";
import { KeyedQueue } from "./keyed_queue.ts";

function queued() {
  const timer = { now: 0, at: 0, fire() {} };
  const clock = {
    steady: () => timer.now,
    after(ms: number, fire: () => void) {
      Object.assign(timer, { at: timer.now + ms, fire });
      return () => {};
    },
  };
  const done: string[] = [];
  const limits = { coalesceMs: 500, workersMax: 4, burst: 10, refillMs: 10 };
  const queue = new KeyedQueue(clock as never, limits, async (key) => void done.push(key));
  for (const key of ["a", "b"]) queue.add(key);
  const wake = (lateMs: number) => {
    timer.now = timer.at + lateMs;
    timer.fire();
    return done;
  };
  return { queue, wake };
}

test("a timer that is a little late starts the work", () => {
  expect(queued().wake(100)).toEqual(["a", "b"]);
});

test("after a pause of the process there is time to drop outdated work, but a second pause does not delay the rest", () => {
  const { queue, wake } = queued();
  expect(wake(3_000)).toEqual([]);
  queue.drop("a");
  expect(wake(3_000)).toEqual(["b"]);
});
