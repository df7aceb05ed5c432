/** Long fuzzing with line coverage: `bun run fuzz --help`. CI runs the same tests with seed 1 and scale 1. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { program } from "commander";
import { wholeNumber } from "../whole_number.ts";
import { printCoverage } from "./coverage.ts";

interface Options {
  readonly seed?: number;
  readonly scale: number;
  readonly missed?: boolean;
}

function run(pattern: string, { seed = 1 + (Date.now() % 1e6), scale, missed = false }: Options): void {
  const directory = mkdtempSync(join(tmpdir(), "metallb-fuzz-"));
  const report = join(directory, "lcov.info");
  // Only generated inputs count for the coverage.
  const tests = [
    "./tests/fuzz",
    "--path-ignore-patterns=**/findings_test.ts",
    `--test-name-pattern=${pattern}`,
  ];
  const coverage = ["--coverage", "--coverage-reporter=lcov", `--coverage-dir=${directory}`];
  console.log(`Seed ${seed}, scale ${scale}`);
  try {
    const { success } = Bun.spawnSync([process.execPath, "test", "--only-failures", ...coverage, ...tests], {
      cwd: join(import.meta.dir, "../.."),
      env: { ...process.env, MLBT_FUZZ_SEED: String(seed), MLBT_FUZZ_SCALE: String(scale) },
      stdio: ["ignore", "inherit", "inherit"],
    });
    if (existsSync(report)) printCoverage(readFileSync(report, "utf8"), missed);
    process.exitCode = success ? 0 : 1;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

program
  .name("bun run fuzz")
  .description("Feeds generated, nearly valid input to each decoder, and prints findings and coverage.")
  .argument("[pattern]", "only the targets whose name matches, such as BGP", ".")
  .option("--seed <number>", "repeats an earlier run (default: a new seed)", wholeNumber)
  .option("--scale <factor>", "so many times the inputs of CI", wholeNumber, 20)
  .option("--missed", "lists the lines that no input reached")
  .action(run)
  .parse();
