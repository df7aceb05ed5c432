/** The three runs of `./run test`. Each has the tests of the one before it. */
export const runs = ["quick", "change", "all"] as const;
export type Run = (typeof runs)[number];

export function isRun(word: string): word is Run {
  return runs.includes(word as Run);
}

/** The run that this test process is part of. */
export const currentRun: Run = runs.find((run) => run === process.env.MLBT_RUN) ?? "change";

/** Every choice in `./run test all`. The shorter runs take one, and the next one for the next `turn`. */
export function inTurn<Choice>(choices: readonly Choice[], turn: number, run: Run = currentRun): Choice[] {
  return choices.filter((_, at) => run === "all" || at === turn % choices.length);
}

/** The shortest run that has a file, by the first pattern that matches its path. */
export const firstRuns: readonly (readonly [pattern: string, run: Run])[] = [
  // The sandbox's own API server. Every test that uses it would show a fault in it.
  ["sandbox/api_server/**", "all"],
  ["tests/integration/sandbox_api_*", "all"],
  ["tests/fuzz/api_server_test.ts", "all"],

  ["tests/*_test.ts", "quick"],
  ["tests/run_all/*", "quick"],
  ["tests/released/facts_test.ts", "quick"],
  ["tests/simulation/system_test.ts", "quick"],
  ["tests/**", "change"],
  ["**", "quick"],
];

export function isInRun(file: string, run: Run): boolean {
  const [, first = "quick"] = firstRuns.find(([pattern]) => new Bun.Glob(pattern).match(file)) ?? [];
  return runs.indexOf(first) <= runs.indexOf(run);
}
