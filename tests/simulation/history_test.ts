// @lane background
import { expect, test } from "bun:test";
import { currentRun } from "../run_all/runs.ts";
import { limitMs, simCommand } from "./sim_command.ts";

const seeds = currentRun === "all" ? 200 : 6;
const { sim } = simCommand();

test(
  `in ${seeds} seeds, the history says what has happened, although controllers restart and their clocks are set`,
  async () => {
    const { output, exitCode } = await sim("--history", "--seeds", seeds, "--no-shrink");
    expect(output).toStartWith(`${seeds} played, 0 failed`);
    expect(exitCode).toBe(0);
  },
  limitMs + seeds * 10_000,
);
