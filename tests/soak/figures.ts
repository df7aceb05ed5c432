import { median } from "../bench/measure.ts";
import { patienceMs } from "../e2e/support/probe_ledger.ts";
import { faults } from "./faults.ts";
import type { Entry, Fact, ProcessSample } from "./journal.ts";
import { probeEveryMs } from "./soak.ts";

export interface ProbeFigures {
  /** A fault's name, or {@link noFault}. */
  readonly during: string;
  times: number;
  lost: number;
  lostInARow: number;
  doubled: number;
  /** The longest time for which one address had two answers. */
  overlapMs: number;
}

export interface ProcessFigures {
  readonly name: string;
  /** MB per hour until the first events expire, and from then on; NaN with too few samples. */
  readonly earlySlope: number;
  readonly lateSlope: number;
  readonly peakMB: number;
  readonly descriptors: { readonly first: number; readonly last: number; readonly max: number };
  readonly cpuPercent: number;
  readonly restarts: number;
}

export const noFault = "no fault";
/** Processes that no fault restarts. */
export const lastingProcesses: readonly string[] = ["controller", "speaker node1"];
/** Slopes leave out the time in which the runtime compiles and sizes its heap. */
export const warmUpMinutes = 10;
/** Events live for an hour; a few minutes later their number is steady. */
export const steadyMinutes = 65;
/** A takeover or handover should need less than a second. Handovers also happen between faults, when flap damping ends. */
const moveMaxMs = 2_000;
/** A probe sent just before a fault can still be on its way. */
const inFlightMs = 100;

export function entriesOf<T extends Entry["type"]>(
  entries: readonly Entry[],
  type: T,
): Extract<Entry, { type: T }>[] {
  return entries.filter((entry): entry is Extract<Entry, { type: T }> => entry.type === type);
}

export function minuteOf(entries: readonly Entry[], atMs: number): number {
  return (atMs - (entries[0]?.atMs ?? 0)) / 60_000;
}

/** Lost probes and double answers, by the fault during which the probe was sent. */
export function probeFigures(entries: readonly Entry[]): ProbeFigures[] {
  const ends = entriesOf(entries, "recovered");
  const played = entriesOf(entries, "fault").map(({ name, atMs }, index) => ({
    name,
    fromMs: atMs - inFlightMs,
    toMs: ends[index]?.atMs ?? Number.POSITIVE_INFINITY,
  }));
  const rows = new Map<string, ProbeFigures>();
  const row = (during: string): ProbeFigures => {
    const found = rows.get(during) ?? { during, times: 0, lost: 0, lostInARow: 0, doubled: 0, overlapMs: 0 };
    rows.set(during, found);
    return found;
  };
  const rowAt = (sentMs: number): ProbeFigures =>
    row(played.find(({ fromMs, toMs }) => fromMs <= sentMs && sentMs <= toMs)?.name ?? noFault);
  row(noFault);
  for (const { name } of played) row(name).times++;
  for (const { atMs, sinceMs } of doubleAnswers(entries)) {
    const found = rowAt(atMs);
    found.doubled++;
    found.overlapMs = Math.max(found.overlapMs, atMs - sinceMs + probeEveryMs);
  }
  for (const { lost } of entriesOf(entries, "probes")) {
    for (const { atMs, inARow } of lost) {
      const found = rowAt(atMs);
      found.lost++;
      found.lostInARow = Math.max(found.lostInARow, inARow);
    }
  }
  return [...rows.values()];
}

/** Sums by fault. */
export function clientFigures(entries: readonly Entry[]): Omit<Extract<Fact, { type: "clients" }>, "type">[] {
  return Array.from(
    Map.groupBy(entriesOf(entries, "clients"), ({ during }) => during),
    ([during, all]) => {
      const sum = (name: "connections" | "cut" | "requests" | "failed"): number =>
        all.reduce((total, each) => total + each[name], 0);
      return {
        during,
        connections: sum("connections"),
        cut: sum("cut"),
        requests: sum("requests"),
        failed: sum("failed"),
      };
    },
  );
}

/** Each with the time since when its address has been answered twice. */
function* doubleAnswers(entries: readonly Entry[]): Generator<{ atMs: number; sinceMs: number }> {
  const latest = new Map<string, { atMs: number; sinceMs: number }>();
  for (const { address, atMs } of entriesOf(entries, "probes").flatMap(({ doubled }) => doubled)) {
    const before = latest.get(address);
    const answer = { atMs, sinceMs: before && atMs - before.atMs <= patienceMs ? before.sinceMs : atMs };
    latest.set(address, answer);
    yield answer;
  }
}

type TimedSample = ProcessSample & { readonly minute: number };

export function samplesOf(
  entries: readonly Entry[],
  name: string,
  fromMinute = 0,
  toMinute = Number.POSITIVE_INFINITY,
): TimedSample[] {
  return entriesOf(entries, "sample")
    .flatMap(({ atMs, processes }) =>
      processes.map((sample) => ({ ...sample, minute: minuteOf(entries, atMs) })),
    )
    .filter((sample) => sample.name === name && fromMinute <= sample.minute && sample.minute < toMinute);
}

export function processFigures(entries: readonly Entry[], name: string): ProcessFigures | undefined {
  const samples = samplesOf(entries, name);
  const [first, last] = [samples[0], samples.at(-1)];
  if (!first || !last) return undefined;
  return {
    name,
    earlySlope: slopePerHour(samplesOf(entries, name, warmUpMinutes, steadyMinutes)),
    lateSlope: slopePerHour(samplesOf(entries, name, steadyMinutes)),
    peakMB: Math.max(...samples.map(({ rssMB }) => rssMB)),
    descriptors: {
      first: first.descriptors,
      last: last.descriptors,
      max: Math.max(...samples.map(({ descriptors }) => descriptors)),
    },
    cpuPercent: (100 * (last.cpuMs - first.cpuMs)) / ((last.minute - first.minute) * 60_000),
    restarts: new Set(samples.map(({ pid }) => pid)).size - 1,
  };
}

/** Theil-Sen: the median slope of all pairs, which a garbage collection at either end does not tilt. */
function slopePerHour(samples: readonly TimedSample[]): number {
  return median(
    samples.flatMap((a, index) =>
      samples.slice(index + 1).map((b) => (60 * (b.rssMB - a.rssMB)) / (b.minute - a.minute)),
    ),
  );
}

/** What must not happen in any run. */
export function findings(entries: readonly Entry[]): string[] {
  const found: string[] = [];
  const at = (atMs: number): string => `minute ${minuteOf(entries, atMs).toFixed(1)}`;
  if (entriesOf(entries, "probes").length === 0) found.push("no probe was answered");
  for (const { during, lost, lostInARow, overlapMs } of probeFigures(entries)) {
    const mayLose = faults.some(({ name, losesProbes }) => name === during && losesProbes);
    if (lost > 0 && !mayLose) found.push(`${during}: ${lost} probes lost`);
    if (lostInARow * probeEveryMs > moveMaxMs) found.push(`${during}: ${lostInARow} probes lost in a row`);
    if (overlapMs > moveMaxMs) found.push(`${during}: two nodes answered for ${overlapMs} ms`);
  }
  for (const { during, cut, failed } of clientFigures(entries))
    if (cut + failed > 0 && faults.some(({ name, sparesClients }) => name === during && sparesClients))
      found.push(`${during}: ${cut} connections cut, ${failed} requests failed`);
  for (const name of lastingProcesses)
    if (processFigures(entries, name)?.restarts) found.push(`${name} restarted`);
  for (const { atMs, silent } of entriesOf(entries, "services"))
    if (silent.length > 0) found.push(`${at(atMs)}: never answered: ${silent.join(", ")}`);
  for (const { atMs, step, message } of entriesOf(entries, "error"))
    found.push(`${at(atMs)}: ${step}: ${message}`);
  return found;
}
