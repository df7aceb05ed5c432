/**
 * Today's image with its defaults on real Kubernetes, beside other programs. Each gets a cluster of its own. They rest at the
 * same time; then they take turns to get many Services.
 *
 *   --beside X.yaml   another program's manifest; X.tar beside it has its images. May be repeated
 *   --only PART       rest or creation
 *   --runs N          clusters of each program, at rest and for new Services (3)
 *   --settle N        seconds before the time at rest (1,800)
 *   --seconds N       at rest (120)
 *   --services N      (500)
 *   --rate N          new Services a second (4)
 */
import { parseArgs } from "node:util";
import type { Usage } from "./cost/usage.ts";
import { Installed, type Part, parts } from "./kubernetes/installed.ts";
import { otherProgram, ownPrograms, type Program } from "./kubernetes/programs.ts";
import { median, table } from "./measure.ts";

const text = (value: string) => ({ type: "string", default: value }) as const;
const { values } = parseArgs({
  options: {
    beside: { type: "string", multiple: true, default: [] },
    only: { type: "string" },
    runs: text("3"),
    settle: text("1800"),
    seconds: text("120"),
    services: text("500"),
    rate: text("4"),
  },
});
const partNames = ["rest", "creation"];
if (values.only !== undefined && !partNames.includes(values.only))
  throw new Error(`--only takes one of ${partNames.join(", ")}, not "${values.only}"`);

const runs = count("runs");
const rate = count("rate");
const settle = count("settle");
const seconds = count("seconds");
const services = count("services");
const others = values.beside.map(otherProgram);
const programs = [(await ownPrograms()).default, ...others];
if (isWanted("rest") && seconds > 0) await measureRest(programs);
if (isWanted("creation") && services > 0) await measureCreation(programs);
process.exit(0);

function isWanted(part: string): boolean {
  return part === (values.only ?? part);
}

function count(option: Exclude<keyof typeof values, "beside" | "only">): number {
  if (/^\d+$/.test(values[option])) return Number(values[option]);
  throw new Error(`--${option} takes a whole number, not "${values[option]}"`);
}

function sum(usages: readonly Usage[], field: keyof Usage): number {
  return usages.reduce((total, usage) => total + usage[field], 0);
}

/** Returns a function that gives the CPU time of all its processes since now, and the mean of their memory. */
function meter(installed: Installed, part: Part) {
  const before = sum(installed.usage(part), "cpuMs");
  return () => {
    const usages = installed.usage(part);
    const memory = (["privateMiB", "residentMiB"] as const).map(
      (field) => sum(usages, field) / usages.length,
    );
    return { cpuMs: sum(usages, "cpuMs") - before, processes: usages.length, memory };
  };
}

/** `median (least to most)` */
function spread(values: readonly number[]): string {
  const [middle, least, most] = [median(values), Math.min(...values), Math.max(...values)].map((value) =>
    value.toFixed(value < 100 ? 1 : 0),
  );
  return `${middle} (${least} to ${most})`;
}

/** One row for each part and program, with the spread of each column over the runs. */
function printRuns(
  title: string,
  headings: string[],
  results: { part: Part; name: string; figures: number[] }[],
): void {
  const rows = Map.groupBy(
    results.toSorted((a, b) => a.part.localeCompare(b.part)),
    ({ part, name }) => `${part}, ${name}`,
  );
  table(
    `${title}; median (least to most) of ${runs} runs`,
    ["", ...headings],
    Array.from(rows, ([name, all]) => [
      name,
      ...headings.map((_, at) => spread(all.map(({ figures }) => figures[at]))),
    ]),
  );
}

/** All runs are at the same time, so each has the same machine. */
async function measureRest(programs: readonly Program[]): Promise<void> {
  const all: Installed[] = [];
  for (let run = 0; run < runs; run++)
    all.push(...(await Promise.all(programs.map((each) => Installed.start(each)))));
  const endScrapes = await Promise.all(all.map((each) => each.scrape()));
  await Bun.sleep(settle * 1e3);
  const meters = parts.flatMap((part) =>
    all.map((each) => ({ name: each.name, part, read: meter(each, part) })),
  );
  await Bun.sleep(seconds * 1e3);
  printRuns(
    `3 nodes and 5 Services at rest, for ${seconds} s after ${settle} s`,
    ["millicores", "private MiB", "RSS MiB"],
    meters.map(({ name, part, read }) => {
      const { cpuMs, processes, memory } = read();
      return { part, name, figures: [cpuMs / processes / seconds, ...memory] };
    }),
  );
  for (const end of endScrapes) await end();
  for (const { cluster } of all) await cluster.remove();
}

async function measureCreation(programs: readonly Program[]): Promise<void> {
  const results = [];
  for (const program of Array.from({ length: runs }, () => programs).flat()) {
    const each = await Installed.start(program);
    const meters = parts.map((part) => ({ part, read: meter(each, part) }));
    const startedAt = performance.now();
    await each.createServices(services, rate);
    const tookSeconds = (performance.now() - startedAt) / 1e3;
    for (const { part, read } of meters) {
      const { cpuMs, memory } = read();
      results.push({ part, name: each.name, figures: [cpuMs / services, ...memory, tookSeconds] });
    }
    await each.cluster.remove();
  }
  printRuns(
    `${services.toLocaleString("en")} new Services, ${rate} a second; the speakers' CPU time is their sum`,
    ["CPU ms for each", "private MiB", "RSS MiB", "all announced, s"],
    results,
  );
}
