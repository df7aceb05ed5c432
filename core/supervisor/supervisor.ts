/*
 * All speakers read the same objects, and so do all controllers. A bug that one object triggers therefore hits every process at
 * the same moment, and restarting the process does not help: the next one reads the same object. That is acceptable only for the
 * code without which the process is useless. Every other feature runs under a supervisor.
 *
 * The owner of a feature enters it only through `Supervised.call`. If the feature throws, the supervisor drops that instance,
 * because its state may be half updated, and creates a new one after a pause. The pause doubles with each failure in a row.
 */
import type { Moment, SteadyMs, WallMs } from "#core/time/mod.ts";
import type { Meter } from "./cpu_meter.ts";

const firstPauseMs = 2_000;
const pauseMaxMs = 300_000;
/** A feature that has run for this long has recovered, so its next failure gets the first pause again. */
const recoveredAfterMs = 600_000;
const errorLengthMax = 500;

export interface OptionalFeature<Instance> {
  /** The name that users see in `status`, in the log and in metrics, such as "egress". */
  readonly name: string;
  /** Measures the CPU time of each {@link Supervised.call}. */
  readonly meter?: Meter;
  /** Creates the feature with fresh state. `fail` is {@link Supervised.fail}. */
  start(fail: (error: unknown) => void): Instance;
  /** Releases what a failed instance holds, such as sockets. The instance is undefined if `start` threw. */
  stop?(instance: Instance | undefined): void;
}

/** A feature that has thrown an exception and has not been started again yet. */
export interface StoppedFeature {
  readonly feature: string;
  /** The exception's message. */
  readonly error: string;
  /** The time of the first failure in a row. */
  readonly since: WallMs;
  /** The number of failures in a row. */
  readonly failures: number;
}

export type FeatureChange =
  /** `stack` is undefined if an earlier failure in the same row had the same stack, so that it is logged once. */
  | ({ readonly type: "stopped"; readonly pauseMs: number; readonly stack?: string } & StoppedFeature)
  | { readonly type: "restarted"; readonly feature: string };

/** Stops optional features that throw, and starts them again. Call {@link tick} at {@link nextDeadline}. */
export class Supervisor {
  readonly #features: Supervised<unknown>[] = [];

  constructor(
    private readonly now: () => Moment,
    private readonly onChange: (change: FeatureChange) => void,
  ) {}

  /** Starts the feature at once. */
  supervise<Instance>(feature: OptionalFeature<Instance>): Supervised<Instance> {
    const supervised = new Supervised(feature, this.now, this.onChange);
    this.#features.push(supervised as Supervised<unknown>);
    supervised.start();
    return supervised;
  }

  /** Forgets a feature that its owner no longer wants, so that it is neither restarted nor listed. */
  release(supervised: Supervised<unknown>): void {
    const index = this.#features.indexOf(supervised);
    if (index >= 0) this.#features.splice(index, 1);
  }

  stopped(): StoppedFeature[] {
    return this.#features.flatMap(({ failure }) => failure ?? []);
  }

  nextDeadline(): SteadyMs {
    let deadline = Infinity;
    for (const { restartAt } of this.#features) deadline = Math.min(deadline, restartAt);
    return deadline;
  }

  /** Starts the features whose pause is over. */
  tick(now: SteadyMs): void {
    for (const supervised of [...this.#features]) if (supervised.restartAt <= now) supervised.start();
  }
}

/** The handle by which the owner of an optional feature calls it. */
export class Supervised<Instance> {
  #instance: Instance | undefined;
  #lastFailure: StoppedFeature | undefined;
  #startedAt: SteadyMs = -Infinity;
  #restartAt: SteadyMs = Infinity;
  #isInCall = false;
  readonly #loggedStacks = new Set<string>();

  constructor(
    private readonly feature: OptionalFeature<Instance>,
    private readonly now: () => Moment,
    private readonly onChange: (change: FeatureChange) => void,
  ) {}

  get isRunning(): boolean {
    return this.#restartAt === Infinity;
  }

  /** Undefined while the feature runs. */
  get failure(): StoppedFeature | undefined {
    return this.isRunning ? undefined : this.#lastFailure;
  }

  /** Infinity while the feature runs. */
  get restartAt(): SteadyMs {
    return this.#restartAt;
  }

  /** Runs `work` on the feature. Returns undefined if the feature is stopped, or stops because `work` throws. */
  call<Result>(work: (instance: Instance) => Result): Result | undefined {
    const { meter, name } = this.feature;
    return meter ? meter.measure(name, () => this.#call(work)) : this.#call(work);
  }

  #call<Result>(work: (instance: Instance) => Result): Result | undefined {
    const instance = this.#instance;
    if (instance === undefined) return undefined;
    // An exception in a nested call must also end the outer one, which would otherwise go on with the dropped instance.
    if (this.#isInCall) return work(instance);
    this.#isInCall = true;
    try {
      return work(instance);
    } catch (error) {
      this.fail(error);
      return undefined;
    } finally {
      this.#isInCall = false;
    }
  }

  /** Stops the feature because of an exception that did not pass through {@link call}, such as a rejected promise. */
  fail(error: unknown): void {
    if (!this.isRunning) return;
    const { wallMs, steadyMs } = this.now();
    if (steadyMs - this.#startedAt >= recoveredAfterMs) {
      this.#lastFailure = undefined;
      this.#loggedStacks.clear();
    }
    const failures = (this.#lastFailure?.failures ?? 0) + 1;
    const pauseMs = Math.min(pauseMaxMs, firstPauseMs * 2 ** (failures - 1));
    this.#restartAt = steadyMs + pauseMs;
    this.#lastFailure = {
      feature: this.feature.name,
      error: (error instanceof Error ? error.message : String(error)).slice(0, errorLengthMax),
      since: this.#lastFailure?.since ?? Math.round(wallMs),
      failures,
    };
    const stacks = [error, ...this.#dropInstance()].flatMap((each) => this.#unloggedStackOf(each) ?? []);
    this.onChange({ type: "stopped", ...this.#lastFailure, pauseMs, stack: stacks.join("\n") || undefined });
  }

  /** Only the {@link Supervisor} calls this method. */
  start(): void {
    const isRestart = !this.isRunning;
    this.#startedAt = this.now().steadyMs;
    this.#restartAt = Infinity;
    try {
      this.#instance = this.feature.start((error) => this.fail(error));
    } catch (error) {
      this.fail(error);
    }
    // The feature may have called `fail` while it started.
    if (!this.isRunning) this.#instance = undefined;
    else if (isRestart) this.onChange({ type: "restarted", feature: this.feature.name });
  }

  /** Returns the exception of the feature's `stop`, if it throws too. */
  #dropInstance(): unknown[] {
    const instance = this.#instance;
    this.#instance = undefined;
    try {
      this.feature.stop?.(instance);
      return [];
    } catch (error) {
      return [error];
    }
  }

  #unloggedStackOf(error: unknown): string | undefined {
    const stack = (error instanceof Error && error.stack) || String(error);
    // The message may quote a value that differs each time, and the callers vary too. The throwing line identifies the bug.
    const place = /^\s+at (?!assert\b).*/m.exec(stack)?.[0] ?? "";
    if (this.#loggedStacks.has(place)) return undefined;
    this.#loggedStacks.add(place);
    return stack;
  }
}

/** The log line for a change, in the same words for the speaker, its worker thread and the controller. */
export function logLineOf(change: FeatureChange): {
  level: "error" | "info";
  message: string;
  fields: Record<string, unknown>;
} {
  const { feature } = change;
  if (change.type === "restarted")
    return { level: "info", message: "an optional feature has started again", fields: { feature } };
  const { error, failures, pauseMs, stack } = change;
  return {
    level: "error",
    message: "an optional feature has stopped because of a bug, and will start again after a pause",
    fields: { feature, error, failures, pauseMs, stack },
  };
}
