import type { WallMs } from "#core/time/mod.ts";
import type { PlannedSpan } from "./record.ts";

/** Shorter spans are not recorded, so that a Service that starts quickly causes no write. */
const notedMs = 5_000;

/**
 * Tracks the spans of time in which unavailability is intended: a Service is starting or paused, or a node is drained. Spans are
 * kept by the name of the Service or node.
 */
export class PlannedSpans {
  readonly #lasting = new Map<string, PlannedSpan>();
  readonly #ended: PlannedSpan[] = [];

  /** Sets what is planned for the name from now on. An undefined `kind` ends its span. */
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

  /** Returns and forgets the spans that have ended since the last call. */
  takeEnded(): PlannedSpan[] {
    return this.#ended.splice(0);
  }
}
