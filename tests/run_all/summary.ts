import { durationMs } from "./lanes.ts";
import type { Stage, StageResult } from "./stage.ts";
import { isMeasured } from "./times.ts";

export interface RunResult {
  readonly results: readonly StageResult[];
  /** A sentence for each program that is not installed. */
  readonly missing: readonly string[];
  /** What real Kubernetes lacks, if the run has stages for it. */
  readonly clusterLacks?: string;
  /** The number of stages that an interruption left out. */
  readonly notStarted: number;
  readonly tookMs: number;
}

/** Limit of a failed test's message; the log has the whole output. */
const messageLinesMax = 8;
const slowestShown = 10;

export function stageList(stages: readonly Stage[]): string {
  return [
    ...stages.map(
      ({ name, lane, usualMs }) =>
        `${lane.padEnd(10)} ${isMeasured(name) ? seconds(usualMs) : "   ? s"}  ${name}`,
    ),
    `${stages.length} stages, usually ${Math.ceil(durationMs(stages) / 60_000)} min on two cores`,
  ].join("\n");
}

export function resultLine(result: StageResult): string {
  return `${timeAndName(result)}: ${counts([result])}`;
}

/** What took long, what did not run, and what failed and why. */
export function summary({ results, missing, clusterLacks, notStarted, tookMs }: RunResult): string {
  const slowest = results.toSorted((a, b) => b.tookMs - a.tookMs).slice(0, slowestShown);
  const skipped = results.flatMap(({ name, skippedNames }) => skippedNames.map((test) => `${name}: ${test}`));
  const failed = results.flatMap(({ name, logFile, failures }) =>
    failures.length === 0
      ? []
      : [
          `${name} (output: ${logFile})`,
          ...failures.flatMap(({ test, message }) => [`  ${test}`, ...indented(message)]),
        ],
  );
  return [
    ...section("Slowest stages:", results.length > 1 ? slowest.map(timeAndName) : []),
    ...section("Did not run:", [
      ...skipped,
      ...(notStarted > 0 ? [`${notStarted} stages, because the run was interrupted`] : []),
    ]),
    ...section("Failed:", failed),
    ...section("Missing programs:", missing),
    "",
    ...(clusterLacks
      ? [
          `No test ran on the real Kubernetes cluster: it needs ${clusterLacks}. "Missing programs" says how to get it.`,
        ]
      : []),
    `${(tookMs / 60_000).toFixed(1)} minutes`,
    counts(results),
  ].join("\n");
}

function timeAndName({ tookMs, cpuMs, name }: StageResult): string {
  return `${seconds(tookMs)}, CPU ${seconds(cpuMs)}  ${name}`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(0).padStart(4)} s`;
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length > 0 ? ["", title, ...lines.map((line) => `  ${line}`)] : [];
}

function indented(message: string): string[] {
  const lines = message.split("\n").filter((line) => line.trim() !== "");
  const more = lines.length > messageLinesMax ? ["…"] : [];
  return [...lines.slice(0, messageLinesMax), ...more].map((line) => `    ${line}`);
}

function counts(results: readonly StageResult[]): string {
  const sum = (count: (result: StageResult) => number): number =>
    results.reduce((total, result) => total + count(result), 0);
  const failed = sum(({ failures }) => failures.length);
  return `${sum(({ passed }) => passed)} passed, ${failed} failed, ${sum(({ skipped }) => skipped)} skipped`;
}
