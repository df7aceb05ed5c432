import { durationMs } from "./lanes.ts";
import type { Stage } from "./stage.ts";

/** The first stages say little about the machine's speed, so it begins as if this much had taken its usual time. */
const assumedMs = 300_000;

/** How far a run is, and how long the rest will take at the speed so far. */
export class Progress {
  readonly #total: number;
  /** The stages that have not ended, with the start of those that run. */
  readonly #open: Map<Stage, number | undefined>;
  #usualMs = assumedMs;
  #tookMs = assumedMs;

  constructor(stages: readonly Stage[]) {
    this.#total = stages.length;
    this.#open = new Map(stages.map((stage) => [stage, undefined]));
  }

  start(stage: Stage, nowMs: number): void {
    this.#open.set(stage, nowMs);
  }

  end(stage: Stage, nowMs: number): void {
    this.#usualMs += stage.usualMs;
    this.#tookMs += nowMs - (this.#open.get(stage) ?? nowMs);
    this.#open.delete(stage);
  }

  text(nowMs: number): string {
    const slowness = this.#tookMs / this.#usualMs;
    const rest = [...this.#open].map(([{ lane, usualMs }, startMs = nowMs]) => ({
      lane,
      usualMs: Math.max(1, usualMs * slowness - (nowMs - startMs)),
    }));
    const ended = `${this.#total - this.#open.size}`.padStart(`${this.#total}`.length);
    const minutes = `${Math.ceil(durationMs(rest) / 60_000)}`.padStart(2);
    return `[${ended}/${this.#total}, ${minutes} min left]`;
  }
}
