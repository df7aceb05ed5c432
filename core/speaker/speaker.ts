/*
 * One speaker. Call `apply` with each event, carry out the actions that it returns, and send "tick" at `nextDeadline`.
 *
 * An event goes to the parts that have a handler for it. Parts decide only in a tick, in one pass over the list in parts.ts, so
 * the changes of one turn of the event loop are decided together.
 */
import { listsIn, type ReportTables, type SpeakerState } from "#core/cluster/mod.ts";
import {
  type FeatureChange,
  logLineOf,
  type Meter,
  noMeter,
  type StoppedFeature,
  Supervisor,
} from "#core/supervisor/mod.ts";
import { type Moment, type SteadyMs, WallOffset } from "#core/time/mod.ts";
import type { EventOf, SpeakerAction, SpeakerEvent } from "./events.ts";
import type { PartDefinition } from "./part.ts";
import { type PartName, parts } from "./parts.ts";
import { type PartContext, RunningPart } from "./running_part.ts";
import type { KernelTables, SpeakerSettings } from "./settings.ts";
import { SharedValues } from "./shared_values.ts";
import type { ValueName, Values } from "./values.ts";

/**
 * The events after which the parts decide. "kernel-found" cannot wait for a tick, because the driver would restore a
 * route whose link has gone. A frequent event must not be added: a speaker that is late would make one pass for each
 * such event in its backlog, and would never catch up.
 */
const decidingEvents = new Set<SpeakerEvent["type"]>(["tick", "synced", "ring-ready", "kernel-found"]);

/** The controller accepts no longer list of skipped Services. */
const reportedSkipsMax = 1_024;

type Create<Name extends PartName> = (typeof parts)[Name]["create"];
/** An optional part may be turned off or stopped, and then gives no answer. */
type Answer<Name extends PartName, Result> = (typeof parts)[Name]["fallbacks"] extends undefined
  ? Result
  : Result | undefined;

export class Speaker {
  readonly #context: { -readonly [Name in keyof PartContext]: PartContext[Name] };
  readonly #parts: RunningPart[] = [];
  readonly #readers = new Map<ValueName, RunningPart[]>();
  /** The running parts that have a handler for each type of event. */
  #handlers = new Map<string, RunningPart[]>();
  readonly #wallOffset = new WallOffset();
  readonly #stoppedDrivers = new Map<string, readonly StoppedFeature[]>();
  #offInSafeMode: ReadonlySet<RunningPart> = new Set();
  /** Set when a feature has stopped or started, until the parts have been told. */
  #haveFeaturesChanged = true;
  #hasUnreportedFeatureChange = false;
  #tables: ReportTables = [];

  /** `onFeatureChange` must send a tick, because a part can also fail while the driver asks it something between two events. */
  constructor(
    settings: SpeakerSettings,
    tables: KernelTables,
    now: Moment,
    private readonly onFeatureChange: (change: FeatureChange) => void,
    meter: Meter = noMeter,
  ) {
    const supervisor = new Supervisor(
      () => this.#context.now,
      (change) => this.#featureChanged(change),
    );
    this.#context = { settings, tables, now, supervisor, meter, values: new SharedValues(), actions: [] };
    for (const [name, definition] of Object.entries<PartDefinition>(parts)) {
      const part = new RunningPart(name, definition, this.#context);
      this.#parts.push(part);
      for (const input of part.inputs) this.#readers.getOrInsert(input, []).push(part);
    }
    this.#distributeChanges();
  }

  /** The current values of all parts, for the driver to read. */
  get view(): Values {
    return this.#context.values.current;
  }

  get partNames(): string[] {
    return this.#parts.map(({ name }) => name);
  }

  /** The long lists of `GET /api/v1/state`. It is a new array after a part has stopped or started. */
  get tables(): ReportTables {
    this.#distributeChanges();
    return this.#tables;
  }

  apply(event: SpeakerEvent, now: Moment): SpeakerAction[] {
    const { actions } = this.#context;
    this.#context.now = now;
    if (event.type === "drivers-stopped") this.#driversStopped(event);
    if (event.type === "tick" && !this.view.isStopped) this.#context.supervisor.tick(now.steadyMs);
    this.#distributeChanges();
    const byMs = this.#wallOffset.follow(now);
    if (byMs !== 0) this.#handle({ type: "clock-set", byMs });
    this.#retrySkipped(event);
    this.#handle(event);
    if (decidingEvents.has(event.type)) this.#decide(now.steadyMs);
    const changes = actions.flatMap((action) => (action.do === "record-change" ? action.change : []));
    if (changes.length > 0) this.#handle({ type: "addresses-changed", changes });
    return actions.splice(0);
  }

  /** When to send "tick". */
  nextDeadline({ steadyMs }: Moment): SteadyMs {
    let deadline = this.view.isStopped ? Infinity : this.#context.supervisor.nextDeadline();
    for (const part of this.#parts) deadline = Math.min(deadline, part.dueAt());
    return Math.max(steadyMs, deadline);
  }

  /** Calls a part for the driver, under supervision if the part is optional. */
  ask<Name extends PartName, Result>(
    name: Name,
    question: (part: ReturnType<Create<Name>>, view: Parameters<Create<Name>>[0]) => Result,
  ): Answer<Name, Result> {
    const part = this.#parts.find((each) => each.name === name);
    return part?.call(question as never) as Answer<Name, Result>;
  }

  /** The optional parts and drivers that have failed, and have not started again yet. */
  stoppedFeatures(): StoppedFeature[] {
    const all = [...this.#context.supervisor.stopped(), ...[...this.#stoppedDrivers.values()].flat()];
    return [...new Map(all.map((each) => [each.feature, each])).values()];
  }

  /**
   * Returns whether the reported state has changed since the last call, so that waiting readers should get an answer.
   * Changes of the members are urgent, because the controller acts on them.
   */
  takeStateChange(): "urgent" | "usual" | undefined {
    const changed = this.#parts.filter((part) => part.hasReportChanged());
    const hasFeatureChanged = this.#hasUnreportedFeatureChange;
    this.#hasUnreportedFeatureChange = false;
    if (hasFeatureChanged || changed.some(({ name }) => name === "membership")) return "urgent";
    return changed.length > 0 ? "usual" : undefined;
  }

  /** The fields of `GET /api/v1/state` that core knows, without the lists in {@link tables}. */
  summary(now: Moment = this.#context.now): SpeakerState {
    this.#context.now = now;
    const reports = this.#parts.map((part) => part.report());
    const stopped = this.stoppedFeatures();
    const skipped = this.#parts.flatMap((part) => part.skipped.list()).slice(0, reportedSkipsMax);
    const failures = {
      stoppedFeatures: stopped.length > 0 ? stopped : undefined,
      skippedServices: skipped.length > 0 ? skipped : undefined,
    };
    return Object.assign(failures, ...reports);
  }

  state(): SpeakerState {
    return { ...this.summary(), ...listsIn(this.tables) };
  }

  #retrySkipped(event: SpeakerEvent): void {
    if (event.type === "config") for (const { skipped } of this.#parts) skipped.retryAll();
    if (event.type !== "service" && event.type !== "endpoints") return;
    const isDeleted = event.type === "service" && !event.view;
    for (const { skipped } of this.#parts) if (skipped.size > 0) skipped.retry(event.service, { isDeleted });
  }

  #handle(event: SpeakerEvent): void {
    for (const part of this.#handlers.get(event.type) ?? []) {
      part.handle(event);
      this.#distributeChanges();
    }
  }

  #decide(now: SteadyMs): void {
    const { phase } = this.view;
    for (const part of this.#parts) {
      if (part.dueAt() > now) continue;
      part.decide();
      this.#distributeChanges();
    }
    if (this.view.phase !== phase) this.#decide(now);
  }

  /** Tells each part which of its inputs have changed. */
  #distributeChanges(): void {
    for (const name of this.#context.values.takeChanged())
      for (const reader of this.#readers.get(name) ?? []) reader.inputChanged(name);
    if (this.view.isSafeMode || this.#offInSafeMode.size > 0) this.#followSafeMode();
    if (!this.#haveFeaturesChanged) return;
    this.#haveFeaturesChanged = false;
    this.#followStoppedFeatures();
    this.#distributeChanges();
  }

  #followSafeMode(): void {
    const before = this.#offInSafeMode;
    if (this.#parts.every((part) => part.isOffInSafeMode === before.has(part))) return;
    this.#offInSafeMode = new Set(this.#parts.filter(({ isOffInSafeMode }) => isOffInSafeMode));
    for (const part of this.#offInSafeMode.difference(before)) part.turnOff();
    this.#haveFeaturesChanged = true;
    this.#hasUnreportedFeatureChange = true;
  }

  /** Suspends the parts whose driver or required feature has stopped, and starts those for which that is over. */
  #followStoppedFeatures(): void {
    const drivers = new Set([...this.#stoppedDrivers.values()].flat().map(({ feature }) => feature));
    const failed = new Set(this.stoppedFeatures().map(({ feature }) => feature));
    const wanted = this.#parts.filter((part) => !this.#offInSafeMode.has(part));
    for (const part of wanted) {
      const { requires = [] } = part.definition;
      const mustWait = drivers.has(part.name) || requires.some((name) => failed.has(name));
      if (mustWait) part.suspend();
      else if (part.isSuspended && !this.view.isStopped) part.start();
    }
    const suspended = wanted.filter(({ isSuspended }) => isSuspended).map(({ name }) => name);
    this.#context.values.set("stoppedFeatures", new Set([...failed, ...suspended]));
    this.#tables = this.#parts.flatMap(({ tables }) => tables);
    this.#handlers = new Map();
    for (const part of this.#parts)
      for (const type of part.handledEvents) this.#handlers.getOrInsert(type, []).push(part);
  }

  #featureChanged(change: FeatureChange): void {
    this.#context.actions.push({ do: "log", ...logLineOf(change) });
    if (change.type === "stopped")
      this.#context.actions.push({ do: "count-feature-failure", feature: change.feature });
    this.#haveFeaturesChanged = true;
    this.#hasUnreportedFeatureChange = true;
    this.onFeatureChange(change);
  }

  #driversStopped({ thread, stopped }: EventOf<"drivers-stopped">): void {
    const before = this.#stoppedDrivers.get(thread) ?? [];
    for (const { feature, failures } of stopped)
      if (!before.some((each) => each.feature === feature && each.failures === failures))
        this.#context.actions.push({ do: "count-feature-failure", feature });
    this.#stoppedDrivers.set(thread, stopped);
    this.#haveFeaturesChanged = true;
    this.#hasUnreportedFeatureChange = true;
  }
}
