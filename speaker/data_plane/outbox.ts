import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Timed } from "./loop.ts";

/** No request is answered while a message is copied. */
const reportsMax = 16;

/** Sends reports to the main thread, in order. The announcements of one turn share a message, and so a wake-up. */
export class Outbox implements Timed {
  #waiting: DataPlaneEvent[] = [];

  constructor(private readonly send: (reports: readonly DataPlaneEvent[]) => void) {}

  add(report: DataPlaneEvent): void {
    this.#waiting.push(report);
    if (report.type !== "announced" || this.#waiting.length >= reportsMax) this.tick();
  }

  nextDeadline(): SteadyMs {
    return this.#waiting.length > 0 ? -Infinity : Infinity;
  }

  tick(): void {
    this.send(this.#waiting);
    this.#waiting = [];
  }
}
