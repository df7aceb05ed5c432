// @lane background
import { expect, test } from "bun:test";
import { limitMs, simCommand } from "./sim_command.ts";

const { sim } = simCommand();

test(
  "where every node serves, and after planned moves, a flow whose node lives is not cut",
  async () => {
    expect((await sim("--flows", "--seed", 1, "--seeds", 8, "--no-shrink")).output).toStartWith(
      "8 played, 0 failed",
    );
  },
  limitMs,
);
