// @lane background
import { expect, test } from "bun:test";
import { limitMs, simCommand } from "./sim_command.ts";

const { sim } = simCommand();

test(
  "a preview equals what then happens, and status, explain, the API and the pages name the same problems",
  async () => {
    const runs = [1, 7].map((first) => sim("--previews", "--seed", first, "--seeds", 6, "--no-shrink"));
    for (const { output } of await Promise.all(runs)) expect(output).toStartWith("6 played, 0 failed");
  },
  3 * limitMs,
);
