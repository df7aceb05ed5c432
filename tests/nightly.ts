/**
 * `./run nightly PART`: the tests that draw new seeds. The other tests use fixed seeds, so that a change is never rejected for a
 * bug that it did not cause. Those seeds stop finding bugs, so the nightly workflow runs each of these parts.
 */
import { randomInt } from "node:crypto";
import { join } from "node:path";
import { Argument, Command, Option } from "commander";
import { shapes } from "./network/shapes.ts";
import { preparePackages } from "./packages.ts";
import { wholeNumber } from "./whole_number.ts";

/** Each part takes at most about an hour on two cores. */
const parts: Record<string, (seed: number) => string[]> = {
  simulator: (seed) => [
    `bun run sim --seed ${seed} --seeds 500`,
    `bun run sim --seed ${seed} --seeds 50 --flows`,
    `bun run sim --seed ${seed} --seeds 50 --previews`,
    `bun run lasting --load --seed ${seed} --seeds 5`,
  ],
  fuzzers: (seed) => [
    `bun run fuzz --seed ${seed}`,
    `bun tests/property/objects/main.ts --seed ${seed} --runs 100 --shrink`,
  ],
  properties: (seed) => [
    `env MLBT_SEED=${seed} bun run check`,
    `env MLBT_SEED=${seed} MLBT_MODEL_STEPS=1000000 bun test --timeout 600000 ./tests/property ./tests/fuzz`,
  ],
  "chaos-recommended": chaos("recommended"),
  "chaos-default": chaos("default"),
  "chaos-bfd": chaos("bfd"),
  "chaos-ipv6": chaos("ipv6"),
  lasting,
  ...Object.fromEntries(Object.keys(shapes).map((shape) => [`compare-${shape}`, compare(shape)])),
  soak: () => ["./run soak --minutes 45 --out .artifacts/soak"],
};

function chaos(setup: string): (seed: number) => string[] {
  return (seed) => [`bun run bench chaos --setup ${setup} --seed ${seed} --rounds 40`];
}

/** The parts of all shapes together play 1,000 pairs with each of the two settings. */
function compare(shape: string): (seed: number) => string[] {
  const count = Math.ceil(1_000 / Object.keys(shapes).length);
  return (seed) =>
    ["recommended", "default"].map(
      (settings) => `bun run lasting --compare ${settings} --shape ${shape} --seed ${seed} --seeds ${count}`,
    );
}

function lasting(seed: number): string[] {
  const names = Object.keys(shapes);
  const series = `bun run bench lasting --shape ${names[seed % names.length]} --seed ${seed}`;
  return [`${series} --rounds 15`, `${series} --rounds 5 --load`];
}

const command = new Command("./run nightly")
  .description("Runs a long test with a new seed. It exits with 1 if the test finds something.")
  .addArgument(new Argument("<part>").choices(Object.keys(parts)))
  .addOption(
    new Option("--seed <number>", "repeats an earlier run")
      .argParser(wholeNumber)
      .default(randomInt(1, 1e9), "a new seed"),
  )
  .parse();

const [part] = command.args;
const missing = preparePackages();
// A benchmark skips what it cannot run, and a night without tests must not look like a good one.
if (missing.length > 0) command.error(`The nightly tests need:\n${missing.join("\n")}`);

const failed = parts[part](command.opts().seed).filter((line) => {
  console.log(`\n$ ${line}`);
  const argv = line.split(" ").map((word) => (word === "bun" ? process.execPath : word));
  return !Bun.spawnSync(argv, {
    cwd: join(import.meta.dir, ".."),
    env: process.env,
    stdio: ["ignore", "inherit", "inherit"],
  }).success;
});
for (const line of failed)
  console.log(`\nThis command failed. Run it again to repeat the failure:\n  ${line}`);
process.exit(failed.length > 0 ? 1 : 0);
