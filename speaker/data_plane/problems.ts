import { RateLimit } from "#core/rate/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { SystemError } from "#io/mod.ts";

/**
 * Reports the worker's problems with the system to the main thread. Each message is sent at most once in ten seconds,
 * because a link that is down can fail a thousand sends.
 */
export class Problems {
  readonly #limit = new RateLimit({ capacity: 1, refillMs: 10_000, keysMax: 256 });

  constructor(private readonly send: (report: DataPlaneEvent) => void) {}

  report(message: string, now: SteadyMs): void {
    if (this.#limit.admit(now, message)) this.send({ type: "problem", message });
  }

  /** Runs `work`. If a system call fails in it, this reports the error with its `effect`, and returns undefined. */
  attempt<Result>(now: SteadyMs, work: () => Result, effect?: string): Result | undefined {
    try {
      return work();
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      this.report(effect ? `${effect}: ${error.message}` : error.message, now);
      return undefined;
    }
  }
}
