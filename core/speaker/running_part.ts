/*
 * Runs one part of the speaker (part.ts) according to its declaration. It keeps the part's view of its inputs current,
 * knows when the part must decide, publishes what the part provides, and applies the fallbacks when an optional part
 * stops.
 */
import { type ReportTables, type SpeakerState, significantFields } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Meter, Supervised, Supervisor } from "#core/supervisor/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { SpeakerAction, SpeakerEvent } from "./events.ts";
import type { Actions, Part, PartDefinition, View } from "./part.ts";
import { PartRequests } from "./part_requests.ts";
import type { SharedValues } from "./shared_values.ts";
import { SkippedServices } from "./skipped_services.ts";
import {
  frequentValues,
  type ProvidedValues,
  phases,
  type Requests,
  serviceValues,
  type ValueName,
  type Values,
  valuesByPart,
} from "./values.ts";

type Instance = Part<View, keyof ProvidedValues> & Partial<Requests>;

/** An optional part that throws for more Services than this has a bug of its own, and is stopped. */
const skippedServicesMax = 16;

/** What all parts of one speaker share. */
export interface PartContext extends Pick<View, "now" | "settings" | "tables"> {
  readonly values: SharedValues;
  readonly supervisor: Supervisor;
  readonly meter: Meter;
  /** The actions that the driver has yet to be given, in order. */
  readonly actions: SpeakerAction[];
}

export class RunningPart {
  readonly inputs: readonly ValueName[];
  readonly skipped: SkippedServices;
  readonly #view: View;
  readonly #requests: PartRequests;
  readonly #needs: ReadonlySet<ValueName>;
  readonly #phases: ReadonlySet<string>;
  /** Calls the part, unless it is turned off or suspended. The handle of an essential part catches nothing. */
  #handle: Pick<Supervised<Instance>, "call"> | undefined;
  #supervised: Supervised<Instance> | undefined;
  #hasStarted = false;
  /** The needs that have changed since the part last asked about them. */
  #unasked = new Set<ValueName>();
  #decidedAt: SteadyMs = -Infinity;
  /** When the part must decide because an input has changed. */
  #wakesAt: SteadyMs = Infinity;
  #deadline: SteadyMs = Infinity;
  #isIdle = false;
  #canDecide = false;
  #reports = false;
  #handledEvents: readonly string[] = [];
  #tables: ReportTables = [];
  #lastReport: unknown;
  #mayReportHaveChanged = true;

  constructor(
    readonly name: string,
    readonly definition: PartDefinition,
    private readonly context: PartContext,
  ) {
    const { inputs, from = "checking" } = definition;
    const { now, settings, tables } = context;
    this.inputs = [...inputs.needs, ...(inputs.consults ?? [])];
    this.#needs = new Set(inputs.needs);
    this.#phases = new Set(phases.slice(phases.indexOf(from)));
    const takeChanged = (...names: ValueName[]): boolean =>
      names.filter((each) => this.#unasked.delete(each)).length > 0;
    this.skipped = definition.fallbacks
      ? new SkippedServices(name, context.actions, skippedServicesMax)
      : new SkippedServices(undefined, context.actions);
    this.#view = { now, settings, tables, takeChanged, skipped: this.skipped };
    for (const input of this.inputs) this.#readInput(input);
    this.#requests = new PartRequests(name, definition, context.values, (work) => this.call(work));
    if (this.isEnabled) this.start();
    else this.#publishResults(definition.fallbacks);
  }

  get isEnabled(): boolean {
    return this.definition.isEnabled?.(this.context.settings) ?? true;
  }

  get isSuspended(): boolean {
    return this.#handle === undefined && this.isEnabled;
  }

  get isOffInSafeMode(): boolean {
    const { fallbacks, staysInSafeMode: stays } = this.definition;
    const { current } = this.context.values;
    return current.isSafeMode && fallbacks !== undefined && stays !== true && !stays?.(current);
  }

  get tables(): ReportTables {
    return this.#tables;
  }

  get handledEvents(): readonly string[] {
    return this.#handledEvents;
  }

  start(): void {
    if (!this.definition.fallbacks) {
      const part = this.#create();
      this.#handle = { call: (work) => this.context.meter.measure(this.name, () => work(part)) };
      return;
    }
    this.#supervised = this.context.supervisor.supervise({
      name: this.name,
      meter: this.context.meter,
      start: () => this.#create(),
      stop: () => this.#stopAfterFailure(),
    });
    this.#handle = this.#supervised;
  }

  /** Stops an optional part until {@link start}, because a feature that it requires has stopped. */
  suspend(): void {
    if (!this.#supervised) return;
    this.context.supervisor.release(this.#supervised);
    if (this.#supervised.isRunning) {
      this.#withdraw();
      this.#requests.suspend();
    }
    this.#supervised = undefined;
    this.#handle = undefined;
  }

  /** Stops an optional part until {@link start}, and gives the kernel the state that the part has declared for a failure. */
  turnOff(): void {
    if (!this.isEnabled) return;
    this.suspend();
    this.#requests.stopAfterFailure();
  }

  /** Returns undefined if the part does not run, or if it is optional and `work` throws. */
  call<Result>(work: (part: Instance, view: View) => Result): Result | undefined {
    (this.#view as { now: View["now"] }).now = this.context.now;
    return this.#handle?.call((part) => work(part, this.#view));
  }

  handle(event: SpeakerEvent): void {
    this.#act((part, view) => part.handles?.[event.type]?.(event as never, view));
  }

  decide(): void {
    this.#decidedAt = this.context.now.steadyMs;
    this.#wakesAt = Infinity;
    this.#act((part, view) => part.decide?.(view));
  }

  inputChanged(name: ValueName): void {
    if (!this.#readInput(name)) return;
    this.#mayReportHaveChanged = true;
    if (!this.#needs.has(name)) return;
    this.#unasked.add(name);
    if (this.#isIdle && serviceValues.has(name)) return;
    const pauseMs = frequentValues.has(name) ? (this.definition.pauseMs ?? 0) : 0;
    this.#wakesAt = Math.min(this.#wakesAt, this.#decidedAt + pauseMs);
  }

  /** When the part must decide. */
  dueAt(): SteadyMs {
    const at = Math.min(this.#wakesAt, this.#deadline);
    if (at === Infinity || !this.#canDecide) return Infinity;
    const { isConfigured, phase, isStopped } = this.context.values.current;
    return isConfigured && !isStopped && this.#phases.has(phase) ? at : Infinity;
  }

  report(): Partial<SpeakerState> | undefined {
    const report = this.call((part, view) => {
      // Derived tables compute when they are read. That must happen here, where an exception stops the right part.
      for (const [, table] of this.#tables) table.refresh();
      return part.report?.(view) ?? {};
    });
    if (report || !this.isEnabled) return report;
    return this.definition.whenStopped?.report?.(this.context.settings);
  }

  /** Returns whether the part's report has changed since the last call. */
  hasReportChanged(): boolean {
    if (!this.#mayReportHaveChanged) return false;
    this.#mayReportHaveChanged = false;
    const before = this.#lastReport;
    const report =
      this.#reports &&
      this.call((part, view) => [
        part.report && significantFields(part.report(view)),
        part.changeToken?.(view),
      ]);
    this.#lastReport = this.skipped.size > 0 ? [report, this.skipped.size] : report;
    return !isEqual(before, this.#lastReport);
  }

  #create(): Instance {
    const isRestart = this.#hasStarted;
    this.#hasStarted = true;
    (this.#view as { now: View["now"] }).now = this.context.now;
    const part = this.definition.create(this.#view, isRestart) as Instance;
    this.#unasked = new Set(this.#needs);
    this.#wakesAt = -Infinity;
    this.#canDecide = part.decide !== undefined;
    this.#handledEvents = Object.keys(part.handles ?? {});
    this.#reports = part.report !== undefined || part.changeToken !== undefined;
    this.#tables = part.tables ?? [];
    this.#publish(part);
    return part;
  }

  /** The actions of a call that throws are dropped, because they may be half of a change. */
  #act(work: (part: Instance, view: View) => Actions): void {
    const actions = this.call((part, view) => {
      const yielded = [...(work(part, view) ?? [])];
      this.#publish(part);
      return yielded;
    });
    for (const action of actions ?? []) this.context.actions.push(action);
  }

  /** Copies the current value into the view, and returns false if the change concerns only other parts. */
  #readInput(name: ValueName): boolean {
    const view = this.#view as unknown as Record<ValueName, unknown>;
    let value: unknown = this.context.values.current[name];
    if (valuesByPart.has(name)) {
      value = (value as ReadonlyMap<string, unknown> | undefined)?.get(this.name);
      if (value === view[name]) return false;
    }
    view[name] = value;
    return true;
  }

  #publish(part: Instance): void {
    this.#publishResults(part.results?.());
    this.#requests.publish(part);
    this.#deadline = part.nextDeadline?.() ?? Infinity;
    this.#isIdle = part.isIdle ?? false;
    this.#mayReportHaveChanged = true;
  }

  #publishResults(results: Partial<ProvidedValues> | undefined): void {
    for (const name of this.definition.provides)
      this.context.values.set(name, results?.[name] as Values[typeof name]);
  }

  #stopAfterFailure(): void {
    this.#withdraw();
    this.#requests.stopAfterFailure();
  }

  #withdraw(): void {
    const { definition, context } = this;
    this.skipped.retryAll();
    this.#canDecide = false;
    this.#handledEvents = [];
    this.#tables = [];
    this.#mayReportHaveChanged = true;
    this.#publishResults(definition.fallbacks);
    context.actions.push(...(definition.whenStopped?.actions?.(context.settings) ?? []));
  }
}
