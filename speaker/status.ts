import { Deadline } from "#clock/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type Clock, systemClock } from "#k8s/mod.ts";
import { idleWaitSeconds } from "#server/speaker/mod.ts";

/** While no user is watching, counters alone advance the version at most once in this time per Service. */
const refreshPerServiceMs = 20;

/**
 * The version number of the state that the speaker reports. The controller's long polls wait for it to increase.
 * Readers are woken by a timer, so the changes of one turn of the event loop share an answer.
 */
export class Version {
  number = 1;
  /** The last version with an urgent change. */
  #urgent = 0;
  /** Whether a reader has polled with a short timeout, which means that a user is watching. */
  #isWatched = false;
  #bumpedAt: SteadyMs = 0;
  readonly #readers = new Set<() => void>();

  constructor(private readonly clock: Pick<Clock, "steady" | "after"> = systemClock) {}

  /** Advances the version, and wakes the waiting readers. */
  bump(isUrgent = false): void {
    this.#next();
    if (isUrgent) this.#urgent = this.number;
    for (const wake of this.#readers) wake();
  }

  /**
   * Records that only counters have changed. While no user is watching, readers get them at the end of their wait. A
   * large state is expensive to read, so it then gets a new version less often.
   */
  refresh(services: number): void {
    if (this.#isWatched) this.bump();
    else if (this.clock.steady() - this.#bumpedAt >= services * refreshPerServiceMs) this.#next();
    this.#isWatched = false;
  }

  /**
   * Resolves when the version is above `after`, after `timeoutMs`, or when the signal aborts. During the first
   * `holdMs`, only an urgent change ends the wait.
   */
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
