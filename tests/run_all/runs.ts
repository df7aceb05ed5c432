/** The runs of `./run test`. Each has the tests of the one before it. "main" is the default. */
export const runs = ["main", "ci", "all"] as const;
export type Run = (typeof runs)[number];

export function isRun(word: string): word is Run {
  return runs.includes(word as Run);
}

/** The run that this test process is part of. */
export const currentRun: Run = runs.find((run) => run === process.env.MLBT_RUN) ?? "main";

/** For the tests of a file that only `./run test all` has. */
export const isAll: boolean = currentRun === "all";

/** Multiplies each limit against a hang. In `all`, a file plays every combination, and shares the cores with slower stages. */
export const limitFactors: Record<Run, number> = { main: 1, ci: 1, all: 3 };

/** Every choice in `./run test all`. The shorter runs take one, and the next one for the next `turn`. */
export function inTurn<Choice>(choices: readonly Choice[], turn: number, run: Run = currentRun): Choice[] {
  return choices.filter((_, at) => run === "all" || at === turn % choices.length);
}

/** The shortest run that has a file, by the first pattern that matches its path. */
export const firstRuns: readonly (readonly [pattern: string, run: Run])[] = [
  // The main job, once with real programs: Kubernetes with a failover, BIRD, and the console in a browser.
  ["tests/cluster/{first_address,traffic}_test.ts", "main"],
  ["tests/integration/bgp_bird_test.ts", "main"],
  ["tests/console/console_test.ts", "main"],

  // The tools of other tests, which would show a fault in them.
  ["sandbox/api_server/**", "all"],
  ["tests/integration/{sandbox_api,agent,lab}_*", "all"],
  ["tests/fuzz/api_server_test.ts", "all"],
  ["tests/simulation/simulator_test.ts", "all"],
  ["tests/console/timeout_test.ts", "all"],
  ["tests/{mutation,cluster/harness}/*", "all"],

  // CI has only a few sandbox tests, for features that the real cluster's tests do not cover.
  ["tests/e2e/{readme,routing,small_sites,prometheus,monitoring_docs}_test.ts", "ci"],
  ["tests/e2e/failover/marks_test.ts", "ci"],
  ["tests/e2e/**", "all"],

  // Each starts an API server of its own, for more cases of what the real cluster or the unit tests show.
  ["tests/cluster/api/{console_writes,credentials}_test.ts", "ci"],
  ["tests/cluster/api/*", "all"],

  // Other ways to build, install and update, and faults with another installation.
  [
    "tests/cluster/{release,install,marks,limits,resize,own_pods,controllers,reboots,leaving,forecast,servers,notifications,ordinary_day,policy,tasks,address_tasks,bgp_tasks,network_tasks,stopped_features,safe_mode,service_spec,unready_controller}_test.ts",
    "all",
  ],
  ["tests/integration/{release,image,image_host,image_program,npm_package}_test.ts", "all"],
  ["tests/released/rolling_update_test.ts", "all"],

  // Features that only report. Unit tests and the simulator cover them in the shorter runs.
  ["tests/cluster/{incidents,counters}_test.ts", "all"],

  // Other routers, other kernels and other versions of nft.
  ["tests/integration/older_nft_test.ts", "all"],
  ["tests/integration/bgp_{exabgp,gobgp,openbgpd,frr_families}_test.ts", "all"],
  ["tests/guest/*_test.ts", "all"],

  // Sweeps over every page, flood, right and random change, and long stretches of virtual time.
  ["tests/console/accessibility_test.ts", "all"],
  ["tests/integration/{flood,one_verdict}_test.ts", "all"],
  ["tests/simulation/{previews,flows,clock,missing_rights,quiet_hour,leak}_test.ts", "all"],

  ["tests/*_test.ts", "main"],
  ["tests/{run_all,cluster/chaos}/*", "main"],
  ["tests/released/facts_test.ts", "main"],
  ["tests/simulation/system_test.ts", "main"],
  ["tests/**", "ci"],
  ["**", "main"],
];

export function isInRun(file: string, run: Run): boolean {
  const [, first = "main"] = firstRuns.find(([pattern]) => new Bun.Glob(pattern).match(file)) ?? [];
  return runs.indexOf(first) <= runs.indexOf(run);
}
