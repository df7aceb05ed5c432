import type { Decision } from "#core/ipam/mod.ts";
import type { Clock } from "#k8s/mod.ts";

interface Parts {
  clock: Pick<Clock, "steady" | "after">;
  signal: AbortSignal;
  /** The Service still has no address. */
  report(decision: Decision): void;
}

/**
 * The objects of one file arrive by several watches: a pool may arrive this much later than the Service that needs it.
 */
const settleMs = 1_000;

/** Delays the report of failed allocations, because most of them are resolved within a moment. */
export class AllocationFailures {
  readonly #parts: Parts;
  /** By Service, oldest first. */
  readonly #waiting = new Map<string, { since: number; decision: Decision }>();
  #cancel: (() => void) | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
    parts.signal.addEventListener("abort", () => this.clear(), { once: true });
  }

  decided(decision: Decision): void {
    const { service, addresses, events } = decision;
    if (addresses.length > 0) this.#waiting.delete(service);
    else if (events.some(isFailure)) {
      const since = this.#waiting.get(service)?.since ?? this.#parts.clock.steady();
      this.#waiting.set(service, { since, decision });
    }
    this.#arm();
  }

  removed(service: string): void {
    this.#waiting.delete(service);
    this.#arm();
  }

  clear(): void {
    this.#waiting.clear();
    this.#arm();
  }

  #arm(): void {
    const [oldest] = this.#waiting.values();
    this.#cancel?.();
    this.#cancel = undefined;
    if (!oldest) return;
    const { clock } = this.#parts;
    this.#cancel = clock.after(Math.max(0, oldest.since + settleMs - clock.steady()), () =>
      this.#reportDue(),
    );
  }

  #reportDue(): void {
    const { clock, report } = this.#parts;
    for (const [service, { since, decision }] of this.#waiting) {
      if (clock.steady() < since + settleMs) break;
      this.#waiting.delete(service);
      report(decision);
    }
    this.#arm();
  }
}

export function isFailure({ reason }: Decision["events"][number]): boolean {
  return reason === "AllocationFailed";
}
