/**
 * Address allocation under all kinds of events, as fast-check commands on a model of the API server: create,
 * delete, change of type, edits of pools and their policies, sharing, restarts, late, repeated and skipped
 * deliveries, conflicting writes, time, and a reinstallation at the end. `bun run test:long` runs a million steps; a failure prints its seed,
 * which goes into the table below once it is understood.
 */
import { expect, test } from "bun:test";
import fc from "fast-check";
import { begin, commands } from "./ipam/commands.ts";
import { pauses, reinstall } from "./ipam/reinstall.ts";
import { World } from "./ipam/world.ts";

const stepsWanted = Number(process.env.MLBT_MODEL_STEPS ?? 10_000);
const commandsMax = 100;

/** Delivers and writes until nothing is left; after that there must be no further change. */
function settle(world: World): void {
  for (let round = 0; round < 10; round++) {
    world.deliverAll();
    if (world.toWrite.size === 0) break;
    for (const key of [...world.toWrite]) world.write(key);
  }
  expect([...world.toWrite]).toEqual([]);
  for (const [key, { view }] of world.api) {
    const decision = world.allocations.decision(key);
    expect([key, decision?.needsWrite]).toEqual([key, false]);
    if (view.type === "LoadBalancer" && world.config.pools.length > 0) {
      expect([key, ...view.ingress]).toEqual([key, ...(decision?.addresses ?? [])]);
    }
    expect(world.allocations.upsert(view)).toEqual([]);
  }
  expect(world.allocations.setPools(world.config.pools, world.rejected)).toEqual([]);
}

/** Nothing leaks: without Services no address is held, requested or cooling down. */
function empty(world: World): void {
  for (const key of [...world.api.keys()]) world.remove(key);
  world.deliverAll();
  expect([...world.allocations.decisions()]).toEqual([]);
  expect(world.allocations.pendingInOrder()).toEqual([]);
  world.advance(600_000);
  expect(world.allocations.nextDeadline()).toBe(Infinity);
  for (const { pool, used, cooling, kept, services } of world.allocations.allocator.poolUses()) {
    const left = [used, cooling, kept].flatMap((each) => [each.ipv4, each.ipv6]);
    expect([pool.name, services, ...left]).toEqual([pool.name, 0, 0, 0, 0, 0, 0, 0]);
  }
}

function run(which: { seed: number; numRuns: number; path?: string }): { steps: number; runs: number } {
  let [steps, runs] = [0, 0];
  const property = fc.property(fc.commands(commands, { maxCommands: commandsMax, size: "max" }), (list) => {
    const world = new World();
    const model = begin(world);
    fc.modelRun(() => ({ model, real: world }), list);
    steps += model.steps;
    runs++;
    settle(world);
    reinstall(world, pauses[model.steps % pauses.length], model.steps);
    empty(world);
  });
  const result = fc.check(property, which);
  if (result.failed) {
    throw new Error(fc.defaultReportMessage(result), { cause: result.errorInstance });
  }
  return { steps, runs };
}

test(
  "the rules for addresses hold under any sequence of events",
  () => {
    const { seed } = fc.readConfigureGlobal();
    // On average half as long as the maximum.
    const { steps, runs } = run({ seed, numRuns: Math.ceil((2 * stepsWanted) / commandsMax) });
    console.log(`${steps} steps in ${runs} runs, seed ${seed}`);
    expect(steps).toBeGreaterThan(stepsWanted / 2);
  },
  Math.max(60_000, stepsWanted * 2),
);

/** Seeds that once failed, with the number of the run and the bug. */
const found: [seed: number, path: string, what: string][] = [
  [2069475100, "3", "an address that another pool avoids by now is kept where its own pool promised so"],
  [2069510937, "69", "the end of a cool-down in a range that was cut out a moment ago"],
  [15565, "39", "a pool's own reservation goes before one that a Service asked for"],
  [14975, "62", "an address that was given and not written yet is written while all pools are gone"],
  [15236, "75", "a Service with one address in its pool and one outside is counted once"],
  [15470, "146", "a reserved address that is excluded is no reserved one"],
  [22662, "67", "what a Service takes from a late status and lets go again is served to who waits"],
  [
    2070697681,
    "4894",
    "a reservation that was written down goes before what a Service holds while it is adopted",
  ],
  [2070446820, "991", "the end of a reservation whose address is another pool's by now opens it there"],
  [2070179795, "392", "a Service that waits gives up a reservation of what it held before"],
];

test.each(found)("seed %p, run %s: %s", (seed, path) => {
  expect(run({ seed, path, numRuns: 1 }).runs).toBe(1);
});
