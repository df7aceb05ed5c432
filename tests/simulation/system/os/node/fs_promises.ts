import { readFileSync } from "./fs.ts";

export * from "node:fs/promises";

export async function readFile(path: string, encoding?: string): Promise<string | Buffer> {
  return readFileSync(path, encoding);
}
