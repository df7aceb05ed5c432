import { drainMicrotasks } from "bun:jsc";
import { Agenda } from "../../agenda.ts";
import { randomFrom } from "../../random.ts";
import type { Thread } from "./process.ts";

/** The wall clock at the start of every run. */
export const epochMs = Date.UTC(2030, 0, 1);
/** More tasks than this at one instant mean that a program spins. */
const tasksAtOnceMax = 200_000;

export interface Task {
  readonly thread: Thread;
  /** Undefined: cancelled, or done. */
  run: (() => void) | undefined;
}

export interface Failure {
  readonly invariant: string;
  readonly message: string;
  readonly atMs: number;
  /** The number of tasks that had run. */
  readonly step: number;
}

export type Fail = (invariant: string, message: string) => void;

let running: Thread | undefined;

/** The thread whose code runs now. */
export function currentThread(): Thread {
  if (!running) throw new Error("Cannot find the current thread: no simulation is running");
  return running;
}

/**
 * Virtual time. A step is one task of one thread, with all promises that it resolves. Threads reach each other only
 * through tasks, so all code of a step belongs to {@link currentThread}.
 */
export class Scheduler {
  nowMs = 0;
  step = 0;
  /** The first failure; no step runs after it. */
  failure: Failure | undefined;
  readonly #agenda = new Agenda<Task>();

  constructor(
    private readonly seed: number,
    private readonly print?: (line: string) => void,
  ) {}

  /** Each user has its own numbers, so that leaving out an action changes little for the others. */
  randomFor(user: string): () => number {
    return randomFrom(Bun.hash.crc32(`${this.seed} ${user}`));
  }

  add(delayMs: number, task: Task): Task {
    this.#agenda.add(this.nowMs + delayMs, task);
    return task;
  }

  pass(durationMs: number): void {
    const until = this.nowMs + durationMs;
    let tasksAtOnce = 0;
    for (let at = this.#agenda.nextAt(); at <= until && !this.failure; at = this.#agenda.nextAt()) {
      const task = this.#agenda.take() as Task;
      tasksAtOnce = at === this.nowMs ? tasksAtOnce + 1 : 0;
      this.nowMs = at;
      if (tasksAtOnce > tasksAtOnceMax) this.fail("no-crash", `${task.thread.process.name} spins`);
      else this.execute(task);
    }
    this.nowMs = until;
  }

  /** Runs a task now. Must not be called during a step. */
  execute(task: Task): void {
    const { thread, run } = task;
    if (!run || !thread.admits(task)) return;
    task.run = undefined;
    running = thread;
    this.step++;
    if (thread.ranAtMs !== this.nowMs)
      globalThis.traceWork?.(thread === thread.process.main ? "wakeUps" : "workerWakeUps");
    thread.ranAtMs = this.nowMs;
    try {
      run();
    } catch (error) {
      this.crash(error);
    }
    drainMicrotasks();
  }

  crash(error: unknown): void {
    this.fail("no-crash", `${running?.process.name} threw ${error instanceof Error ? error.stack : error}`);
  }

  /** If set, all other invariants are off. */
  only: ReadonlySet<string> | undefined;

  readonly fail: Fail = (invariant, message) => {
    if (this.only?.has(invariant) === false) return;
    this.failure ??= { invariant, message, atMs: this.nowMs, step: this.step };
  };

  get isTracing(): boolean {
    return this.print !== undefined;
  }

  trace(who: string, text: string): void {
    this.print?.(`${(this.nowMs / 1_000).toFixed(3).padStart(9)} ${who} ${text}`);
  }
}
