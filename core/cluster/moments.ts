import { Table } from "#core/table/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

/** Moments within this time share a row. */
const stepMs = 500;
const setBack = "set back";

/**
 * Lets derived tables depend on the time. A row that asks whether a future moment has passed is recomputed once it has, and every
 * row that was told "yes" is recomputed if the clock is set back.
 */
export class Moments {
  readonly #table = new Table<never>();
  /** The earliest moment in each step that a row waits for. */
  readonly #awaited = new Map<string, WallMs>();

  constructor(private now: WallMs) {}

  isPast(at: WallMs): boolean {
    const key = at <= this.now ? setBack : String(Math.floor(at / stepMs));
    this.#table.has(key);
    if (key !== setBack) this.#awaited.set(key, Math.min(at, this.#awaited.get(key) ?? at));
    return key === setBack;
  }

  advance(now: WallMs): void {
    if (now < this.now) this.#table.touch(setBack);
    this.now = now;
    for (const [key, at] of this.#awaited) {
      if (at > now) continue;
      this.#awaited.delete(key);
      this.#table.touch(key);
    }
  }
}
