import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { changes, removedNames } from "./changes.ts";

/** The previous release's interfaces, and samples of the stored formats. */
export const recordedFolder: string = join(import.meta.dir, "recorded");

/** A fact is one line. Today's program may add facts, but must keep those of the previous release. */
export function lostFacts(subject: string, today: readonly string[]): string[] {
  const kept = new Set(today);
  return readFileSync(fileOf(subject), "utf8")
    .split("\n")
    .slice(0, -1)
    .flatMap((fact) => changes.get(fact) ?? fact)
    .filter((fact) => !kept.has(fact) && !removedNames.some((name) => fact.includes(name)));
}

export function writeFacts(subject: string, facts: readonly string[]): void {
  const lines = [...new Set(facts)].sort().map((fact) => `${fact}\n`);
  writeFileSync(fileOf(subject), lines.join(""));
}

function fileOf(subject: string): string {
  return join(recordedFolder, "interfaces", `${subject}.txt`);
}
