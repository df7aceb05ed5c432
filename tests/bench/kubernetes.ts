/**
 * Today's image on real Kubernetes, beside other programs. Each gets a cluster of its own, and new Pods for each run. They are measured
 * at the same time, so that all have the same machine. Only for new Services they take turns, which would otherwise fill two cores.
 */
import { Command, InvalidArgumentError, Option } from "commander";
import { shapes } from "../network/shapes.ts";
import type { Usage } from "./cost/usage.ts";
import { Installed, type Part, parts } from "./kubernetes/installed.ts";
import { besideOption, ownPrograms } from "./kubernetes/programs.ts";
import { median, table } from "./measure.ts";

const choices = ["rest", "creation", "others"];
const variants = ["recommended", "default"];

const { beside, only, ours, shape, runs, settle, seconds, others, services, rate } = new Command(
  "bun run bench kubernetes",
)
  .addOption(besideOption)
  .addOption(new Option("--only <tables...>", "some of the tables").choices(choices).default(choices))
  .addOption(
    new Option("--ours <names...>", "our installations")
      .choices([...variants, "no-delivery-check", "lean"])
      .default(variants),
  )
  .addOption(
    new Option("--shape <name>", "where the control plane runs")
      .choices(["flat", "one-server", "three-servers"])
      .default("flat"),
  )
  .option("--runs <count>", "of each table", count, 3)
  .option("--settle <seconds>", "after the Pods have started", count, 45)
  .option("--seconds <count>", "at rest, and of changing slices", count, 30)
  .option("--others <count>", "Services of type ClusterIP", count, 5_000)
  .option("--services <count>", "new Services", count, 200)
  .option("--rate <count>", "new Services a second", count, 4)
  .parse()
  .opts();
const own = await ownPrograms();
const all = await Promise.all(
  [...ours.map((name) => own[name]), ...beside].map((each) =>
    Installed.start(each, undefined, undefined, { shape: shapes[shape] }),
  ),
);
const onAll = (work: (each: Installed) => Promise<unknown>) => Promise.all(all.map(work));
const results = { rest: [], creation: [], others: [] };

for (let run = 0; run < runs && only.some((name) => name !== "others"); run++) {
  if (run > 0) await onAll((each) => each.deleteServices().then(() => each.replacePods()));
  await Bun.sleep(settle * 1e3);
  if (only.includes("rest")) results.rest.push(...(await measureAll(() => Bun.sleep(seconds * 1e3))));
  for (const each of only.includes("creation") ? all : [])
    results.creation.push(...(await measureCreation(each)));
}
printRuns(
  `3 nodes and 6 Services at rest, for ${seconds} s after ${settle} s`,
  ["millicores", "private MiB"],
  results.rest,
);
printRuns(
  `${services} new Services, ${rate} a second; CPU time is the sum of the processes`,
  ["CPU ms for each", "private MiB"],
  results.creation,
);

for (let run = 0; run < runs && only.includes("others"); run++) {
  if (run === 0) await onAll((each) => each.deleteServices().then(() => each.play("create", others)));
  await onAll((each) => each.replacePods());
  await Bun.sleep(settle * 1e3);
  results.others.push(...(await measureAll(() => onAll((each) => each.play("change", others, seconds)))));
}
printRuns(
  `${others} other Services with ten endpoints each; twenty of their slices change a second`,
  ["millicores", "private MiB"],
  results.others,
);
await onAll(({ cluster }) => cluster.remove());
process.exit(0);

function count(text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new InvalidArgumentError("It is a whole number, 1 or more.");
}

function sum(usages: readonly Usage[], field: keyof Usage): number {
  return usages.reduce((total, usage) => total + usage[field], 0);
}

/** Returns a function that gives the CPU time of all its processes since now, and the mean of their memory. */
function meter(installed: Installed, part: Part) {
  const before = sum(installed.usage(part), "cpuMs");
  return () => {
    const usages = installed.usage(part);
    return {
      cpuMs: sum(usages, "cpuMs") - before,
      processes: usages.length,
      memory: sum(usages, "privateMiB") / usages.length,
    };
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
  if (results.length === 0) return;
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

/** Measures the CPU and memory use per process during `work`, for each component of each installation. */
async function measureAll(work: () => Promise<unknown>) {
  const meters = parts.flatMap((part) =>
    all.map((each) => ({ name: each.name, part, read: meter(each, part) })),
  );
  const startedAt = performance.now();
  await work();
  const tookSeconds = (performance.now() - startedAt) / 1e3;
  return meters.map(({ name, part, read }) => {
    const { cpuMs, processes, memory } = read();
    return { part, name, figures: [cpuMs / processes / tookSeconds, memory] };
  });
}

async function measureCreation(each: Installed) {
  const meters = parts.map((part) => ({ part, read: meter(each, part) }));
  await each.createServices(services, rate);
  return meters.map(({ part, read }) => {
    const { cpuMs, memory } = read();
    return { part, name: each.name, figures: [cpuMs / services, memory] };
  });
}
