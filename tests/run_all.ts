/** `./run test`: plays the stages of a run and prints a summary. With `CI=true` a skipped test fails. */

import { rmSync } from "node:fs";
import { Command, InvalidArgumentError } from "commander";
import { compileProgram } from "#tools/image/build.ts";
import { Cluster } from "./cluster/harness/cluster.ts";
import { preparePackages } from "./packages.ts";
import { playLanes } from "./run_all/lanes.ts";
import { Progress } from "./run_all/progress.ts";
import { withSkipsAsFailures } from "./run_all/report.ts";
import { isRun, type Run } from "./run_all/runs.ts";
import { runStage, type Stage, type StageResult } from "./run_all/stage.ts";
import { type Shard, stagesOf } from "./run_all/stages.ts";
import { resultLine, stageList, summary } from "./run_all/summary.ts";
import { saveTimes } from "./run_all/times.ts";
import { temporaryDirectory } from "./support/temporary.ts";

interface Flags {
  repeat: number;
  shard?: Shard;
  rest?: boolean;
  list?: boolean;
  shuffle?: boolean;
  saveTimes?: boolean;
}

const program = new Command("./run test")
  .usage("[ci|all] [text...] [options]")
  .description(
    `(none)  lint, types, unit tests, the simulator, released facts, and the main job with real programs
ci      also every feature once with its real programs
all     for a release: every test in every combination`,
  )
  .argument(
    "[words...]",
    "Optionally the name of a run, followed by filters. Only stages whose path contains a filter are run",
  )
  .option("--repeat <count>", "Run every stage this many times", parseCount, 1)
  .option("--shard <n/total>", "Run only this share of the stages, for parallel jobs", parseShard)
  .option("--rest", "Leave out the stages of the default run")
  .option("--list", "List the stages with their usual durations, without running them")
  .option("--shuffle", "Run the tests of each stage in a random order")
  .option("--save-times", "Save the durations of this run as the usual durations")
  .action(main);
await program.parseAsync();

async function main(words: string[], flags: Flags): Promise<void> {
  const { repeat, shard, rest, list, shuffle } = flags;
  const [first = ""] = words;
  const run: Run = isRun(first) ? first : "main";
  const texts = isRun(first) ? words.slice(1) : words;
  const once = stagesOf(run, texts, shard, rest);
  if (once.length === 0) program.error(`No stage of this run has "${texts.join('" or "')}" in its path.`);
  if (list) return console.log(stageList(once));

  // Go programs such as kubectl, Helm and the API server then use more memory, and less CPU time for garbage collection.
  process.env.GOGC ??= "300";
  const startMs = performance.now();
  const missing = await Promise.try(preparePackages).catch((error) => program.error(error.message));
  const clusterLacks = once.some(({ lane }) => lane === "cluster") ? Cluster.missing() : undefined;
  const stages = Array.from({ length: repeat }, (_, round) =>
    once.map((stage) => ({
      ...stage,
      name: repeat > 1 ? `${stage.name} #${round + 1}` : stage.name,
      argv: shuffle && stage.argv[0] === "test" ? [...stage.argv, "--randomize"] : stage.argv,
    })),
  ).flat();
  const interrupted = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => interrupted.abort());
  const results: StageResult[] = [];
  const progress = new Progress(stages);
  console.log(`${progress.text(0)} The stages' output is in .artifacts/test.`);
  let compiled: Promise<string> | undefined;
  let cluster: Cluster | undefined;

  await playLanes(stages, interrupted.signal, async (stage: Stage) => {
    // If it does not start, the stage tries again and reports why.
    if (stage.lane === "cluster" && !clusterLacks) cluster ??= await Cluster.ofRun().catch(() => undefined);
    const usesProgram = /^tests\/(cluster|console|e2e|guest|integration|released)\//.test(stage.name);
    if (usesProgram) compiled ??= compile();
    const env = { MLBT_RUN: run, MLBT_PROGRAM: usesProgram ? await compiled : "", ...cluster?.variables };
    progress.start(stage, performance.now());
    const ran = await runStage(stage, env, interrupted.signal);
    const result = process.env.CI === "true" ? withSkipsAsFailures(ran) : ran;
    results.push(result);
    if (result.failures.length > 0) console.log(`\n── ${result.name} ──\n${result.output.trim()}\n`);
    progress.end(stage, performance.now());
    console.log(progress.text(performance.now()), resultLine(result));
    // An idle cluster would take CPU time from the remaining stages.
    if (stage === stages.findLast(({ lane }) => lane === "cluster") && !cluster?.isKept)
      await cluster?.remove();
  });

  if (flags.saveTimes)
    saveTimes(
      results,
      run,
      stagesOf("all").map(({ name }) => name),
    );
  const notStarted = stages.length - results.length;
  console.log(summary({ results, missing, clusterLacks, notStarted, tookMs: performance.now() - startMs }));
  process.exit(notStarted > 0 || results.some(({ failures }) => failures.length > 0) ? 1 : 0);
}

/** For tests/program.ts. */
function compile(): Promise<string> {
  const directory = temporaryDirectory("program");
  process.on("exit", () => rmSync(directory, { recursive: true, force: true }));
  return compileProgram(directory, { withSandbox: true });
}

function parseCount(text: string): number {
  if (/^[1-9]\d{0,3}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Allowed is a whole number from 1 to 9999.");
}

function parseShard(text: string): Shard {
  const [number = 0, total = 0] = /^\d+\/\d+$/.test(text) ? text.split("/").map(Number) : [];
  if (number >= 1 && number <= total) return { number, total };
  throw new InvalidArgumentError("Allowed is N/TOTAL with N from 1 to TOTAL, such as 2/4.");
}
