/** `bun run sim`: the whole system on virtual time. See README.md. */

import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { installLoader } from "./system/os/loader.ts";
import type { Failure } from "./system/os/scheduler.ts";
import { plantedFaults, plantedMixUps } from "./system/planted.ts";
import type { Scenario, Size } from "./system/scenario.ts";
import { formatScenario, readScenario } from "./system/scenario_file.ts";
import { shrink } from "./system/shrink.ts";
import { workEdits } from "./system/work.ts";

interface Options extends Size {
  seed: number;
  seeds: number;
  replay?: string[];
  plant?: string;
  previews?: true;
  flows?: true;
  history?: true;
  trace?: true;
  work?: true;
  keepGoing?: true;
  shrink: boolean;
}

const options = new Command("bun run sim")
  .description("Plays seeded faults against the real controller and speakers, and checks the invariants.")
  .option("--seed <number>", "the first seed", wholeNumber(0, 2 ** 31), 1)
  .option("--seeds <count>", "how many seeds to play", wholeNumber(1, 1_000_000), 1)
  .option("--nodes <count>", "nodes of the cluster (default: 3 to 8, by the seed)", wholeNumber(3, 200))
  .option("--episodes <count>", "rounds of faults, recovery and rest in each run", wholeNumber(1, 10_000), 1)
  .addOption(
    new Option("--replay <files...>", "play saved scenarios").conflicts([
      "seed",
      "seeds",
      "nodes",
      "episodes",
    ]),
  )
  .addOption(
    new Option("--plant <fault>", "put a mistake into the product").choices(
      Object.keys({ ...plantedFaults, ...plantedMixUps }),
    ),
  )
  .option("--flows", "let every node serve, and check that no flow is cut")
  .option("--previews", "add single changes, and compare previews and findings with what happens")
  .option("--history", "restart the controllers, set their clocks, and compare the history with what happens")
  .option("--trace", "print actions, logs and writes")
  .option("--work", "with --trace: also wake-ups, decisions, requests and runs of nft")
  .option("--keep-going", "do not stop at the first failure")
  .option("--no-shrink", "do not shrink a failure")
  .parse()
  .opts<Options>();

const planted = plantedFaults[options.plant ?? ""];
const edit = planted ?? plantedMixUps[options.plant ?? ""];
installLoader([...[edit, planted?.unguarded].filter(Boolean), ...(options.work ? workEdits : [])]);
const { currentProcess } = await import("./system/os/process.ts");
if (options.work)
  globalThis.traceWork = (what) => currentProcess().scheduler.trace(currentProcess().name, `work ${what}`);
const { play } = await import("./system/play.ts");
const { scenarioOf, flowScenarioOf, historyScenarioOf, previewScenarioOf } = await import(
  "./system/scenario.ts"
);
const { replaceGlobals } = await import("./system/os/globals.ts");
replaceGlobals();

const total = { runs: 0, failures: 0, steps: 0, virtualMs: 0 };
for (const [name, scenario] of scenarios()) {
  const { failure, steps, virtualMs } = await play(scenario, options.trace && console.log);
  total.runs++;
  total.steps += steps;
  total.virtualMs += virtualMs;
  if (!failure) continue;
  total.failures++;
  console.log(`${name} ${describe(failure)}`);
  if (!options.replay) console.log(`To repeat it: ${commandFor(scenario.seed)}`);
  if (options.shrink && !options.trace) await shrinkAndSave(scenario, failure);
  if (!options.keepGoing) break;
}
const { user, system } = process.cpuUsage();
console.log(
  `${total.runs} played, ${total.failures} failed: ${total.steps} steps, ${(total.virtualMs / 60_000).toFixed(1)} virtual minutes`,
);
console.error(`${((user + system) / 1e6).toFixed(1)} s of CPU`);
process.exitCode = total.failures > 0 ? 1 : 0;

function* scenarios(): Generator<[name: string, Scenario]> {
  const { replay, seed: first, seeds } = options;
  if (replay) for (const file of replay) yield [file, readScenario(file)];
  else for (let seed = first; seed < first + seeds; seed++) yield [`seed ${seed}`, drawnScenario(seed)];
}

function drawnScenario(seed: number): Scenario {
  if (options.history) return historyScenarioOf(seed, options);
  if (options.previews || planted?.isPreviewed) return previewScenarioOf(seed, options);
  return (options.flows || planted?.hasFlows ? flowScenarioOf : scenarioOf)(seed, options);
}

function commandFor(seed: number): string {
  const { nodes, episodes, plant, flows, history, previews } = options;
  const flags = [
    nodes && `--nodes ${nodes}`,
    episodes !== 1 && `--episodes ${episodes}`,
    plant && `--plant ${plant}`,
    flows && "--flows",
    history && "--history",
    previews && "--previews",
  ];
  return [`bun run sim --seed ${seed}`, ...flags.filter(Boolean)].join(" ");
}

async function shrinkAndSave(scenario: Scenario, failure: Failure): Promise<void> {
  let last = failure;
  const smallest = await shrink(scenario, async (candidate) => {
    const { failure: found } = await play(candidate);
    if (found?.invariant === failure.invariant) last = found;
    return last === found;
  });
  const file = join(tmpdir(), `metallb-sim-${scenario.seed}.yaml`);
  writeFileSync(file, formatScenario(smallest));
  console.log(`Shrunk, it ${describe(last)}\n${formatScenario(smallest)}`);
  console.log(`To watch it: bun run sim --trace${edit ? ` --plant ${options.plant}` : ""} --replay ${file}`);
}

function describe({ invariant, step, atMs, message }: Failure): string {
  return `breaks ${invariant} at step ${step}, ${(atMs / 1_000).toFixed(3)} s: ${message}`;
}

function wholeNumber(least: number, most: number): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
    throw new InvalidArgumentError(`Allowed are whole numbers from ${least} to ${most}.`);
  };
}
