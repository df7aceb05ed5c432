import { run } from "./run.ts";

/** Runs the tests of `file` whose names match, in a process of its own. A test there may print `pid 123`. */
export async function runFixture(file: string, names: string): Promise<{ results: string[]; pid: number }> {
  const { stdout, stderr } = await run([process.execPath, "test", "--timeout", "60000", "-t", names, file], {
    // Plain output that lists the passed tests too.
    env: { NO_COLOR: "1", FORCE_COLOR: "0", AGENT: "0", GITHUB_ACTIONS: "" },
    timeoutMs: 120_000,
  });
  return {
    results: [...new Set(stderr.match(/^\((pass|fail)\) [^[\n]*[^[\s]/gm))],
    pid: Number(/^pid (\d+)$/m.exec(stdout)?.[1]),
  };
}
