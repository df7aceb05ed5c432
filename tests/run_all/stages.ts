import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isInRun, limitFactors, type Run } from "./runs.ts";
import type { Lane, Stage } from "./stage.ts";
import { usualMsOf } from "./times.ts";

export interface Shard {
  /** From 1. */
  readonly number: number;
  readonly total: number;
}

const root = join(import.meta.dir, "../..");

/** Far more than any stage of CI needs, also on a busy machine. */
const limitsMs: Record<Lane, number> = {
  cluster: 60 * 60_000,
  quiet: 10 * 60_000,
  common: 10 * 60_000,
  background: 60 * 60_000,
};

/** In this order the cluster needs the fewest installations. Its other files follow, and install the product themselves. */
const firstFiles = [
  // The nodes must pull the release, so they must not have its layers from another test.
  "release",
  ...["first_address", "traffic", "delivery", "defaults", "api_address", "tasks"],
  ...["address_tasks", "bgp_tasks", "leaving", "incidents"],
  // With the recommended profile.
  ...["counters", "terminal", "egress", "return_path", "network_tasks", "all_nodes", "service_spec"],
  ...["chaos", "rollout", "controllers", "reboots", "faults"],
].map((name) => `tests/cluster/${name}_test.ts`);

export function testFiles(): string[] {
  const folders = readdirSync(root, { withFileTypes: true }).filter(
    (entry) => entry.isDirectory() && !/^(\.|node_modules$|dist$)/.test(entry.name),
  );
  const files = folders
    .flatMap(({ name }) => [...new Bun.Glob(`${name}/**/*_test.{ts,tsx}`).scanSync(root)])
    .filter((file) => !file.startsWith("tests/bench/"));
  return [...new Set([...firstFiles, ...files.sort()])];
}

/** A file names its lane in a line of its own: `// @lane quiet: it measures a failover`. */
export function laneOf(source: string): Lane {
  const [, lane = "common"] = /^\/\/ @lane (\w*)/m.exec(source) ?? [];
  if (lane in limitsMs) return lane as Lane;
  throw new Error(`"@lane ${lane}" names no lane; allowed are ${Object.keys(limitsMs).join(", ")}`);
}

/**
 * Lint, types, the unit tests of each room, and each file of `tests`. Texts choose among all files.
 */
export function stagesOf(run: Run, texts: readonly string[] = [], shard?: Shard, skipsMain = false): Stage[] {
  const isWanted = (name: string): boolean => texts.length === 0 || texts.some((text) => name.includes(text));
  const scope = texts.length > 0 ? "all" : run;
  const files = testFiles().filter(
    (file) => isWanted(file) && isInRun(file, scope) && !(skipsMain && isInRun(file, "main")),
  );
  const groups = Map.groupBy(files, (file) =>
    file.startsWith("tests/") ? file : `${file.split("/")[0]} (unit tests)`,
  );
  const stages = [
    ...[check("format and lint", "biome", "check", "."), check("types", "tsc")].filter(
      ({ name }) => isWanted(name) && !skipsMain,
    ),
    ...[...groups].map(([name, paths]) => tests(name, paths)),
  ].map((stage) => ({
    ...stage,
    limitMs: stage.limitMs * limitFactors[run],
    usualMs: usualMsOf(stage.name, run),
  }));
  // Sorted by lane, every shard gets its share of the long stages.
  return shard === undefined
    ? stages
    : stages
        .toSorted((a, b) => a.lane.localeCompare(b.lane))
        .filter((_, at) => at % shard.total === shard.number - 1);
}

function check(name: string, ...argv: string[]): Omit<Stage, "usualMs"> {
  return { name, argv: ["x", ...argv], lane: "common", limitMs: limitsMs.common };
}

function tests(name: string, paths: readonly string[]): Omit<Stage, "usualMs"> {
  const lane = paths[0] === name ? laneOf(readFileSync(join(root, name), "utf8")) : "common";
  const argv = ["test", "--timeout", "180000", ...paths.map((path) => `./${path}`)];
  return { name, argv, lane, limitMs: limitsMs[lane] };
}
