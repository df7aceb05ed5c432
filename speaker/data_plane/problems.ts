import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

const repeatMs = 10_000;
const rememberedMax = 256;

/** Reports system problems, each message at most once in ten seconds: a link that is down can fail a thousand sends. */
export class Problems {
  readonly #send: (report: DataPlaneEvent) => void;
  readonly #reportedAt = new Map<string, SteadyMs>();

  constructor(send: (report: DataPlaneEvent) => void) {
    this.#send = send;
  }

  report(message: string, now: SteadyMs): void {
    const reportedAt = this.#reportedAt.get(message);
    if (reportedAt !== undefined && now - reportedAt < repeatMs) return;
    if (this.#reportedAt.size >= rememberedMax) this.#reportedAt.clear();
    this.#reportedAt.set(message, now);
    this.#send({ type: "problem", message });
  }
}
