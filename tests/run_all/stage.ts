import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readReport, type TestReport } from "./report.ts";

/** A linter, or one run of `bun test`. */
export interface Stage {
  readonly name: string;
  readonly argv: readonly string[];
  readonly limitMs: number;
  /** It measures no times on a network, so it can run in parallel with others. */
  readonly runsBeside?: boolean;
  /** It only computes, and gets the CPU time that the others leave while they wait. */
  readonly isBackground?: boolean;
}

export interface StageResult extends TestReport {
  readonly name: string;
  readonly tookMs: number;
  readonly output: string;
  /** The file with the output. */
  readonly logFile: string;
}

const directory = ".artifacts/test";
const killAfterMs = 5000;

export async function runStage(stage: Stage): Promise<StageResult> {
  const fileName = stage.name.replaceAll(/[^\w]+/g, "_");
  const junitFile = join(directory, `${fileName}.xml`);
  const logFile = join(directory, `${fileName}.log`);
  mkdirSync(directory, { recursive: true });
  rmSync(junitFile, { force: true });
  const isTest = stage.argv[0] === "bun" && stage.argv[1] === "test";
  const reporter = isTest ? ["--reporter=junit", `--reporter-outfile=${junitFile}`] : [];
  const start = performance.now();
  const { exitCode, isLate, output } = await run([...stage.argv, ...reporter], stage);
  const tookMs = performance.now() - start;
  await Bun.write(logFile, output);

  const report = (await Bun.file(junitFile).exists())
    ? await readReport(await Bun.file(junitFile).text())
    : none;
  const how = isLate ? `did not end within ${stage.limitMs / 1000} s` : `ended with exit code ${exitCode}`;
  const result = { name: stage.name, tookMs, output, logFile };
  if (exitCode === 0 && !isLate) return { ...result, ...report, passed: isTest ? report.passed : 1 };
  if (report.failures.length > 0 && !isLate) return { ...result, ...report };
  const message = [how, ...troubleOf(output)].join("\n");
  return { ...result, ...report, failures: [...report.failures, { test: stage.name, message }] };
}

/** For a command that failed without a failed test: the output from its first error on, or its last lines. */
function troubleOf(output: string): string[] {
  const lines = Bun.stripANSI(output).trimEnd().split("\n");
  const first = lines.findIndex((line) => /^(\w*error|panic)\b/i.test(line));
  return lines.slice(first < 0 ? -7 : first);
}

const none: TestReport = { passed: 0, failures: [], skipped: 0, skippedNames: [] };

async function run(argv: readonly string[], { limitMs, isBackground }: Stage) {
  const [program = "", ...rest] = argv;
  // Tests call the program `metallb`, however this run was started.
  const { METALLB_COMMAND: _ours, ...env } = process.env;
  const child = Bun.spawn(
    [...(isBackground ? ["nice", "-n", "19"] : []), program === "bun" ? process.execPath : program, ...rest],
    {
      stdin: "ignore",
      stdout: "pipe",
      stderr: "pipe",
      // As in the image. Short runs gain nothing from the last tier of the JIT, or from parallel marking.
      env: { BUN_JSC_useFTLJIT: "0", BUN_JSC_numberOfGCMarkers: "1", ...env },
    },
  );
  let isLate = false;
  const term = setTimeout(() => {
    isLate = true;
    child.kill("SIGTERM");
  }, limitMs);
  const kill = setTimeout(() => child.kill("SIGKILL"), limitMs + killAfterMs);
  const chunks: Uint8Array[] = [];
  const collect = async (stream: ReadableStream<Uint8Array>) => {
    for await (const chunk of stream) chunks.push(chunk);
  };
  const collected = Promise.all([collect(child.stdout), collect(child.stderr)]);
  const exitCode = await child.exited;
  clearTimeout(term);
  clearTimeout(kill);
  // A leftover process of the command may keep its output open.
  await Promise.race([collected, Bun.sleep(1000)]);
  return { exitCode, isLate, output: Buffer.concat(chunks).toString() };
}
