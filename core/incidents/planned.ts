import type { WallMs } from "#core/time/mod.ts";
import type { PlannedSpan } from "./record.ts";

/** Shorter spans are not recorded, so that a Service that starts quickly causes no write. */
export const recordedFromMs = 5_000;

/**
 * Tracks the spans of time in which unavailability is intended: a Service is starting or paused, or a node is drained. Spans are
 * kept by the name of the Service or node.
 */
export class PlannedSpans {
  readonly #ongoing = new Map<string, PlannedSpan>();
  readonly #ended: PlannedSpan[] = [];

  /** Sets what is planned for the name from now on. An undefined `kind` ends its span. */
  set(name: string, kind: string | undefined, now: WallMs, startedAt: WallMs = now): void {
    const before = this.#ongoing.get(name);
    if (before?.kind === kind) return;
    if (before && now - before.startedAt >= recordedFromMs) this.#ended.push({ ...before, endedAt: now });
    if (kind) this.#ongoing.set(name, { kind, name, startedAt, endedAt: Infinity });
    else this.#ongoing.delete(name);
  }

  names(): Iterable<string> {
    return this.#ongoing.keys();
  }

  lasting(now: WallMs): PlannedSpan[] {
    return [...this.#ongoing.values()].filter(({ startedAt }) => now - startedAt >= recordedFromMs);
  }

  /** Whether a span has begun that {@link lasting} does not list yet. */
  hasYoung(now: WallMs): boolean {
    return this.#ongoing.values().some(({ startedAt }) => now - startedAt < recordedFromMs);
  }

  /** Returns and forgets the spans that have ended since the last call. */
  takeEnded(): PlannedSpan[] {
    return this.#ended.splice(0);
  }
}
