import { checkSlackMs, type SteadyMs } from "#core/time/mod.ts";
import type { Timed } from "./loop.ts";

const intervalMs = 20_000;
/** A full collection is due when the heap has grown by this much since the last one. */
const growthMaxBytes = 2 * 1024 * 1024;

/** The thread's heap, which tests replace. */
export interface Heap {
  /** Returns the size of the heap after the last collection. */
  bytes(): number;
  collect(): void;
}

const ownHeap: Heap = {
  bytes: () => process.memoryUsage().heapUsed,
  collect: () => Bun.gc(true),
};

/**
 * Starts the worker thread's full garbage collections. Bun does that from its event loop, to which this thread never returns, so
 * it would keep megabytes of old garbage. The runtime frees young objects by itself. A full collection stops
 * the loop for about 10 ms with 3,000 addresses, so it runs only if `mayStop`.
 */
export class GarbageTimer implements Timed {
  readonly slackMs = checkSlackMs;
  #dueAt: SteadyMs;
  #liveBytes = 0;

  constructor(
    now: SteadyMs,
    private readonly mayStop: () => boolean,
    private readonly heap: Heap = ownHeap,
  ) {
    this.#dueAt = now + intervalMs;
  }

  nextDeadline(): SteadyMs {
    return this.#dueAt;
  }

  tick(now: SteadyMs): void {
    this.#dueAt = now + intervalMs;
    if (this.heap.bytes() - this.#liveBytes >= growthMaxBytes && this.mayStop()) this.collectAll();
  }

  collectAll(): void {
    this.heap.collect();
    this.#liveBytes = this.heap.bytes();
  }
}
