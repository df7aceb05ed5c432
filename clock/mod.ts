import { type Moment, type SteadyMs, type WallMs, WallOffset } from "#core/time/mod.ts";

export interface TimeSource {
  /** Epoch milliseconds by the wall clock, which may be set: for times that people read. */
  now(): WallMs;
  /** Monotonic milliseconds: for every duration and deadline. */
  steady(): SteadyMs;
}

/** Time and randomness, so that tests control both. */
export interface Clock extends TimeSource {
  /** Calls back once after `delayMs`, unless the returned function cancels it. */
  after(delayMs: number, callback: () => void): () => void;
  /** A random number, 0 <= x < 1. */
  random(): number;
}

export const systemClock: Clock = {
  now: () => Date.now(),
  steady: () => performance.timeOrigin + performance.now(),
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return () => clearTimeout(timer);
  },
  random: () => Math.random(),
};

export function momentOf(clock: TimeSource): Moment {
  return { wallMs: clock.now(), steadyMs: clock.steady() };
}

const offsets = new WeakMap<TimeSource, WallOffset>();

/** Converts a time of the steady clock for a report. The result stays the same until the wall clock is set. */
export function wallTimeOf(clock: TimeSource, at: SteadyMs): WallMs {
  return offsets.getOrInsertComputed(clock, () => new WallOffset()).toWall(at, momentOf(clock));
}

/** Resolves after `delayMs`, or at once when the signal aborts. */
export function sleep(clock: Clock, delayMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve();
    const done = () => {
      cancel();
      signal.removeEventListener("abort", done);
      resolve();
    };
    const cancel = clock.after(delayMs, done);
    signal.addEventListener("abort", done);
  });
}

/**
 * Throws the exception of a bug again in a timer of the clock, where no retry loop can mistake it for a failed request. The clock
 * of an optional feature then stops that feature. With any other clock the process ends and prints the stack.
 */
export function escalate(clock: Pick<Clock, "after">, error: unknown): void {
  clock.after(0, () => {
    throw error;
  });
}

/** For a promise that nobody awaits, in code that runs in both essential and optional features. See {@link escalate}. */
export function escalateRejection(clock: Pick<Clock, "after">, task: Promise<unknown>): void {
  task.catch((error: unknown) => escalate(clock, error));
}

/** Milliseconds before attempt `failures + 1`: 250 ms doubling to 15 s, minus up to half of it at random (jitter). */
export function backoffMs(failures: number, random: number): number {
  const baseMs = 250;
  const limitMs = 15_000;
  const fullMs = Math.min(limitMs, baseMs * 2 ** Math.min(failures - 1, 16));
  return fullMs * (1 - random / 2);
}

/** The longest delay of setTimeout. For a later deadline the callback comes early, and has to set it again. */
const delayMaxMs = 2 ** 31 - 1;

/**
 * One timer that can be moved. It cannot be armed twice, so use it for every retry that several events may start. It ends with the
 * signal; without one, its owner cancels it.
 */
export class Deadline {
  #timer: { at: SteadyMs; cancel(): void } | undefined;

  constructor(
    private readonly clock: Pick<Clock, "steady" | "after">,
    private readonly signal: AbortSignal | undefined,
    private readonly due: () => void,
  ) {
    signal?.addEventListener("abort", () => this.set(undefined), { once: true });
  }

  /** Undefined or Infinity cancels the timer. */
  set(at: SteadyMs | undefined): void {
    if (at === this.#timer?.at) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (at === undefined || at === Number.POSITIVE_INFINITY || this.signal?.aborted) return;
    // setTimeout drops fractions, and would call back too early.
    const delayMs = Math.max(0, Math.ceil(at - this.clock.steady()));
    const cancel = this.clock.after(Math.min(delayMaxMs, delayMs), () => {
      this.#timer = undefined;
      this.due();
    });
    this.#timer = { at, cancel };
  }

  /** Like `set`, but an earlier deadline stays. */
  within(delayMs: number): void {
    this.set(Math.min(this.#timer?.at ?? Number.POSITIVE_INFINITY, this.clock.steady() + delayMs));
  }
}
