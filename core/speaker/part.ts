/*
 * Every feature of the speaker is a part. A part declares the values that it reads and those that it provides (values.ts), and
 * the compiler gives it a view with only those inputs. It holds no other part.
 *
 * The speaker calls a part in two ways. It passes an event to the handler for that event at once. It calls `decide` in the next
 * tick after a value in `needs` has changed, or when the part's own deadline has passed. Both may yield actions for the driver.
 * After each call the speaker reads the part's results, its requests and its deadline.
 *
 * An exception in an essential part ends the process. An exception in an optional part stops only that part: its readers get the
 * fallback values, and a new instance is created after a pause. An optional part must therefore be able to start at any time, and
 * cannot rely on having seen earlier events.
 */
import type { ReportTables, SpeakerState } from "#core/cluster/mod.ts";
import type { KernelState } from "#core/kernel/mod.ts";
import type { Moment, SteadyMs } from "#core/time/mod.ts";
import type { EventOf, SpeakerAction, SpeakerEvent } from "./events.ts";
import type { KernelTables, SpeakerSettings } from "./settings.ts";
import type { SkippedServices } from "./skipped_services.ts";
import type { AppliedState, ProvidedValues, Requests, SpeakerPhase, ValueName, Values } from "./values.ts";

/** The declared inputs of a part. */
export interface Inputs {
  /** A change of one of these values makes the part decide. */
  readonly needs: readonly ValueName[];
  /** The part looks these values up in handlers, reports and decisions, but does not decide because they change. */
  readonly consults?: readonly ValueName[];
}

/** What a part, or a function of it, can read. */
export type View<Reads extends ValueName = never, Needs extends ValueName = never> = {
  readonly [Name in Reads | Needs]: Name extends "applied" ? AppliedState | undefined : Values[Name];
} & {
  readonly now: Moment;
  readonly settings: SpeakerSettings;
  readonly tables: KernelTables;
  /** A part does its work for one Service through this, so that one bad object harms only itself. */
  readonly skipped: SkippedServices;
  /** Returns whether one of these values has changed, and forgets those changes. It is true the first time. */
  readonly takeChanged: (...names: Needs[]) => boolean;
};

export type ViewOf<Declared extends Inputs> = View<
  Declared extends { consults: readonly (infer Name extends ValueName)[] } ? Name : never,
  Declared["needs"][number]
>;

export interface Part<PartView = never, Provides extends keyof ProvidedValues = never> {
  /** Handlers for events whose order matters, or that only this part is interested in. */
  readonly handles?: Handlers<PartView>;
  readonly decide?: (view: PartView) => Actions;
  /** When to decide although no input has changed. */
  nextDeadline?(): SteadyMs;
  /** While this is true, changes of Services do not make the part decide. */
  readonly isIdle?: boolean;
  /** A value must be replaced when it changes, or have a `revision`. A Set that is changed in place wakes no reader. */
  results?(): Pick<ProvidedValues, Provides>;
  /** The kernel state that must last until the next speaker runs. By default it is the whole desired state. */
  leftBehind?(now: SteadyMs): KernelState | undefined;
  /** The part's fields of `GET /api/v1/state`. */
  readonly report?: (view: PartView) => Partial<SpeakerState>;
  /** The part's rows of the long lists in that answer. */
  readonly tables?: ReportTables;
  /** Waiting readers of the state get an answer when this value changes, as they do when the report changes. */
  readonly changeToken?: (view: PartView) => unknown;
}

// biome-ignore lint/suspicious/noConfusingVoidType: a method without actions returns nothing
export type Actions = Iterable<SpeakerAction> | void;
/** The actions that a part's generator method yields. */
export type Yields = Generator<SpeakerAction, void>;
/** A part's event handlers, by the type of the event. */
export type Handlers<PartView = View> = {
  readonly [Type in SpeakerEvent["type"]]?: (event: EventOf<Type>, view: PartView) => Actions;
};

interface Declaration<Declared extends Inputs, Requested extends keyof Requests, Instance> {
  readonly inputs: Declared;
  /** The fields of {@link Requests} that the part sets. */
  readonly requests?: readonly Requested[];
  /** The first phase in which the part decides. The default is "checking". */
  readonly from?: SpeakerPhase;
  /** After a decision, changes of Services and BGP sessions wait this long. */
  readonly pauseMs?: number;
  /** `isRestart` is true if an earlier instance has been stopped. */
  create(view: ViewOf<Declared>, isRestart: boolean): Instance;
}

/** The instance must have the declared results and requests, and no other requests. */
type Implementation<
  Declared extends Inputs,
  Provides extends keyof ProvidedValues,
  Requested extends keyof Requests,
> = Part<ViewOf<Declared>, Provides> &
  ([Provides] extends [never] ? unknown : { results: unknown }) &
  Pick<Requests, Requested> & { readonly [Name in Exclude<keyof Requests, Requested>]?: never };

/** The declarations that only an optional part has. */
export interface OptionalTraits {
  /** A part that the settings turn off is never created. Its readers get the fallback values. */
  isEnabled?(settings: SpeakerSettings): boolean;
  /** The part is also stopped while one of these features is. A driver with the part's own name counts without being listed. */
  readonly requires?: readonly string[];
  /** Safe mode stops the part as a failure does, unless it declares here that it stays, or when. */
  readonly staysInSafeMode?: true | ((values: Values) => boolean);
  readonly whenStopped?: {
    /** A part that requests kernel state says what becomes of it: the state with its tables removed, or "keep". */
    readonly kernel?: KernelState | "keep";
    /** Withdraws what the part has told the data plane and the other nodes. */
    actions?(settings: SpeakerSettings): SpeakerAction[];
    /** Returns what the stopped part reports, which is nothing by default. */
    report?(settings: SpeakerSettings): Partial<SpeakerState>;
  };
}

/** A part's declaration, as the speaker and the diagram of ARCHITECTURE.md read it. */
export interface PartDefinition<Instance = unknown, PartView = unknown>
  extends Omit<Declaration<Inputs, keyof Requests, Instance>, "create">,
    OptionalTraits {
  readonly provides: readonly (keyof ProvidedValues)[];
  /** The values that readers get while an optional part does not run. An essential part has none. */
  readonly fallbacks: Partial<ProvidedValues> | undefined;
  create(view: PartView, isRestart: boolean): Instance;
}

/** Declares a part whose exception ends the process. */
export function essentialPart<
  Declared extends Inputs,
  Instance extends Implementation<Declared, Provides, Requested>,
  Provides extends keyof ProvidedValues = never,
  Requested extends keyof Requests = never,
>(
  declaration: Declaration<Declared, Requested, Instance> & { readonly provides?: readonly Provides[] },
): PartDefinition<Instance, ViewOf<Declared>> & { readonly fallbacks: undefined } {
  return { ...declaration, provides: declaration.provides ?? [], fallbacks: undefined };
}

/** Declares a part whose exception stops only that part. */
export function optionalPart<
  Declared extends Inputs,
  Instance extends Implementation<Declared, Provides, Requested>,
  Provides extends keyof ProvidedValues = never,
  Requested extends keyof Requests = never,
>(
  declaration: Declaration<Declared, Requested, Instance> &
    OptionalTraits & {
      /** The values that the part provides, each with the fallback that its readers get while the part does not run. */
      readonly provides?: Pick<ProvidedValues, Provides>;
    },
): PartDefinition<Instance, ViewOf<Declared>> {
  const { provides: fallbacks = {} } = declaration;
  return { ...declaration, provides: Object.keys(fallbacks) as Provides[], fallbacks };
}

export function hasNetAdmin({ netAdmin }: Pick<SpeakerSettings, "netAdmin">): boolean {
  return netAdmin !== undefined;
}

/** Whether packets are forwarded because a Service asks for it. A speaker that starts does not know yet, and keeps its rules. */
export function forwardsOnRequest({ phase, bucketAddresses, isEgressUsed }: Values): boolean {
  return phase !== "running" || bucketAddresses.size > 0 || isEgressUsed;
}

/**
 * Returns the Services that the last decision of the elections has changed. After a change of the configuration, it
 * returns all Services, and also the `known` ones, which may have lost their address.
 */
export function changedServices(
  view: View<"announcements", "decision" | "config">,
  known: Iterable<string>,
): ReadonlySet<string> {
  const services = view.takeChanged("decision") ? view.decision.services : new Set<string>();
  return view.takeChanged("config") ? new Set([...view.announcements.services(), ...known]) : services;
}

/** Like {@link changedServices}, and also returns the Services that have crossed the limit of ports since `before`. */
export function changedOrLimitedServices(
  view: View<"announcements" | "beyondPortLimit", "decision" | "config">,
  known: Iterable<string>,
  before: ReadonlySet<string>,
): ReadonlySet<string> {
  const changed = changedServices(view, known);
  return before === view.beyondPortLimit
    ? changed
    : changed.union(before.symmetricDifference(view.beyondPortLimit));
}

/** Returns whether the driver has yet to try the part's desired kernel state, and why the last attempt failed. */
export function kernelStatus(
  { applied }: View<"applied">,
  desired: KernelState | undefined,
): { isPending: boolean; error: string | undefined } {
  return { isPending: applied?.state !== desired, error: applied?.error };
}
