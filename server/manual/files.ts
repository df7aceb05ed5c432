/** The files of `docs`. The compiled program has them embedded (`tools/image/build.ts`), and reads one only when it is asked for. */

import { readFileSync } from "node:fs";
import { join } from "node:path";

// All modules of the compiled program are in one directory, beside its embedded files.
const folder: string = join(import.meta.dir, Bun.isStandaloneExecutable ? "docs" : "../../docs");
let names: ReadonlySet<string> | undefined;

/** The paths within `docs`, such as `ko/forecast.md`. */
export function manualFiles(): ReadonlySet<string> {
  names ??= new Set(new Bun.Glob("**/*.{md,yaml,png,svg}").scanSync(folder));
  return names;
}

/** Only a listed file is read, so no path from a request can lead out of the manual. */
export function readManualFile(file: string): Buffer<ArrayBuffer> | undefined {
  return manualFiles().has(file) ? readFileSync(join(folder, file)) : undefined;
}

/** The console's path of a file, or of one of its sections. */
export function manualPath(file: string, anchor?: string): string {
  return `/manual/${file}${anchor ? `#${anchor}` : ""}`;
}
