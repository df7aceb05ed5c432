import { Deadline } from "#clock/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type Clock, systemClock } from "#k8s/mod.ts";
import { idleWaitSeconds } from "#server/speaker/mod.ts";

const refreshPerServiceMs = 20;

/** The version of the speaker's state, for long polls. Readers are woken by a timer, so the changes of one turn share an answer. */
export class Version {
  number = 1;
  /** The last one with urgent news. */
  #urgent = 0;
  #isWatched = false;
  #bumpedAt: SteadyMs = 0;
  readonly #readers = new Set<() => void>();

  constructor(private readonly clock: Pick<Clock, "steady" | "after"> = systemClock) {}

  bump(isUrgent = false): void {
    this.#next();
    if (isUrgent) this.#urgent = this.number;
    for (const wake of this.#readers) wake();
  }

  /**
   * Only counters changed. While nobody looks, readers get them at the end of their wait. A large state is expensive to read, so it
   * then gets a new version less often.
   */
  refresh(services: number): void {
    if (this.#isWatched) this.bump();
    else if (this.clock.steady() - this.#bumpedAt >= services * refreshPerServiceMs) this.#next();
    this.#isWatched = false;
  }

  /** Resolves when the version is above `after`, after `timeoutMs`, or when the signal aborts. Within `holdMs` only for urgent news. */
  async wait(after: number, timeoutMs: number, signal: AbortSignal, holdMs = 0): Promise<void> {
    this.#isWatched ||= timeoutMs < idleWaitSeconds * 1_000;
    if (signal.aborted) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const end = new Deadline(this.clock, signal, resolve);
    const heldUntil = this.clock.steady() + holdMs;
    const wake = (): void => end.within(this.#urgent > after ? 0 : heldUntil - this.clock.steady());
    end.within(timeoutMs);
    if (this.number > after) wake();
    signal.addEventListener("abort", () => resolve());
    this.#readers.add(wake);
    await promise;
    this.#readers.delete(wake);
  }

  #next(): void {
    this.number++;
    this.#bumpedAt = this.clock.steady();
  }
}
