/*
 * Runs the jobs that read and change the kernel, in the order of their urgency.
 *
 * One queue would make a handover wait for a large table, or for an `nft` that hangs. Running all jobs at once would divide the little
 * CPU time of a full node among them, and each `nft` needs its own memory. So a job waits only for more urgent jobs, and only for a
 * limited time.
 */
import { type Clock, Deadline, escalateRejection } from "#clock/mod.ts";
import type { KernelArea } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

/** A job that has run for this long delays no other. The job that has waited longest also starts after this time. */
const waitMaxMs = 1_000;

export interface Job {
  readonly name: string;
  /** Jobs that share an area never run at the same time. */
  readonly areas: readonly KernelArea[];
  /** This is undefined while the job has nothing to do. */
  readonly run: (() => Promise<void>) | undefined;
}

export class Jobs {
  readonly #running = new Map<string, { job: Job; startedAt: SteadyMs; ended: Promise<void> }>();
  /** The names of the jobs that wait, the longest first. */
  readonly #waiting = new Set<string>();
  readonly #overdue: Deadline;

  /** `list` returns all jobs, the most urgent first. */
  constructor(
    private readonly clock: Clock,
    private readonly list: () => readonly Job[],
  ) {
    this.#overdue = new Deadline(clock, undefined, () => this.advance(this.#waiting.values().next().value));
  }

  /** Starts the most urgent job that may run, and the one that is `overdue`. */
  advance(overdue?: string): void {
    const waiting = new Set<string>();
    let mustWait = false;
    for (const job of this.list()) {
      if (job.run && this.#isFree(job)) {
        if (mustWait && job.name !== overdue) waiting.add(job.name);
        else this.#start(job, job.run);
      }
      const { startedAt = -Infinity } = this.#running.get(job.name) ?? {};
      mustWait ||= this.clock.steady() < startedAt + waitMaxMs;
    }
    for (const name of this.#waiting.difference(waiting)) this.#waiting.delete(name);
    for (const name of waiting) this.#waiting.add(name);
    if (waiting.size > 0) this.#overdue.within(waitMaxMs);
    else this.#overdue.set(undefined);
  }

  /** Resolves when no job runs or waits. */
  async ended(): Promise<void> {
    // The loop also visits the jobs that start meanwhile.
    for (const { ended } of this.#running.values()) await ended;
  }

  #isFree({ name, areas }: Job): boolean {
    return this.#running
      .values()
      .every(({ job }) => job.name !== name && !job.areas.some((area) => areas.includes(area)));
  }

  #start(job: Job, run: () => Promise<void>): void {
    const ended = run().then(() => {
      this.#running.delete(job.name);
      this.advance();
    });
    this.#running.set(job.name, { job, startedAt: this.clock.steady(), ended });
    escalateRejection(this.clock, ended);
  }
}
