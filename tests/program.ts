import { join } from "node:path";

/**
 * The command that starts this checkout's `metallb`. `./run test` compiles it as a release does, because it then starts
 * with a quarter of the CPU time. A plain `bun test` runs the source.
 */
export const metallbCommand: readonly string[] = process.env.MLBT_PROGRAM
  ? [process.env.MLBT_PROGRAM]
  : [process.execPath, join(import.meta.dir, "../main.ts")];
