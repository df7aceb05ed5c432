import type { Host } from "./lan.ts";
import { currentThread, type Scheduler, type Task } from "./scheduler.ts";

/** Something that the kernel closes when its process ends. */
export interface Descriptor {
  close(): void;
}

export class Thread {
  ranAtMs = -1;
  #pausedUntilMs = 0;
  /** Tasks that became due during a pause. */
  readonly #backlog: Task[] = [];

  constructor(readonly process: Process) {
    process.threads.push(this);
  }

  after(delayMs: number, run: () => void): Task {
    return this.process.scheduler.add(delayMs, { thread: this, run });
  }

  /** The thread gets no CPU for this time. */
  pause(durationMs: number): void {
    const { scheduler, host } = this.process;
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, scheduler.nowMs + durationMs);
    host.lan.kernel.after(durationMs, () => {
      if (scheduler.nowMs < this.#pausedUntilMs) return;
      for (const task of this.#backlog.splice(0)) scheduler.add(0, task);
    });
  }

  /** Whether the task can run now. A paused thread keeps it for later. */
  admits(task: Task): boolean {
    if (!this.process.isAlive) return false;
    if (this.process.scheduler.nowMs >= this.#pausedUntilMs && this.#backlog.length === 0) return true;
    this.#backlog.push(task);
    return false;
  }
}

export class Process {
  readonly threads: Thread[] = [];
  readonly main: Thread = new Thread(this);
  readonly scheduler: Scheduler;
  readonly random: () => number;
  readonly clockErrorAtStartMs: number;
  /** The error of this process's wall clock, on top of that of its host. */
  clockErrorMs = 0;
  readonly descriptors = new Map<number, Descriptor>();
  /** Files that are mounted into its container, by path. */
  readonly files = new Map<string, string>();
  /** Timers that have neither fired nor been cleared. */
  timers = 0;
  isAlive = true;
  #nextFd = 3;
  readonly #start: string;
  readonly #sequences = new Map<string, () => number>();

  constructor(
    readonly name: string,
    readonly host: Host,
  ) {
    this.clockErrorAtStartMs = host.clockErrorMs;
    this.scheduler = host.lan.scheduler;
    this.#start = `${name} ${host.starts++}`;
    this.random = this.scheduler.randomFor(this.#start);
  }

  /** Returns a sequence of random numbers from which no other user draws. */
  randomOf(user: string): () => number {
    return this.#sequences.getOrInsertComputed(user, () =>
      this.scheduler.randomFor(`${this.#start} ${user}`),
    );
  }

  open(descriptor: Descriptor): number {
    this.descriptors.set(this.#nextFd, descriptor);
    return this.#nextFd++;
  }

  /** Runs the work on the main thread. The caller, a task of the kernel, gets the result. */
  run<Result>(work: () => Promise<Result>): Promise<Result> {
    const { kernel } = this.host.lan;
    return new Promise((resolve, reject) =>
      this.main.after(0, () =>
        work().then(
          (result) => kernel.after(0, () => resolve(result)),
          (error) => kernel.after(0, () => reject(error)),
        ),
      ),
    );
  }

  /** SIGKILL. */
  kill(): void {
    this.isAlive = false;
    for (const descriptor of [...this.descriptors.values()]) descriptor.close();
  }
}

export function currentProcess(): Process {
  return currentThread().process;
}
