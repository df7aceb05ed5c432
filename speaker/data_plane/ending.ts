import type { SteadyMs } from "#core/time/mod.ts";
import type { Timed } from "./loop.ts";

/** How often to check whether all addresses were taken over; each claim also wakes the loop. */
const lookIntervalMs = 20;

/** The time between the goodbye and the end: until no address is answered, or the grace period is over. */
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
