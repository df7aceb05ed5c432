/** The simulator replaces timers and sockets for its whole process, so tests run it as a command. */
import { afterAll } from "bun:test";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { currentRun, limitFactors } from "../run_all/runs.ts";

/** Only against a hang. Beside all other lanes, two minutes of CPU time can take more than ten. */
export const limitMs = 3_000_000 * limitFactors[currentRun];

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
      const command = [process.execPath, join(import.meta.dir, script), ...flags.map(String)];
      const child = Bun.spawn(["setpriv", "--pdeathsig", "KILL", ...command], {
        // In runs this short, the last tier of the JIT costs more than it saves.
        env: { ...process.env, TMPDIR: folder, BUN_JSC_useFTLJIT: "0", BUN_JSC_numberOfGCMarkers: "1" },
      });
      return { output: await child.stdout.text(), exitCode: await child.exited };
    },
  };
}
