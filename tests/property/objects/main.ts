/**
 * Plays random objects against the real programs. It is a command because the simulator replaces the timers and sockets of its
 * whole process.
 *
 * ```sh
 * bun tests/property/objects/main.ts --seed 7 --runs 100 --shrink   # saves the steps of a failure
 * bun tests/property/objects/main.ts --replay FILE --trace
 * ```
 */
import { readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import fc from "fast-check";
import { installLoader } from "../../simulation/system/os/loader.ts";

const options = new Command("bun tests/property/objects/main.ts")
  .option("--seed <number>", "the seed", Number, 1)
  .option("--runs <count>", "how many clusters to start", Number, 10)
  .option("--shrink", "search for the fewest steps that fail")
  .option("--replay <files...>", "play saved steps")
  .option("--trace", "print steps, logs and writes")
  .parse()
  .opts();

// The sandbox's API server refuses legacy forms of addresses. The real one has the last word on what the generators may write.
installLoader([
  {
    file: "sandbox/api_server/operations/validate.ts",
    find: /if \(errors\.length === 0\)(.*if \(errors\.length > 0\))/s,
    replace: "$1 if (errors.length < 0)",
  },
]);
await import("../../simulation/system/os/process.ts");
const { play } = await import("./play.ts");
const { steps } = await import("./steps.ts");
const { replaceGlobals } = await import("../../simulation/system/os/globals.ts");
replaceGlobals();

let stepCount = 0;

async function check(played): Promise<void> {
  stepCount += played.length;
  const failure = await play(played, options.trace && console.log);
  if (failure)
    throw new Error(`breaks ${failure.invariant} at ${failure.atMs / 1_000} s: ${failure.message}`);
}

function fail(what: string, { message }: Error): void {
  console.log(`${what} ${message}`);
  process.exitCode = 1;
}

if (options.replay) {
  for (const file of options.replay)
    await check(JSON.parse(readFileSync(file, "utf8"))).catch((error) => fail(file, error));
} else {
  const { seed, runs: numRuns, shrink } = options;
  const result = await fc.check(fc.asyncProperty(steps, check), {
    seed,
    numRuns,
    unbiased: true,
    endOnFailure: !shrink,
  });
  if (result.failed) {
    const file = join(tmpdir(), `metallb-objects-${seed}.json`);
    writeFileSync(file, JSON.stringify(result.counterexample[0], undefined, 2));
    fail(`Seed ${seed}, saved as ${file},`, result.errorInstance);
  }
}
console.log(`${stepCount} steps played`);
