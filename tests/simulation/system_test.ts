/** The simulator replaces timers and sockets for its whole process, so each test runs it as a command. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { plantedFaults } from "./system/planted.ts";
import { readScenario } from "./system/scenario_file.ts";

const seeds = Number(process.env.MLBT_SIM_SEEDS ?? 200);
const limitMs = 300_000;
const folder = mkdtempSync(join(tmpdir(), "mlbt-sim-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function sim(...flags: (string | number)[]): Promise<{ output: string; exitCode: number }> {
  const child = Bun.spawn([process.execPath, join(import.meta.dir, "main.ts"), ...flags.map(String)], {
    // In runs this short, the last tier of the JIT costs more than it saves.
    env: { ...process.env, TMPDIR: folder, BUN_JSC_useFTLJIT: "0", BUN_JSC_numberOfGCMarkers: "1" },
  });
  return { output: await child.stdout.text(), exitCode: await child.exited };
}

test(
  `${seeds} seeds keep every invariant`,
  async () => {
    const half = Math.ceil(seeds / 2);
    const runs = [1, half + 1].map((first) => sim("--seed", first, "--seeds", half, "--no-shrink"));
    for (const { output, exitCode } of await Promise.all(runs)) {
      expect(output).toStartWith(`${half} played, 0 failed`);
      expect(exitCode).toBe(0);
    }
  },
  limitMs + seeds * 10_000,
);

test(
  "a preview equals what then happens, and status, the API and the pages name the same findings",
  async () => {
    const runs = [1, 7].map((first) => sim("--previews", "--seed", first, "--seeds", 6, "--no-shrink"));
    for (const { output } of await Promise.all(runs)) expect(output).toStartWith("6 played, 0 failed");
  },
  3 * limitMs,
);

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

describe("bugs that the simulator found", () => {
  const regressions = join(import.meta.dir, "system/regressions");
  const files = readdirSync(regressions).map((name) => join(regressions, name));
  let output = "";
  beforeAll(async () => {
    ({ output } = await sim("--keep-going", "--no-shrink", "--replay", ...files));
  }, limitMs);

  test.each(files.map((file) => [basename(file, ".yaml").replaceAll("_", " "), file]))("%s", (_, file) => {
    expect(output).toContain(`${files.length} played`);
    expect(output).not.toContain(`${file} breaks`);
  });
});
