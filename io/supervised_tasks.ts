import { type Clock, Deadline, momentOf } from "#clock/mod.ts";
import {
  type FeatureChange,
  logLineOf,
  type Meter,
  noMeter,
  type StoppedFeature,
  type Supervised,
  Supervisor,
} from "#core/supervisor/mod.ts";
import type { Logger } from "./log.ts";

/**
 * What one run of an optional feature gets, so that the supervisor sees its exceptions wherever they occur. A feature that sets
 * timers, subscribes to something or starts a promise in any other way ends the process when it throws there.
 */
export interface FeatureScope {
  /** The timers of this clock are guarded, and do not fire after the run has ended. */
  readonly clock: Clock;
  /** The signal aborts when the run ends. */
  readonly signal: AbortSignal;
  /** Wraps a callback that the feature gives to other code. The wrapper does nothing after the run has ended. */
  guard<Args extends unknown[]>(callback: (...args: Args) => unknown): (...args: Args) => void;
  /** Counts the CPU time of work that follows an `await` for this feature. Calls, timers and guarded callbacks always count. */
  measure<Result>(work: () => Result): Result;
  /** Watches a promise that nobody awaits. */
  spawn(task: Promise<unknown>): void;
  /** Calls back when the run ends. Unlike in a listener of the signal, an exception there does not end the process. */
  defer(cleanUp: () => void): void;
}

interface Runtime {
  readonly log: Logger;
  readonly meter?: Meter;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** The supervisor for features with timers and promises. It logs each change, and sets the timer for restarts. */
export class TaskSupervisor {
  readonly #supervisor: Supervisor;
  readonly #restart: Deadline;

  constructor(
    private readonly runtime: Runtime,
    private readonly onChange: (change?: FeatureChange) => void,
  ) {
    const { log, clock, signal } = runtime;
    this.#restart = new Deadline(clock, signal, () => {
      this.#supervisor.tick(clock.steady());
      this.#restart.set(this.#supervisor.nextDeadline());
    });
    this.#supervisor = new Supervisor(
      () => momentOf(clock),
      (change) => {
        const { level, message, fields } = logLineOf(change);
        log[level](message, fields);
        this.#restart.set(this.#supervisor.nextDeadline());
        onChange(change);
      },
    );
  }

  stopped(): StoppedFeature[] {
    return this.#supervisor.stopped();
  }

  /** Runs the feature until `until` aborts, which by default is the end of the process. */
  supervise<Instance>(
    name: string,
    create: (scope: FeatureScope) => Instance,
    until: AbortSignal = this.runtime.signal,
  ): Supervised<Instance> {
    const { meter } = this.runtime;
    const measure: FeatureScope["measure"] = (work) => (meter ?? noMeter).measure(name, work);
    let run = new AbortController();
    let cleanUps = new DisposableStack();
    const end = (): void => {
      run.abort();
      cleanUps.dispose();
    };
    const supervised: Supervised<Instance> = this.#supervisor.supervise({
      name,
      meter,
      start: (fail) => {
        run = new AbortController();
        cleanUps = new DisposableStack();
        if (until.aborted) run.abort();
        return create(scopeOf(this.runtime.clock, run.signal, cleanUps, fail, measure));
      },
      stop: end,
    });
    const release = (): void => {
      this.#supervisor.release(supervised);
      try {
        end();
      } catch (error) {
        this.runtime.log.error("an optional feature has thrown an exception while it ended", {
          feature: name,
          stack: error instanceof Error ? error.stack : String(error),
        });
      }
      if (!supervised.isRunning) this.onChange();
    };
    if (until.aborted) release();
    else until.addEventListener("abort", release, { once: true });
    return supervised;
  }
}

/** Like `Supervised.call`, for work that returns a promise. */
export async function callAsync<Instance, Result>(
  supervised: Supervised<Instance>,
  work: (instance: Instance) => Promise<Result>,
): Promise<Result | undefined> {
  try {
    return await supervised.call(work);
  } catch (error) {
    supervised.fail(error);
    return undefined;
  }
}

function scopeOf(
  clock: Clock,
  signal: AbortSignal,
  cleanUps: DisposableStack,
  failFeature: (error: unknown) => void,
  measure: FeatureScope["measure"],
): FeatureScope {
  // A late exception of an earlier run must not stop the current one.
  const fail = (error: unknown): void => {
    if (!signal.aborted) failFeature(error);
  };
  const spawn = (task: Promise<unknown>): void => void task.catch(fail);
  const guard: FeatureScope["guard"] =
    (callback) =>
    (...args) => {
      if (signal.aborted) return;
      try {
        const result = measure(() => callback(...args));
        if (result instanceof Promise) spawn(result);
      } catch (error) {
        fail(error);
      }
    };
  const guardedClock: Clock = {
    now: () => clock.now(),
    steady: () => clock.steady(),
    random: () => clock.random(),
    after: (delayMs, callback) => clock.after(delayMs, guard(callback)),
  };
  const defer = (cleanUp: () => void): void => (cleanUps.disposed ? cleanUp() : cleanUps.defer(cleanUp));
  return { clock: guardedClock, signal, guard, measure, spawn, defer };
}
