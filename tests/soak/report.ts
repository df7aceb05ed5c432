import { median, table } from "../bench/measure.ts";
import {
  clientFigures,
  entriesOf,
  findings,
  lastingProcesses,
  minuteOf,
  probeFigures,
  processFigures,
  samplesOf,
  steadyMinutes,
  warmUpMinutes,
} from "./figures.ts";
import type { Entry } from "./journal.ts";
import { probeEveryMs } from "./soak.ts";

const periodsMax = 12;

/** Prints the figures of a run. Returns whether it had no findings. */
export function printReport(entries: readonly Entry[]): boolean {
  const minutes = minuteOf(entries, entries.at(-1)?.atMs ?? 0);
  const services = entriesOf(entries, "services").reduce((sum, { count }) => sum + count, 0);
  const probes = entriesOf(entries, "probes").reduce((sum, { sent }) => sum + sent, 0);
  const load = median(entriesOf(entries, "sample").map((sample) => sample.load));
  console.log(
    `${minutes.toFixed(0)} minutes, ${services} Services created and deleted, ${probes} probes, median load ${load}`,
  );
  table(
    `ARP probes, one for each address every ${probeEveryMs} ms`,
    ["during", "times", "lost", "longest gap ms", "answered twice", "longest overlap ms"],
    probeFigures(entries).map((row) => [
      row.during,
      row.times,
      row.lost,
      row.lostInARow * probeEveryMs,
      row.doubled,
      row.overlapMs,
    ]),
  );
  table(
    "Open connections, and requests on new ones. A fault may hit the node of their one Pod",
    ["during", "connections", "cut", "requests", "failed"],
    clientFigures(entries).map((row) => [row.during, row.connections, row.cut, row.requests, row.failed]),
  );
  printPeriods(entries, minutes);
  printProcesses(entries);
  const found = findings(entries);
  console.log(found.length === 0 ? "\nNo findings." : `\nFindings:\n  ${found.join("\n  ")}`);
  return found.length === 0;
}

function printPeriods(entries: readonly Entry[], minutes: number): void {
  const length = Math.max(1, Math.round(minutes / periodsMax));
  const periods = Map.groupBy(
    entriesOf(entries, "sample"),
    ({ atMs }) => Math.floor(minuteOf(entries, atMs) / length) * length,
  );
  table(
    "Medians over time",
    ["from minute", "events stored", ...lastingProcesses.map((name) => `${name} RSS MB`)],
    [...periods].map(([from, samples]) => [
      from,
      median(samples.map(({ events }) => events)),
      ...lastingProcesses.map((name) =>
        median(samplesOf(entries, name, from, from + length).map(({ rssMB }) => rssMB)),
      ),
    ]),
  );
}

function printProcesses(entries: readonly Entry[]): void {
  table(
    "Processes that ran all the time (events expire from minute 60 on)",
    [
      "",
      `MB/h, minutes ${warmUpMinutes}-${steadyMinutes}`,
      "MB/h later",
      "peak MB",
      "descriptors first",
      "last",
      "max",
      "CPU %",
    ],
    lastingProcesses
      .flatMap((name) => processFigures(entries, name) ?? [])
      .map(({ name, earlySlope, lateSlope, peakMB, descriptors: { first, last, max }, cpuPercent }) => [
        name,
        earlySlope,
        lateSlope,
        peakMB,
        first,
        last,
        max,
        cpuPercent,
      ]),
  );
}
