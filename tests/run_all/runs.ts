/** The three runs of `./run test`. Each has the tests of the one before it. */
export const runs = ["quick", "change", "all"] as const;
export type Run = (typeof runs)[number];

export function isRun(word: string): word is Run {
  return runs.includes(word as Run);
}

/** The run that this test process is part of. */
export const currentRun: Run = runs.find((run) => run === process.env.MLBT_RUN) ?? "change";

/** For the tests of a file that only `./run test all` has. */
export const isAll: boolean = currentRun === "all";

/** Every choice in `./run test all`. The shorter runs take one, and the next one for the next `turn`. */
export function inTurn<Choice>(choices: readonly Choice[], turn: number, run: Run = currentRun): Choice[] {
  return choices.filter((_, at) => run === "all" || at === turn % choices.length);
}

/** The shortest run that has a file, by the first pattern that matches its path. */
export const firstRuns: readonly (readonly [pattern: string, run: Run])[] = [
  // The tools of other tests, which would show a fault in them.
  ["sandbox/api_server/**", "all"],
  ["tests/integration/{sandbox_api,agent,lab}_*", "all"],
  ["tests/fuzz/api_server_test.ts", "all"],
  ["tests/simulation/simulator_test.ts", "all"],
  ["tests/{console,e2e/support}/timeout_test.ts", "all"],
  ["tests/e2e/lifecycle_test.ts", "all"],
  ["tests/cluster/api/audit_test.ts", "all"],

  // More cases of what the real cluster, tests/integration or the simulator show in every run.
  ["tests/e2e/{main_job,election,record,findings,own_addresses,connections,bfd}_test.ts", "all"],
  ["tests/e2e/{configuration,two_controllers,rights,troubleshooting}_test.ts", "all"],
  ["tests/e2e/{announcement_state,first_boot,egress}_test.ts", "all"],
  ["tests/e2e/console_{alive,return_via}_test.ts", "all"],
  ["tests/e2e/failover/{links,loss,partition,comeback,sessions,membership}_test.ts", "all"],
  ["tests/cluster/api/{chart_job,conflicts,etcd_restore,other_writer}_test.ts", "all"],
  ["tests/cluster/{release,install}_test.ts", "all"],
  ["tests/integration/{release,arm64}_test.ts", "all"],
  ["tests/released/rolling_update_test.ts", "all"],

  // One guest in each change. The others need modules that take minutes to build, or boot another guest.
  ["tests/guest/ipvs_test.ts", "change"],
  ["tests/guest/*_test.ts", "all"],

  // Sweeps over every page, every flood and random changes.
  ["tests/console/accessibility_test.ts", "all"],
  ["tests/integration/flood_test.ts", "all"],
  ["tests/simulation/previews_test.ts", "all"],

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
