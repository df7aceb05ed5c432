import { expect, test } from "bun:test";
import { ManualClock } from "#k8s/testing/clocks.ts";
import { createLogger } from "./log.ts";
import { TaskSupervisor } from "./supervised_tasks.ts";

function setUp(until?: AbortSignal) {
  const clock = new ManualClock();
  const lines = [];
  const scopes = [];
  const log = createLogger({
    level: "info",
    component: "test",
    write: (line) => lines.push(JSON.parse(line)),
  });
  const supervisor = new TaskSupervisor({ log, clock, signal: new AbortController().signal }, () => {});
  supervisor.supervise("incidents", (scope) => scopes.push(scope), until);
  return { clock, lines, scopes, supervisor };
}

function bug() {
  throw new Error("no such row");
}

test.each([
  ["a timer", (scope) => scope.clock.after(0, bug)],
  ["a callback", (scope) => scope.guard(bug)()],
  ["an asynchronous callback", (scope) => scope.guard(async () => bug())()],
  ["a promise", (scope) => scope.spawn(Promise.resolve().then(bug))],
])("an exception in %s ends the run, and the next run starts after the pause", async (_, provoke) => {
  const { clock, lines, scopes, supervisor } = setUp();
  provoke(scopes[0]);
  await clock.advance(1);
  expect(scopes.map(({ signal }) => signal.aborted)).toEqual([true]);
  expect(supervisor.stopped()).toMatchObject([{ feature: "incidents", error: "no such row" }]);
  expect(lines).toMatchObject([
    { level: "error", feature: "incidents", stack: expect.stringContaining("bug") },
  ]);
  await clock.advance(2_001);
  expect(scopes.map(({ signal }) => signal.aborted)).toEqual([true, false]);

  provoke(scopes[0]);
  await clock.advance(1);
  expect(supervisor.stopped()).toEqual([]);
});

test("a stopped feature is not started again after its signal has aborted", async () => {
  const term = new AbortController();
  const { clock, scopes, supervisor } = setUp(term.signal);
  scopes[0].guard(bug)();
  term.abort();
  await clock.advance(10_000);
  expect(scopes).toHaveLength(1);
  expect(supervisor.stopped()).toEqual([]);
});

test("every cleanup runs when a run fails, also after one that throws", () => {
  const { scopes, supervisor } = setUp();
  const done = [];
  scopes[0].defer(() => done.push("socket"));
  scopes[0].defer(bug);
  scopes[0].guard(bug)();
  expect(done).toEqual(["socket"]);
  expect(supervisor.stopped()).toMatchObject([{ failures: 1 }]);
});
