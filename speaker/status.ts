import type { SpeakerState } from "#core/cluster/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type ApiContact, type Clock, systemClock } from "#k8s/mod.ts";
import { idleWaitSeconds } from "#server/speaker/mod.ts";

const refreshPerServiceMs = 20;

/**
 * The version of the speaker's state, for long polls. Changes within one turn of the event loop wake readers once,
 * after the turn.
 */
export class Version {
  #number = 1;
  #isWaking = false;
  #isWatched = false;
  #bumpedAt: SteadyMs = 0;
  readonly #waiting = new Set<() => void>();

  constructor(private readonly clock: Pick<Clock, "steady"> = systemClock) {}

  get number(): number {
    return this.#number;
  }

  bump(): void {
    this.#number++;
    this.#bumpedAt = this.clock.steady();
    if (this.#isWaking) return;
    this.#isWaking = true;
    setTimeout(() => {
      this.#isWaking = false;
      for (const wake of [...this.#waiting]) wake();
    }, 0);
  }

  /** Only counters changed. A large state is expensive to read, so while nobody looks it gets a new version less often. */
  refresh(services: number): void {
    if (this.#isWatched || this.clock.steady() - this.#bumpedAt >= services * refreshPerServiceMs)
      this.bump();
    this.#isWatched = false;
  }

  /** Resolves when the version is above `after`, after `timeoutMs`, or when the signal aborts. */
  wait(after: number, timeoutMs: number, signal: AbortSignal): Promise<void> {
    this.#isWatched ||= timeoutMs < idleWaitSeconds * 1_000;
    return new Promise((resolve) => {
      if (this.#number > after || signal.aborted) return resolve();
      const done = () => {
        clearTimeout(timer);
        this.#waiting.delete(done);
        signal.removeEventListener("abort", done);
        resolve();
      };
      const timer = setTimeout(done, timeoutMs);
      this.#waiting.add(done);
      signal.addEventListener("abort", done);
    });
  }
}

/** Problems with the API server; empty if there are none. */
export function contactState(contact: ApiContact): Pick<SpeakerState, "cachedSince" | "denials"> {
  const { cachedSince } = contact;
  const denials = contact.denials();
  return { cachedSince, denials: denials.length > 0 ? denials : undefined };
}
