/** Mutation testing: `bun run mutate --help`. The mutants exist only in this process's memory. */
import { existsSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { program } from "commander";
import fc from "fast-check";
import { randomFrom } from "../simulation/random.ts";
import { wholeNumber } from "../whole_number.ts";
import { instrument, type Mutant } from "./instrument.ts";
import { MutantRunner, type Verdict } from "./runner.ts";

interface Options {
  readonly sample?: number;
  readonly seed: number;
  readonly budgetMs?: number;
  readonly tests?: readonly string[];
  readonly again?: string;
}

const root = join(import.meta.dir, "../..");
const defaultFolders = [
  "core/ipam",
  "core/l2/election",
  "core/l2/announcement",
  "core/bgp/fsm",
  "core/membership/ring",
  "core/membership/memberlist",
];
const isTestCode = /(_test|fixtures|\/testing)\.ts$|\/testing\//;

function filesBelow(folder: string, pattern: string): string[] {
  return [...new Bun.Glob(pattern).scanSync({ cwd: folder, absolute: true })].sort();
}

function changeOf({ original, replacement }: Mutant): string {
  const short = (code: string): string => code.replace(/\s+/g, " ").replace(/^(.{70}).{4,}(.{20})$/, "$1…$2");
  return `${short(original)}  →  ${short(replacement)}`;
}

function choose(mutants: readonly Mutant[], { sample, seed, again }: Options): Mutant[] {
  // Without positions, so that an earlier output still fits after an edit.
  const earlier = again && readFileSync(again, "utf8").replace(/:\d+:\d+ [a-z ]+:/g, "");
  const random = randomFrom(seed);
  return mutants
    .filter((mutant) => !again || earlier?.includes(`${relative(root, mutant.path)} ${changeOf(mutant)}\n`))
    .map((mutant) => ({ mutant, rank: random() }))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, sample)
    .map(({ mutant }) => mutant)
    .sort((a, b) => a.id - b.id);
}

/** Prints the survivors, and returns a row of the summary. */
async function mutate(path: string, options: Options): Promise<object> {
  const isFile = path.endsWith(".ts");
  const sources = isFile ? [path] : filesBelow(path, "**/*.ts").filter((file) => !isTestCode.test(file));
  const instrumented = await instrument(sources);
  const runner = new MutantRunner(instrumented);
  for (const file of options.tests ?? filesBelow(isFile ? join(path, "..") : path, "**/*_test.ts")) {
    await runner.addTestFile(resolve(file));
  }
  const chosen = choose(instrumented.mutants, options);
  const counts: Record<Verdict, number> = { killed: 0, endless: 0, survived: 0, "not covered": 0 };
  for (const mutant of chosen) {
    const verdict = runner.judge(mutant, options.budgetMs);
    counts[verdict]++;
    if (verdict === "killed" || verdict === "endless") continue;
    console.log(
      `${relative(root, mutant.path)}:${mutant.line}:${mutant.column} ${verdict}: ${changeOf(mutant)}`,
    );
  }
  const detected = counts.killed + counts.endless;
  const score = chosen.length === 0 ? "-" : `${((100 * detected) / chosen.length).toFixed(1)} %`;
  return { mutants: instrumented.mutants.length, tried: chosen.length, ...counts, score };
}

await program
  .name("bun run mutate")
  .description("Makes one small change at a time, and prints those that no test in the same folder notices.")
  .argument("[paths...]", "folders or files of core/", defaultFolders)
  .option("--sample <count>", "tries so many mutants of each path (default: all)", wholeNumber)
  .option("--seed <number>", "chooses the sample and the inputs of property tests", wholeNumber, 1)
  .option("--budget-ms <ms>", "CPU time for a mutant; leaves out the slowest tests", wholeNumber)
  .option("--tests <files...>", "runs these tests instead of the folder's")
  .option("--again <file>", "tries only the survivors in an earlier output")
  .action(async (paths: string[], options: Options) => {
    const missing = [...paths, ...(options.tests ?? []), options.again ?? root].find((at) => !existsSync(at));
    if (missing) program.error(`Cannot find "${missing}". Give paths from the repository's root.`);
    fc.configureGlobal({ seed: options.seed, endOnFailure: true });
    const summary: Record<string, object> = {};
    for (const path of paths) summary[path] = await mutate(resolve(path), options);
    console.table(summary);
  })
  .parseAsync();
