import { closeSync, mkdirSync, openSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readOutput, readReport, type TestReport } from "./report.ts";

/**
 * - `cluster`: uses the run's real cluster, one file after the other.
 * - `quiet`: depends on short times, such as a failover's. One runs at a time, and gets the CPU first.
 * - `common`: runs beside anything.
 * - `background`: only computes, and gets the CPU time that the others leave.
 */
export type Lane = "cluster" | "quiet" | "common" | "background";

const niceness: Record<Lane, number> = { cluster: 0, quiet: 0, common: 5, background: 15 };

/** A linter, or one run of `bun test`. */
export interface Stage {
  readonly name: string;
  /** The arguments of `bun`. */
  readonly argv: readonly string[];
  readonly lane: Lane;
  readonly usualMs: number;
  readonly limitMs: number;
}

export interface StageResult extends TestReport {
  readonly name: string;
  readonly tookMs: number;
  /**
   * The CPU time of the stage's processes, without those of the cluster. On two cores, the sum of all stages decides how
   * long a run takes.
   */
  readonly cpuMs: number;
  readonly output: string;
  /** The file with the output. It grows while the stage runs. */
  readonly logFile: string;
}

const killAfterMs = 5000;

export async function runStage(
  stage: Stage,
  env: Readonly<Record<string, string>>,
  interrupted: AbortSignal,
  directory = ".artifacts/test",
): Promise<StageResult> {
  const fileName = join(directory, stage.name.replaceAll(/\W+/g, "_"));
  const junitFile = `${fileName}.xml`;
  const logFile = `${fileName}.log`;
  mkdirSync(directory, { recursive: true });
  rmSync(junitFile, { force: true });
  const isTest = stage.argv[0] === "test";
  const reporter = isTest ? ["--reporter=junit", `--reporter-outfile=${junitFile}`] : [];
  const command = ["nice", "-n", `${niceness[stage.lane]}`, process.execPath, ...stage.argv, ...reporter];
  const late = AbortSignal.timeout(stage.limitMs);
  const startMs = performance.now();
  const { exitCode, cpuMs } = await run(command, env, logFile, AbortSignal.any([interrupted, late]));
  const tookMs = performance.now() - startMs;

  const output = await Bun.file(logFile).text();
  const hasReport = await Bun.file(junitFile).exists();
  const report = hasReport ? await readReport(await Bun.file(junitFile).text()) : readOutput(output);
  const result = { ...report, name: stage.name, tookMs, cpuMs, output, logFile };
  if (exitCode === 0 && !isTest) return { ...result, passed: 1 };
  if (hasReport && (exitCode === 0 || report.failures.length > 0)) return result;
  const how = late.aborted
    ? `did not end within ${stage.limitMs / 1000} s`
    : interrupted.aborted
      ? "was interrupted"
      : `ended with exit code ${exitCode}`;
  const message = [how, ...troubleOf(output)].join("\n");
  return { ...result, failures: [...report.failures, { test: stage.name, message }] };
}

/** For a command that failed without a failed test: the output from its first error on, or its last lines. */
function troubleOf(output: string): string[] {
  const lines = Bun.stripANSI(output).trimEnd().split("\n");
  const first = lines.findIndex((line) => /^(\w*error|panic)\b/i.test(line));
  return lines.slice(first < 0 ? -7 : first);
}

async function run(
  command: string[],
  env: Readonly<Record<string, string>>,
  logFile: string,
  signal: AbortSignal,
): Promise<{ exitCode: number; cpuMs: number }> {
  // Tests call the program `metallb`, however this run was started.
  const { METALLB_COMMAND: _ours, ...inherited } = process.env;
  const log = openSync(logFile, "w");
  const child = Bun.spawn(command, {
    stdio: ["ignore", log, log],
    // As in the image. Short runs gain nothing from the last tier of the JIT, or from parallel marking.
    env: { BUN_JSC_useFTLJIT: "0", BUN_JSC_numberOfGCMarkers: "1", ...inherited, ...env },
    signal,
  });
  closeSync(log);
  signal.addEventListener("abort", () => setTimeout(() => child.kill("SIGKILL"), killAfterMs).unref());
  const exitCode = await child.exited;
  return { exitCode, cpuMs: Number(child.resourceUsage()?.cpuTime.total ?? 0) / 1000 };
}
