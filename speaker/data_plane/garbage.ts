import { checkSlackMs, type Timed } from "./loop.ts";

const intervalMs = 20_000;

/**
 * Starts garbage collections, which run beside the loop. Bun does that from its event loop, to which this thread never
 * returns; without them it keeps megabytes of garbage at rest.
 */
export class GarbageTimer implements Timed {
  readonly slackMs = checkSlackMs;
  #dueAt: number;

  constructor(now: number) {
    this.#dueAt = now + intervalMs;
  }

  nextDeadline(): number {
    return this.#dueAt;
  }

  expire(now: number): void {
    this.#dueAt = now + intervalMs;
    Bun.gc(false);
  }
}
