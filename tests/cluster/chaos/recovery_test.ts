import { expect, test } from "bun:test";
import { untilRecovered } from "./recovery.ts";

const never = [Infinity, Infinity];

/** Follows a cluster whose faults end at second 0. Each argument is a period, as its first and last second. */
async function follow({ unready = never, losing = never, statusFails = unready, before = [{}] }) {
  let seconds = 0;
  const isIn = ([from, to]) => from <= seconds && seconds <= to;
  const observer = {
    now: () => seconds * 1_000,
    sleep: async (ms) => {
      seconds += ms / 1_000;
    },
    pods: async () => [{ name: "speaker", isReady: !isIn(unready) }],
    lastLostAt: async () => (seconds < losing[0] ? -Infinity : Math.min(seconds, losing[1]) * 1_000),
    judgeStatus: async () => (isIn(statusFails) ? [`failed at ${seconds}`] : []),
  };
  const recovery = await untilRecovered(observer, before, 0);
  return { ...recovery, seconds, isReady: recovery.pods[0].isReady };
}

test("a round ends six seconds after the last failed request or Pod that was not ready", async () => {
  expect(await follow({})).toMatchObject({ seconds: 6, violations: [], failedStatuses: [] });
  expect(await follow({ losing: [0, 20] })).toMatchObject({ seconds: 26, violations: [] });
  expect(await follow({ unready: [0, 30] })).toMatchObject({ seconds: 36, violations: [] });
});

test("status may catch up for 45 seconds, and its failed runs are kept", async () => {
  const { violations, failedStatuses } = await follow({ statusFails: [0, 8] });
  expect(violations).toEqual([]);
  expect(failedStatuses).toEqual([
    { at: 6_000, text: "failed at 6" },
    { at: 8_000, text: "failed at 8" },
  ]);
  expect((await follow({ statusFails: [0, 50] })).violations).toEqual([]);
});

test("a status that still fails after that time breaks the rule", async () => {
  expect((await follow({ statusFails: [0, 52] })).violations).toEqual(["failed at 52"]);
});

test.each([
  ["during the time to catch up", 24],
  ["just before the last run of status", 53],
])("Pods that become NotReady %s begin another wait for recovery", async (_, from) => {
  const recovery = await follow({ unready: [from, 84], statusFails: [0, 84] });
  expect(recovery).toMatchObject({ seconds: 90, isReady: true, violations: [] });
});

test("status gets no more than its usual time after a second recovery", async () => {
  const { violations } = await follow({ unready: [24, 84], statusFails: [0, Infinity] });
  expect(violations).toEqual(["failed at 136"]);
});

test("a Pod that stays NotReady and requests that keep failing end the round, so that their rules report them", async () => {
  const unready = await follow({ unready: [24, Infinity], statusFails: [0, Infinity] });
  expect(unready).toMatchObject({ seconds: 332, isReady: false });
  expect((await follow({ losing: [0, Infinity] })).seconds).toBe(122);
});

test("a Pod that does not come back is a violation, and status is still judged", async () => {
  const { violations } = await follow({ before: [{}, {}], statusFails: [0, Infinity] });
  expect(violations).toEqual(["The cluster has 1 Pods instead of 2.", "failed at 332"]);
});

test("the round does not wait for a Pod that was terminating before it began", async () => {
  expect(await follow({ before: [{}, { isTerminating: true }] })).toMatchObject({
    seconds: 6,
    violations: [],
  });
});
