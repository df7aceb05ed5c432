/** How long each stage usually takes on two cores, beside the others of its run. `./run test --save-times` measures that. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Run } from "./runs.ts";
import type { StageResult } from "./stage.ts";
import saved from "./usual_seconds.json" with { type: "json" };

const seconds: Record<string, Partial<Record<Run, number>>> = saved;
const newStageSeconds = 30;

export function isMeasured(name: string): boolean {
  return name in seconds;
}

export function usualMsOf(name: string, run: Run): number {
  const own = seconds[name] ?? {};
  return 1_000 * (own[run] ?? own.ci ?? own.all ?? newStageSeconds);
}

/** Takes the times of the stages that passed whole, and drops the stages that are not among `names`. */
export function saveTimes(results: readonly StageResult[], run: Run, names: readonly string[]): void {
  for (const { name, tookMs, failures, skipped } of results)
    if (failures.length + skipped === 0)
      seconds[name] = { ...seconds[name], [run]: Math.ceil(tookMs / 1_000) };
  const rows = names
    .filter(isMeasured)
    .toSorted()
    .map((name) => `  "${name}": ${JSON.stringify(seconds[name], null, 1).replaceAll(/\s+/g, " ")}`);
  writeFileSync(join(import.meta.dir, "usual_seconds.json"), `{\n${rows.join(",\n")}\n}\n`);
}
