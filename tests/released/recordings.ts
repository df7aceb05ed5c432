import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { changes, removedNames } from "./changes.ts";
import { type Release, releases } from "./release.ts";

/** A fact is one line. Today's program may add facts, but must keep those of every release. */
export function lostFacts(subject: string, today: readonly string[]): string[] {
  const kept = new Set(today);
  const recorded = recordedFacts(subject, releases);
  if (recorded.length === 0) throw new Error(`No release has recorded facts about "${subject}".`);
  return recorded
    .flatMap((fact) => changes.get(fact) ?? fact)
    .filter((fact) => !kept.has(fact) && !removedNames.some((name) => fact.includes(name)));
}

/** A release's file holds only the facts that no release before it has. */
export function writeFacts(release: Release, subject: string, facts: readonly string[]): void {
  const earlier = new Set(recordedFacts(subject, releases.slice(0, releases.indexOf(release))));
  const added = [...new Set(facts).difference(earlier)].sort();
  mkdirSync(folderOf(release), { recursive: true });
  writeFileSync(join(folderOf(release), `${subject}.txt`), added.map((fact) => `${fact}\n`).join(""));
}

export function folderOf(release: Release): string {
  return join(import.meta.dir, "recorded", release.slice(0, 8));
}

function recordedFacts(subject: string, of: readonly Release[]): string[] {
  return of
    .map((release) => join(folderOf(release), `${subject}.txt`))
    .filter((file) => existsSync(file))
    .flatMap((file) => readFileSync(file, "utf8").split("\n").slice(0, -1));
}
