import { join } from "node:path";

/** `./run test` compiles the checkout as a release does, because it then starts with a quarter of the CPU time. */
export const compiledProgram: string = process.env.MLBT_PROGRAM ?? "";

/** The command that starts `metallb`. A plain `bun test` runs the source. */
export const metallbCommand: readonly string[] = compiledProgram
  ? [compiledProgram]
  : [process.execPath, join(import.meta.dir, "../main.ts")];
