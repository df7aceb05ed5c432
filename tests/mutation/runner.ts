import { createContext, Script } from "node:vm";
import type { Instrumented, Mutant } from "./instrument.ts";
import { compileTestFile, type LoadTests, type TestCase } from "./test_file.ts";

export type Verdict = "killed" | "endless" | "survived" | "not covered";

/** A test as it ran without a mutant. */
interface Baseline {
  readonly name: string;
  readonly load: LoadTests;
  readonly index: number;
  readonly reachedSites: Uint8Array;
  readonly steps: number;
  readonly cpuMs: number;
  kills: number;
  runs: number;
}

const noMutant = -1;
/** Counting steps instead of time gives the same verdict on a busy machine. */
const stepLimit = (usual: number): number => 200_000 + usual * 20;
/** For an endless loop outside the instrumented files, which counts no steps. */
const timeLimitMs = 60_000;
const watchdog = { script: new Script("action()"), context: createContext({}) };

/** Runs the tests that reach a mutant, cheap and successful ones first, until one fails. */
export class MutantRunner {
  readonly #instrumented: Instrumented;
  readonly #baselines: Baseline[] = [];
  readonly #reachedSites: Uint8Array;
  #steps = 0;
  #stepsMax = Infinity;

  constructor(instrumented: Instrumented) {
    this.#instrumented = instrumented;
    // Stryker's ids have gaps, so there are more ids than mutants.
    this.#reachedSites = new Uint8Array(Math.max(0, ...instrumented.mutants.map(({ site }) => site)) + 1);
  }

  /** Runs the file's tests once, to learn what they reach and cost. */
  async addTestFile(path: string): Promise<void> {
    const load = await compileTestFile(path, this.#instrumented.sources);
    this.#reachedSites.fill(0);
    this.#resetSteps(Infinity);
    const tests = load(noMutant, this.#reachSite);
    const atLoad = { sites: this.#reachedSites.slice(), steps: this.#steps };
    for (const [index, test] of tests.entries()) {
      this.#reachedSites.set(atLoad.sites);
      this.#steps = atLoad.steps;
      const name = `"${test.name}" in ${path}`;
      const before = process.cpuUsage();
      mustPass(test, `${name} fails without a mutant`);
      const { user, system } = process.cpuUsage(before);
      const cost = { steps: this.#steps, cpuMs: (user + system) / 1000 };
      const reachedSites = this.#reachedSites.slice();
      this.#baselines.push({ name, load, index, reachedSites, ...cost, kills: 0, runs: 0 });
    }
  }

  /** Tests beyond `budgetMs` of their usual CPU time are left out, which can only lower the score. */
  judge(mutant: Mutant, budgetMs = Infinity): Verdict {
    const costOfKill = ({ cpuMs, runs, kills }: Baseline): number => ((cpuMs + 1) * (runs + 1)) / (kills + 1);
    const covering = this.#baselines.filter(({ reachedSites }) => reachedSites[mutant.site] === 1);
    if (covering.length === 0) return "not covered";
    let spentMs = 0;
    const chosen = covering
      .sort((a, b) => a.cpuMs - b.cpuMs)
      .filter(({ cpuMs }) => {
        spentMs += cpuMs;
        return spentMs <= budgetMs;
      })
      .sort((a, b) => costOfKill(a) - costOfKill(b));
    return withTimeLimit(() => this.#runUntilFailure(mutant, chosen));
  }

  #runUntilFailure(mutant: Mutant, baselines: readonly Baseline[]): Verdict {
    const loaded = new Map<LoadTests, TestCase[]>();
    for (const baseline of baselines) {
      const { load, index, steps, name } = baseline;
      this.#resetSteps(stepLimit(steps));
      baseline.runs++;
      try {
        if (!loaded.has(load)) loaded.set(load, load(mutant.id, this.#reachSite));
        loaded.get(load)?.[index]?.run();
      } catch {
        const verdict = this.#steps > this.#stepsMax ? "endless" : "killed";
        this.#resetSteps(Infinity);
        // A test that depends on the one before it would kill every mutant.
        if (baseline.kills++ === 0) mustPass(load(noMutant, this.#reachSite)[index], `${name} fails alone`);
        return verdict;
      }
    }
    return "survived";
  }

  #resetSteps(stepsMax: number): void {
    this.#steps = 0;
    this.#stepsMax = stepsMax;
  }

  readonly #reachSite = (site: number): void => {
    this.#reachedSites[site] = 1;
    if (++this.#steps > this.#stepsMax) throw new Error("Too many steps");
  };
}

function mustPass(test: TestCase | undefined, problem: string): void {
  try {
    test?.run();
  } catch (cause) {
    throw new Error(`Cannot judge mutants: the test ${problem}`, { cause });
  }
}

function withTimeLimit(action: () => Verdict): Verdict {
  try {
    return watchdog.script.runInContext(Object.assign(watchdog.context, { action }), {
      timeout: timeLimitMs,
    });
  } catch (error) {
    if ((error as { code?: string }).code === "ERR_SCRIPT_EXECUTION_TIMEOUT") return "endless";
    throw error;
  }
}
