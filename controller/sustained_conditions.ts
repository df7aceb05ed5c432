import type { Moment, SteadyMs, WallMs } from "#core/time/mod.ts";

interface Known<Value> {
  readonly value: Value;
  readonly since: Moment;
  readonly hasLasted: boolean;
}

/** The result of {@link SustainedConditions.set}. */
export interface SustainedChanges<Value> {
  /** The values that have lasted long enough, each with the time of its start. */
  readonly lasting: (Value & { since: WallMs })[];
  /** The values in `lasting` that were not in the previous result. */
  readonly started: Value[];
  /** The values of the previous result that are gone. */
  readonly ended: Value[];
  /** When the next of the remaining values will have lasted long enough. */
  readonly nextAt: SteadyMs | undefined;
}

/** Filters out short-lived conditions: reports a value once when it has lasted, and once when it ends. */
export class SustainedConditions<Value> {
  #known = new Map<string, Known<Value>>();

  constructor(
    private readonly keyOf: (value: Value) => string,
    private readonly durationMsOf: (value: Value) => number,
  ) {}

  /** Takes all values that are present now. */
  set(values: readonly Value[], now: Moment): SustainedChanges<Value> {
    const known = new Map<string, Known<Value>>();
    const lasting: (Value & { since: WallMs })[] = [];
    const started: Value[] = [];
    let nextAt: SteadyMs | undefined;
    for (const value of values) {
      const key = this.keyOf(value);
      const { since = now, hasLasted: wasReported = false } = this.#known.get(key) ?? {};
      const dueAt = since.steadyMs + this.durationMsOf(value);
      const hasLasted = now.steadyMs >= dueAt;
      known.set(key, { value, since, hasLasted });
      if (!hasLasted) nextAt = Math.min(nextAt ?? dueAt, dueAt);
      else lasting.push({ ...value, since: since.wallMs });
      if (hasLasted && !wasReported) started.push(value);
    }
    const ended = [...this.#known].flatMap(([key, one]) =>
      one.hasLasted && !known.has(key) ? [one.value] : [],
    );
    this.#known = known;
    return { lasting, started, ended, nextAt };
  }
}
