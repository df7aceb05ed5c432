import type { StageResult } from "./stage.ts";

export interface RunResult {
  readonly results: readonly StageResult[];
  /** A sentence for each program that is not installed. */
  readonly missing: readonly string[];
  /** The number of stages that an interruption left out. */
  readonly notStarted: number;
  readonly tookMs: number;
}

/** Limit of a failed test's message; the log has the whole output. */
const messageLinesMax = 8;
const slowestShown = 10;

export function resultLine(result: StageResult): string {
  return `${timeAndName(result)}: ${counts([result])}`;
}

/** What took long, what did not run, and what failed and why. */
export function summary({ results, missing, notStarted, tookMs }: RunResult): string {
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
    ...section("Missing programs:", missing),
    ...section("Did not run:", [
      ...skipped,
      ...(notStarted > 0 ? [`${notStarted} stages, because the run was interrupted`] : []),
    ]),
    ...section("Failed:", failed),
    "",
    `${(tookMs / 60_000).toFixed(1)} minutes`,
    counts(results),
  ].join("\n");
}

function timeAndName({ tookMs, cpuMs, name }: StageResult): string {
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(0).padStart(4)} s`;
  return `${seconds(tookMs)}, CPU ${seconds(cpuMs)}  ${name}`;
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
