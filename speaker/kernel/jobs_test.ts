import { afterEach, beforeEach, expect, jest, test } from "bun:test";
import { systemClock } from "#clock/mod.ts";
import { Jobs } from "./jobs.ts";

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

/** Three jobs in the order of their urgency. Each runs until the test ends it. */
function threeJobs(areaOf = (name) => name) {
  const [wanted, running] = [new Set(), new Map()];
  const run = (name) => wanted.delete(name) && new Promise((resolve) => running.set(name, resolve));
  const jobs = new Jobs(systemClock, () =>
    ["urgent", "usual", "large"].map((name) => ({
      name,
      areas: [areaOf(name)],
      run: wanted.has(name) ? () => run(name) : undefined,
    })),
  );
  return {
    running: () => [...running.keys()],
    want(...names) {
      for (const name of names) wanted.add(name);
      jobs.advance();
    },
    async end(name) {
      running.get(name)();
      running.delete(name);
    },
  };
}

test("a job waits for a more urgent one, but not for a less urgent one", async () => {
  const { want, running, end } = threeJobs();
  want("large");
  want("usual", "urgent");
  expect(running()).toEqual(["large", "urgent"]);
  await end("urgent");
  expect(running()).toEqual(["large", "usual"]);
});

test("a job that hangs delays the others for one second, and only once", async () => {
  const { want, running, end } = threeJobs();
  want("urgent", "usual");
  jest.advanceTimersByTime(1_001);
  await end("usual");
  want("large");
  expect(running()).toEqual(["urgent", "large"]);
});

test("a stream of urgent changes starves no job", async () => {
  const { want, running, end } = threeJobs();
  want("urgent", "usual", "large");
  for (let count = 0; count < 5; count++) {
    jest.advanceTimersByTime(500);
    want("urgent");
    await end("urgent");
  }
  expect(running()).toEqual(["usual", "large", "urgent"]);
});

test("jobs that share an area run one after the other", async () => {
  const { want, running, end } = threeJobs(() => "routes");
  want("large");
  want("urgent");
  jest.advanceTimersByTime(5_000);
  expect(running()).toEqual(["large"]);
  await end("large");
  expect(running()).toEqual(["urgent"]);
});
