/** A series of rounds that are drawn from a seed, as the benchmarks `chaos` and `lasting` play it. */
import { randomInt } from "node:crypto";
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Command, Option } from "commander";
import { projectRoot } from "../../cluster/harness/cluster.ts";
import { wholeNumber } from "../../whole_number.ts";
import type { Installed } from "./installed.ts";
import { besideOption, type Program } from "./programs.ts";

export interface SeriesOptions {
  readonly seed: number;
  readonly rounds: number;
  readonly from: number;
  readonly beside: readonly Program[];
}

/** The time between the rounds of two clusters, so that their failovers do not compete for the CPU. */
const turnMs = 1_500;

export function seriesCommand(bench: string): Command {
  return new Command(`bun run bench ${bench}`)
    .addOption(
      new Option("--seed <number>", "chooses the faults")
        .argParser(wholeNumber)
        .default(randomInt(1, 1e9), "a new one"),
    )
    .option("--rounds <count>", "how many rounds to play", wholeNumber, 10)
    .option("--from <round>", "the first round; with --rounds 1 it is played alone", wholeNumber, 1)
    .addOption(besideOption);
}

/** Plays one round on each cluster, at nearly the same time. */
export function inTurns<Player, Result>(
  players: readonly Player[],
  play: (player: Player) => Promise<Result>,
): Promise<Result[]> {
  return Promise.all(players.map((player, at) => Bun.sleep(at * turnMs).then(() => play(player))));
}

export class Series {
  readonly rounds: readonly number[];
  readonly #artifacts: string;
  readonly #command: string;

  /** `variant` names the cluster, and `flags` are the further options on which a round depends. */
  constructor(
    bench: string,
    variant: string,
    flags: readonly string[],
    { seed, rounds, from }: SeriesOptions,
  ) {
    this.rounds = Array.from({ length: rounds }, (_, at) => from + at);
    this.#artifacts = join(projectRoot, ".artifacts", bench, `${variant}-${seed}`);
    this.#command = `bun run bench ${bench} ${flags.join(" ")} --seed ${seed}`;
    mkdirSync(this.#artifacts, { recursive: true });
    console.log(`Seed ${seed}, ${variant}. Results and logs are in ${this.#artifacts}.`);
  }

  /** Saves the result. If the round broke a rule, this also prints the violations, and saves the logs and the further evidence. */
  record(
    installed: Installed,
    round: number,
    result: { readonly startedAt: number; readonly violations: readonly string[] },
    evidence?: object,
  ): void {
    const { name } = installed;
    appendFileSync(join(this.#artifacts, "rounds.jsonl"), `${JSON.stringify({ name, round, ...result })}\n`);
    if (result.violations.length === 0) return;
    for (const violation of result.violations)
      console.log(`  ✗ ${name}: ${violation.replaceAll("\n", "\n      ")}`);
    console.log(`    Repeat it with: ${this.#command} --from ${Math.max(1, round)} --rounds 1`);
    const path = join(this.#artifacts, `${name}, round ${round}`);
    writeFileSync(`${path}.log`, installed.logsSince(result.startedAt));
    if (evidence) writeFileSync(`${path}.json`, JSON.stringify(evidence, undefined, 2));
  }
}
