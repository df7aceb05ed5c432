import type { SteadyMs } from "#core/time/mod.ts";
import type { Timed } from "./loop.ts";

/** How often to check whether other nodes have taken over all addresses. Each of their announcements also wakes the loop. */
const lookIntervalMs = 20;

/**
 * The last phase of the worker's shutdown. After the speaker has told the others that it leaves, it goes on answering ARP
 * and NDP until `isDone`, or until the grace period is over. Then this class calls `end`.
 */
export class Ending implements Timed {
  #endsAt: SteadyMs = Infinity;
  #lookAt: SteadyMs = Infinity;

  constructor(
    private readonly isDone: () => boolean,
    private readonly end: () => void,
  ) {}

  begin(now: SteadyMs, graceMs: number): void {
    this.#endsAt = now + graceMs;
    this.#lookAt = now;
  }

  nextDeadline(): SteadyMs {
    return Math.min(this.#lookAt, this.#endsAt);
  }

  tick(now: SteadyMs): void {
    this.#lookAt = now + lookIntervalMs;
    if (now >= this.#endsAt || this.isDone()) this.end();
  }
}
