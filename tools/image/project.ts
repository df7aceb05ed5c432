import { readFileSync } from "node:fs";
import { join } from "node:path";

export const projectRoot: string = join(import.meta.dir, "..", "..");

const manifest = JSON.parse(readFileSync(join(projectRoot, "package.json"), "utf8"));
export const version: string = manifest.version;
export const bunVersion: string = manifest.engines.bun;

/** The time of everything that is built. It is fixed, so that equal sources give equal bytes. */
export const created: Date = new Date(Number(process.env.SOURCE_DATE_EPOCH ?? 0) * 1_000);
