import { expect, test } from "bun:test";
import { ThreadLoad } from "./jit.ts";

/** The verdict after each interval of 2 s, in which the thread used so many milliseconds. */
function verdicts(...addedMs: number[]): boolean[] {
  const load = new ThreadLoad(0);
  let usedMs = 0;
  return addedMs.map((ms, index) => {
    usedMs += ms;
    return load.isBusy(usedMs, (index + 1) * 2_000);
  });
}

const times = (count: number, ms: number): number[] => Array(count).fill(ms);

test("a small start, rest and scrapes are not busy", () => {
  const halfMinute = [...times(14, 5), 100];
  expect(verdicts(900, 100, ...halfMinute, ...halfMinute, ...halfMinute)).not.toContain(true);
});

test("a start in a large cluster is busy", () => {
  expect(verdicts(2_000)).toEqual([true]);
});

test("a thread that uses all of a CPU limit of 50 millicores is busy", () => {
  expect(verdicts(1_000, ...times(4, 100))).toEqual([false, false, false, true, true]);
});

test("however long the work was, the rest begins soon after it", () => {
  expect(verdicts(...times(100, 2_000), ...times(10, 0)).slice(-2)).toEqual([true, false]);
});

// Fails when a new Bun drops `setJITPolicy`, or ignores it.
test("Bun compiles a hot function only after the thread has become busy", async () => {
  const script = `
    import { noInline, numberOfDFGCompiles } from "bun:jsc";
    import { compileOnlyWhileBusy } from "./jit.ts";
    let tick;
    globalThis.setTimeout = (callback) => ({ unref: () => (tick = callback) });
    performance.now = () => 0;
    compileOnlyWhileBusy();
    const hot = (value) => value * 2 + 1;
    noInline(hot);
    const isCompiled = () => {
      for (let index = 0; index < 200_000; index++) hot(index);
      return numberOfDFGCompiles(hot) > 0;
    };
    console.log(isCompiled());
    const bytes = new Uint8Array(1e6);
    while (process.threadCpuUsage().user < 1_300_000) Bun.SHA256.hash(bytes);
    tick();
    console.log(isCompiled());`;
  const environment = { ...process.env, BUN_JSC_useConcurrentJIT: "0" };
  const output = await Bun.$`${process.execPath} --eval ${script}`
    .cwd(import.meta.dir)
    .env(environment)
    .text();
  expect(output).toBe("false\ntrue\n");
}, 60_000);
