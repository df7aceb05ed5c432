// @lane background
import { beforeAll, describe, expect, test } from "bun:test";
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { currentRun } from "../run_all/runs.ts";
import { limitMs, simCommand } from "./sim_command.ts";

const seeds = Number(process.env.MLBT_SIM_SEEDS ?? (currentRun === "all" ? 200 : 10));
const { sim } = simCommand();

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
