import type { SteadyMs } from "#core/time/mod.ts";
import type { Timed } from "./loop.ts";
import type { WorkerReport } from "./protocol.ts";

/** The limit of reports in one message, because no ARP request is answered while a message is copied. */
const reportsMax = 16;

/**
 * Sends the worker's reports to the main thread, in order. The reports of announcements in one turn of the loop share a
 * message, and so a wake-up. Any other report is sent at once.
 */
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
