import type { SteadyMs } from "#core/time/mod.ts";
import type { Timed } from "./loop.ts";
import type { WorkerReport } from "./protocol.ts";

/** No request is answered while a message is copied. */
const reportsMax = 16;

/** Sends reports to the main thread, in order. The announcements of one turn share a message, and so a wake-up. */
export class Outbox implements Timed {
  #waiting: WorkerReport[] = [];

  constructor(private readonly send: (reports: readonly WorkerReport[]) => void) {}

  add(report: WorkerReport): void {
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
