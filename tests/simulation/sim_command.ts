/** The simulator replaces timers and sockets for its whole process, so tests run it as a command. */
import { afterAll } from "bun:test";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { currentRun, limitFactors } from "../run_all/runs.ts";

/** Only against a hang. Beside all other lanes, two minutes of CPU time can take more than ten. */
export const limitMs = 3_000_000 * limitFactors[currentRun];

/** In runs this short, the last tier of the JIT costs more than it saves. */
export const simVariables = { ...process.env, BUN_JSC_useFTLJIT: "0", BUN_JSC_numberOfGCMarkers: "1" };

/** The command that runs a script of this folder, and ends when the test's process ends. */
export function simArguments(script: string): string[] {
  return ["setpriv", "--pdeathsig", "KILL", process.execPath, join(import.meta.dir, script)];
}

export interface SimCommand {
  /** Where it saves a failed scenario. */
  readonly folder: string;
  sim(...flags: (string | number)[]): Promise<{ output: string; exitCode: number }>;
}

export function simCommand(script = "main.ts"): SimCommand {
  const folder = mkdtempSync(join(tmpdir(), "mlbt-sim-"));
  afterAll(() => rmSync(folder, { recursive: true }));
  return {
    folder,
    async sim(...flags) {
      const child = Bun.spawn([...simArguments(script), ...flags.map(String)], {
        env: { ...simVariables, TMPDIR: folder },
      });
      return { output: await child.stdout.text(), exitCode: await child.exited };
    },
  };
}
