import { expect, test } from "bun:test";
import { Supervisor } from "./supervisor.ts";

function setUp(feature = {}) {
  const world = { now: 0, changes: [], starts: 0, stopped: [] };
  const supervisor = new Supervisor(
    () => ({ wallMs: 1_000_000 + world.now, steadyMs: world.now }),
    (change) => world.changes.push(change),
  );
  const egress = supervisor.supervise({
    name: "egress",
    start: () => ({ id: ++world.starts }),
    stop: (instance) => world.stopped.push(instance?.id),
    ...feature,
  });
  const restart = () => {
    world.now = supervisor.nextDeadline();
    supervisor.tick(world.now);
  };
  return { world, supervisor, egress, restart };
}

function bug() {
  throw new Error("no such row");
}

test("a feature that throws is stopped, listed, and not called until it has started again with fresh state", () => {
  const { world, supervisor, egress, restart } = setUp();
  expect(egress.call(({ id }) => id)).toBe(1);
  expect(egress.call(bug)).toBeUndefined();
  expect(world.stopped).toEqual([1]);
  expect(supervisor.stopped()).toEqual([
    { feature: "egress", error: "no such row", since: 1_000_000, failures: 1 },
  ]);
  supervisor.tick(1_999);
  expect(egress.call(({ id }) => id)).toBeUndefined();
  restart();
  expect(egress.call(({ id }) => id)).toBe(2);
  expect(supervisor.stopped()).toEqual([]);
  expect(world.changes.map(({ type }) => type)).toEqual(["stopped", "restarted"]);
});

test("the pause doubles up to five minutes, and the stack is given once", () => {
  const { world, egress, restart } = setUp();
  for (let count = 0; count < 10; count++) {
    egress.call(bug);
    restart();
  }
  const failures = world.changes.filter(({ type }) => type === "stopped");
  expect(failures.map(({ pauseMs }) => pauseMs / 1_000)).toEqual([2, 4, 8, 16, 32, 64, 128, 256, 300, 300]);
  expect(failures.filter(({ stack }) => stack).map(({ failures }) => failures)).toEqual([1]);
  expect(new Set(failures.map(({ since }) => since))).toEqual(new Set([1_000_000]));
});

test("a feature that has run for ten minutes starts with the first pause again", () => {
  const { world, egress, restart } = setUp();
  egress.call(bug);
  restart();
  world.now += 600_000;
  egress.call(bug);
  expect(world.changes.at(-1)).toMatchObject({ pauseMs: 2_000, failures: 1, stack: expect.any(String) });
});

test("exceptions in start and stop do not reach the owner", () => {
  const { world, supervisor, restart } = setUp({ start: bug, stop: () => [].at(0).close() });
  restart();
  expect(supervisor.stopped()).toMatchObject([{ error: "no such row", failures: 2 }]);
  expect(world.changes.map(({ type }) => type)).toEqual(["stopped", "stopped"]);
  expect(world.changes[0].stack).toContain("TypeError");
});

test("an exception in a nested call also ends the outer call", () => {
  const { world, egress } = setUp();
  const result = egress.call(() => {
    egress.call(bug);
    return "went on";
  });
  expect(result).toBeUndefined();
  expect(world.changes).toHaveLength(1);
});

test("a released feature is neither listed nor started again", () => {
  const { supervisor, egress } = setUp();
  egress.call(bug);
  supervisor.release(egress);
  expect(supervisor.stopped()).toEqual([]);
  expect(supervisor.nextDeadline()).toBe(Infinity);
});
