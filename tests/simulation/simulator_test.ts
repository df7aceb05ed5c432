// @lane background
/** The simulator itself: it plays large clusters, repeats a seed, and finds the faults that we plant. */
import { expect, test } from "bun:test";
import { join } from "node:path";
import { limitMs, simCommand } from "./sim_command.ts";
import { plantedFaults } from "./system/planted.ts";
import { readScenario } from "./system/scenario_file.ts";

const { sim, folder } = simCommand();

test(
  "30 nodes keep every invariant",
  async () => {
    expect((await sim("--nodes", 30, "--no-shrink")).output).toStartWith("1 played, 0 failed");
  },
  limitMs,
);

test(
  "a seed gives the same trace alone and after another",
  async () => {
    const trace = async (...flags: (string | number)[]) =>
      (await sim("--trace", ...flags)).output.split("\n").slice(0, -2);
    const alone = await trace("--seed", 2);
    expect(alone.length).toBeGreaterThan(100);
    expect((await trace("--seeds", 2)).slice(-alone.length)).toEqual(alone);
  },
  limitMs,
);

test.each(Object.entries(plantedFaults))(
  "finds the planted fault %s",
  async (name, { seed, breaks }) => {
    const { output, exitCode } = await sim("--plant", name, "--seed", seed, "--no-shrink");
    expect(output).toStartWith(`seed ${seed} breaks ${breaks} at step`);
    expect(exitCode).toBe(1);
  },
  limitMs,
);

test(
  "shrinks a failure to its cause, and replays it to the same step",
  async () => {
    const seed = plantedFaults["stalled-loop"]?.seed ?? 0;
    const { output } = await sim("--plant", "stalled-loop", "--seed", seed);
    const file = join(folder, `metallb-sim-${seed}.yaml`);
    expect(readScenario(file)).toMatchObject({
      setup: [{ set: "peer" }],
      episodes: [[{ set: "endpoints" }]],
    });
    const replayed = await sim("--plant", "stalled-loop", "--replay", file, "--no-shrink");
    expect(replayed.output).toStartWith(`${file} ${/^Shrunk, it (.*)/m.exec(output)?.[1]}`);
  },
  limitMs,
);
