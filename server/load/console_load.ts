/**
 * The console shares its thread with allocation. If every open page refreshed after each change, 50 pages would keep the thread
 * busy for seconds, and each step of an allocation would wait behind them.
 *
 * The console therefore measures the CPU time of its requests, and tells one browser after another of a change, as fast as a small
 * budget allows. For example, if a refresh takes 30 ms, a browser is told every 300 ms, and each of 50 refreshes every 15 seconds.
 * Clicks and scripts do not wait for that. They have a larger budget, and begin one at a time, so that the controller's other work
 * gets a turn between any two of them.
 */
import { CpuBudget } from "./cpu_budget.ts";
import { InTurn } from "./in_turn.ts";

const refreshLimits = { share: 0.1, burstMs: 300, pauseMaxMs: 3_000 };
const requestLimits = { share: 0.5, burstMs: 1_000, pauseMaxMs: 2_000 };
/** In this time the controller finishes its own work on a change, and the previous browser begins to refresh. */
const refreshGapMs = 50;
const waitingRequestsMax = 256;

export class ConsoleLoad {
  readonly #refreshBudget = new CpuBudget(refreshLimits);
  readonly #requestBudget = new CpuBudget(requestLimits);
  readonly #refreshes = new InTurn();
  readonly #requests = new InTurn();
  #running = 0;
  #measuredMs = 0;

  /** `cpuMs` returns the CPU time that the thread has used so far. */
  constructor(private readonly cpuMs: () => number) {}

  get isFull(): boolean {
    return this.#requests.size >= waitingRequestsMax;
  }

  /** Answers a request when its turn has come. */
  async serve(answer: () => Promise<void>): Promise<void> {
    await this.#requests.run(async () => {
      await new Promise(setImmediate);
      await this.#pause(this.#requestBudget);
    });
    this.#measure();
    this.#running++;
    try {
      await answer();
    } finally {
      this.#measure();
      this.#running--;
    }
  }

  /** Resolves when a browser may be told of changes. One that has gone meanwhile does not delay the others. */
  refreshTurn(isGone: () => boolean): Promise<void> {
    return this.#refreshes.run(async () => {
      if (isGone()) return;
      await sleep(refreshGapMs);
      await this.#pause(this.#refreshBudget);
    });
  }

  async #pause(budget: CpuBudget): Promise<void> {
    this.#measure();
    const pauseMs = budget.pauseMs(performance.now());
    if (pauseMs > 0) await sleep(pauseMs);
  }

  /** Whatever the thread does while a request is open counts, so the console yields more while the controller is busy. */
  #measure(): void {
    const totalMs = this.cpuMs();
    const usedMs = this.#running > 0 ? totalMs - this.#measuredMs : 0;
    this.#measuredMs = totalMs;
    for (const budget of [this.#refreshBudget, this.#requestBudget]) budget.spend(usedMs, performance.now());
  }
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
