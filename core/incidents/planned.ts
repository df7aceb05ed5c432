import type { WallMs } from "#core/time/mod.ts";
import type { PlannedSpan } from "./record.ts";

/** A Service that starts faster costs no write. */
const notedMs = 5_000;

/** Follows what is planned for each Service or node. */
export class PlannedSpans {
  readonly #lasting = new Map<string, PlannedSpan>();
  readonly #ended: PlannedSpan[] = [];

  set(name: string, kind: string | undefined, now: WallMs): void {
    const before = this.#lasting.get(name);
    if (before?.kind === kind) return;
    if (before && now - before.startedAt >= notedMs) this.#ended.push({ ...before, endedAt: now });
    if (kind) this.#lasting.set(name, { kind, name, startedAt: now, endedAt: Infinity });
    else this.#lasting.delete(name);
  }

  names(): Iterable<string> {
    return this.#lasting.keys();
  }

  lasting(now: WallMs): PlannedSpan[] {
    return [...this.#lasting.values()].filter(({ startedAt }) => now - startedAt >= notedMs);
  }

  /** Those that have ended since the last call. */
  takeEnded(): PlannedSpan[] {
    return this.#ended.splice(0);
  }
}
