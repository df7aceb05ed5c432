import { expect, test } from "bun:test";
import { createLogger, type LogLevel } from "./log.ts";

function capture(level: LogLevel) {
  const lines: string[] = [];
  const clock = { now: () => Date.UTC(2026, 0, 2, 3, 4, 5, 678) };
  const log = createLogger({ level, component: "speaker", write: (line) => lines.push(line), clock });
  return { log, lines };
}

test("createLogger() writes MetalLB's keys first, then the fields, as one JSON line", () => {
  const { log, lines } = capture("info");
  log.with({ node: "node1" }).info("announced", { ip: "192.0.2.1" });
  expect(lines).toEqual([
    '{"ts":"2026-01-02T03:04:05.678Z","level":"info","caller":"speaker","msg":"announced","node":"node1","ip":"192.0.2.1"}\n',
  ]);
});

test("the time of each line is exact, also across seconds and after the clock is set back", () => {
  const times = [5_007, 5_078, 5_999, 6_000, 5_000].map((ms) => Date.UTC(2026, 0, 2) + ms);
  const [left, written]: [number[], string[]] = [[...times], []];
  const log = createLogger({
    ...{ level: "info", component: "speaker", clock: { now: () => left.shift() ?? 0 } },
    write: (line) => written.push(JSON.parse(line).ts),
  });
  for (const _ of times) log.info("x");
  expect(written).toEqual(times.map((ms) => new Date(ms).toISOString()));
});

test.each<[LogLevel, string]>([
  ["all", "debug info warn error"],
  ["debug", "debug info warn error"],
  ["info", "info warn error"],
  ["warn", "warn error"],
  ["error", "error"],
  ["none", ""],
])("at level %s these are written: %s", (level, expected) => {
  const { log, lines } = capture(level);
  for (const each of ["debug", "info", "warn", "error"] as const) log[each]("x");
  expect(lines.map((line) => JSON.parse(line).level).join(" ")).toBe(expected);
});

test("an Error field is written as its message and causes, a bigint as decimal text", () => {
  const { log, lines } = capture("all");
  const error = new Error("cannot dial", { cause: new Error("refused") });
  log.error("failed", { error, size: 2n ** 64n });
  expect(JSON.parse(lines[0] ?? "")).toMatchObject({
    error: "cannot dial: refused",
    size: "18446744073709551616",
  });
});

test.each([
  ["exits", "process.exit(3)"],
  ["crashes", 'throw new Error("bug")'],
  ["leaves a rejection unhandled", 'Promise.reject(new Error("bug"))'],
  ["is killed after a warning", 'log.warn("last"); process.kill(process.pid, "SIGKILL")'],
  ["is killed in a later turn", 'setImmediate(() => process.kill(process.pid, "SIGKILL"))'],
])("no line on standard output is lost if the process %s", (_, end) => {
  const script = `
    const log = require("./log.ts").createLogger({ level: "info", component: "speaker" });
    for (let number = 0; number < 100; number++) log.info("line", { number });
    ${end}`;
  const { stdout } = Bun.spawnSync([process.execPath, "-e", script], { cwd: import.meta.dir });
  const numbers = stdout
    .toString()
    .split("\n", 100)
    .map((line) => JSON.parse(line).number);
  expect(numbers).toEqual([...Array(100).keys()]);
});
