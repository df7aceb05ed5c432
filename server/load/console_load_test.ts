import { afterEach, beforeEach, expect, jest, test } from "bun:test";
import { ConsoleLoad } from "./console_load.ts";

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

async function pass(ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 10) {
    jest.advanceTimersByTime(10);
    await new Promise(setImmediate);
  }
}

/** Runs clients for a minute. Each asks again as soon as it may, and each of its requests takes 40 ms of CPU time. */
async function runClients(
  count: number,
  kind: "page" | "script",
): Promise<{ share: number; served: number[] }> {
  let cpuMs = 0;
  let isOver = false;
  const load = new ConsoleLoad(() => cpuMs);
  const served = new Array<number>(count).fill(0);
  const run = async (index: number): Promise<void> => {
    while (!isOver) {
      if (kind === "page") await load.refreshTurn(() => isOver);
      await load.serve(async () => {
        cpuMs += 40;
        served[index]++;
      });
    }
  };
  for (const index of served.keys()) void run(index);
  await pass(60_000);
  isOver = true;
  return { share: cpuMs / 60_000, served };
}

test("50 pages refresh equally often, within a tenth of a core", async () => {
  const { share, served } = await runClients(50, "page");
  expect(share).toBeCloseTo(0.1, 1);
  expect(Math.max(...served) - Math.min(...served)).toBeLessThanOrEqual(1);
});

test("scripts that never pause get half of a core", async () => {
  expect((await runClients(10, "script")).share).toBeCloseTo(0.5, 1);
});

test("browsers that have gone delay no other", async () => {
  const load = new ConsoleLoad(() => 0);
  for (let index = 0; index < 100; index++) void load.refreshTurn(() => true);
  let isTold = false;
  void load.refreshTurn(() => false).then(() => (isTold = true));
  await pass(100);
  expect(isTold).toBe(true);
});

test("the line of requests has an end", async () => {
  const load = new ConsoleLoad(() => 0);
  const answers = Array.from({ length: 256 }, () => load.serve(async () => {}));
  expect(load.isFull).toBe(true);
  await Promise.all(answers);
  expect(load.isFull).toBe(false);
});
