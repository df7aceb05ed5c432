import { expect, test } from "bun:test";
import { momentOf } from "#clock/mod.ts";
import { Speaker } from "#core/speaker/mod.ts";
import { TaskSupervisor } from "#io/mod.ts";
import { keptLog, ManualClock, settle } from "#k8s/testing/mod.ts";
import { FeatureTimes } from "./feature_times.ts";
import { kernelTables } from "./kernel/mod.ts";
import { SpeakerMetrics } from "./metrics.ts";

/** A thread whose elapsed time and CPU time the test sets. */
class Thread {
  readonly timers = new ManualClock();
  isStarting = false;
  readings = 0;
  reports = 0;
  #busyMs = 0;
  #cpuMs = 0;
  readonly runtime = {
    clock: {
      now: () => 0,
      steady: () => this.timers.steady() + this.#busyMs,
      after: (delayMs, callback) => this.timers.after(delayMs, callback),
    },
    log: keptLog(),
    signal: new AbortController().signal,
    version: { bump: () => this.reports++ },
  };
  readonly times = new FeatureTimes(this.runtime, () => {
    this.readings++;
    return this.#cpuMs;
  });

  constructor() {
    this.times.isStarting = () => this.isStarting;
  }

  compute(cpuMs: number, elapsedMs = cpuMs): void {
    this.#cpuMs += cpuMs;
    this.#busyMs += elapsedMs;
  }

  run(feature: string, cpuMs: number, elapsedMs?: number): void {
    this.times.meter.measure(feature, () => this.compute(cpuMs, elapsedMs));
  }

  /** Returns the CPU times of the slow features. */
  async endTurn() {
    await settle();
    return Object.fromEntries(
      (this.times.slowFeatures() ?? []).map(({ feature, cpuMs }) => [feature, cpuMs]),
    );
  }
}

test("a slow feature is reported until 10 minutes after its last slow turn", async () => {
  const thread = new Thread();
  const metrics = new SpeakerMetrics({ node: "node1", version: "test" });
  metrics.watchFeatureTimes(thread.times, new Set(["egress"]));
  for (const cpuMs of [3_000, 1_000]) {
    thread.run("egress", cpuMs);
    await thread.endTurn();
    await thread.timers.advance(590_000);
    expect(await metrics.registry.metrics()).toMatch(/feature_slow_seconds\{feature="egress".*\} 3\n/);
  }
  await thread.timers.advance(10_000);
  expect([await thread.endTurn(), thread.reports]).toEqual([{}, 3]);
  const text = await metrics.registry.metrics();
  expect(text).not.toContain("feature_slow_seconds{");
  expect(text).toMatch(/feature_cpu_seconds_total\{feature="egress".*\} 4\n/);
});

test("a feature is not blamed for waiting for the CPU, or for other code", async () => {
  const thread = new Thread();
  thread.compute(5_000);
  thread.run("egress", 5, 12_000);
  thread.times.meter.measure("metrics", () => thread.run("dead-pods", 2_000));
  expect(await thread.endTurn()).toEqual({ "dead-pods": 2_000 });
});

test("short calls add up within a turn, and few of them read the CPU time", async () => {
  const thread = new Thread();
  for (let call = 0; call < 32_000; call++) thread.run("egress", 1 / 16);
  expect([await thread.endTurn(), thread.readings]).toEqual([{ egress: 2_000 }, 1_001]);
});

test("work that lets the event loop turn is not slow, and neither is the start", async () => {
  const thread = new Thread();
  thread.isStarting = true;
  thread.run("elections", 5_000);
  thread.isStarting = false;
  for (let turn = 0; turn < 4; turn++) {
    thread.run("egress", 900);
    expect(await thread.endTurn()).toEqual({});
  }
});

test("essential parts, optional parts, and the calls and callbacks of drivers are measured", async () => {
  const thread = new Thread();
  const { meter } = thread.times;
  const work = () => thread.compute(1_000);
  const speaker = new Speaker({ nodeName: "node1" }, kernelTables, momentOf(thread.timers), () => {}, meter);
  speaker.ask("elections", work);
  speaker.ask("history", work);
  const driver = new TaskSupervisor({ ...thread.runtime, meter }, () => {}).supervise(
    "events",
    (scope) => scope,
  );
  driver.call(work);
  const scope = driver.call((running) => running);
  scope.guard(work)();
  scope.measure(work);
  expect(await thread.endTurn()).toEqual({ elections: 1_000, history: 1_000, events: 3_000 });
});
