import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { changes } from "./changes.ts";

/** A fact is one line. Today's program may add facts, but must keep every recorded one. */
export function lostFacts(subject: string, today: readonly string[]): string[] {
  const kept = new Set(today);
  const recorded = readFileSync(fileOf(subject), "utf8").trimEnd().split("\n");
  return recorded.flatMap((fact) => changes.get(fact) ?? fact).filter((fact) => !kept.has(fact));
}

export function writeFacts(subject: string, facts: readonly string[]): void {
  writeFileSync(fileOf(subject), `${[...new Set(facts)].sort().join("\n")}\n`);
}

function fileOf(subject: string): string {
  return join(import.meta.dir, "recorded", `${subject}.txt`);
}
