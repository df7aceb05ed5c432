/*
 * Makes optional features throw. It learns of a feature when the supervisor starts it, so no feature is listed anywhere.
 *
 * The exception is thrown inside the feature, whoever has called it. A caller that bypasses the supervisor therefore ends the
 * simulated process. These are a feature's entry points:
 *
 * - `start`, which includes its constructor, and `call`, which is any work that the supervisor is asked to run;
 * - the methods, getters and event handlers of its instance, which are known as soon as it has started;
 * - its timers and guarded callbacks, and the private async methods that it starts, which are known when they first run.
 */
import type { OptionalFeature, Supervised } from "#core/supervisor/mod.ts";
import type { Process, Thread } from "../os/process.ts";
import { currentThread } from "../os/scheduler.ts";

export const bugMessage = "a simulated bug";

/** One log line may have several stacks, such as that of a feature's cleanup after it has thrown. */
export function isOnlyOfSimulatedBugs(line: string): boolean {
  const messages = line.match(/\w*Error: .*?\\n {4}at /g) ?? [];
  return messages.length > 0 && messages.every((message) => message.includes(bugMessage));
}

export interface Feature {
  /** For example "driver kernel". A part and its driver have the same name. */
  readonly id: string;
  readonly name: string;
  readonly kind: "part" | "driver" | "worker" | "controller";
  readonly entries: Map<string, Entry>;
  prototype?: object;
}

export interface Entry {
  readonly feature: Feature;
  readonly name: string;
  /** The caller of an async method may take its exception for a failed request, and try again. */
  readonly isBackground: boolean;
  /** The nodes on which it has thrown. */
  readonly thrownOn: Set<string>;
  /** Exceptions of a running feature that have not reached its supervisor. */
  readonly uncaught: Set<Error>;
}

/** One feature in one process. */
export interface Placement {
  readonly feature: Feature;
  readonly thread: Thread;
  readonly supervised: Supervised<unknown>;
  /** The number of its current run. */
  run: number;
}

interface Run {
  readonly placement: Placement;
  readonly number: number;
}

/** Returns whether the entry point throws now. */
export type Bug = (entry: Entry, process: Process) => boolean;

export class Injector {
  readonly features = new Map<string, Feature>();
  readonly bugs = new Set<Bug>();
  /** Replaces the supervisor's growing pause. */
  pauseMs: number | undefined;
  /** The simulator itself reads the product's tables. */
  isSuspended = false;
  /** The essential code that throws, and all that has been seen to run. */
  essentialBug: string | undefined;
  readonly essentials = new Set<string>();
  readonly #placements = new Map<Supervised<unknown>, Placement>();
  readonly #entryOf = new WeakMap<object, Entry>();
  /** The run whose code is on the stack. */
  #current: Run | undefined;

  /** The features that the live processes want to run. */
  placements(): Placement[] {
    return [...this.#placements.values()].filter(({ thread }) => thread.process.isAlive);
  }

  stopped(): Placement[] {
    return this.placements().filter(({ supervised }) => !supervised.isRunning);
  }

  /** Calls each feature, so that a bug also stops those that are idle. */
  callAll(): void {
    for (const { thread, supervised } of this.placements())
      thread.after(0, () => {
        // `Supervised.call` would skip a feature that has no instance.
        try {
          if (supervised.isRunning) this.call(supervised, () => {});
        } catch (error) {
          supervised.fail(error);
        }
      });
  }

  // The product calls the following methods, through `edits.ts`.

  start(
    supervised: Supervised<unknown>,
    definition: OptionalFeature<unknown>,
    create: () => unknown,
  ): unknown {
    const placement = this.#placements.getOrInsertComputed(supervised, () => ({
      ...{ supervised, thread: currentThread(), run: 0 },
      feature: this.#featureOf(definition),
    }));
    const run = { placement, number: ++placement.run };
    const instance = this.#created(run, create);
    if (typeof instance === "function") return this.#wrapped(run, "()", instance);
    if (typeof instance !== "object" || instance === null) return instance;
    if (instance.constructor !== Object) placement.feature.prototype = Object.getPrototypeOf(instance);
    this.#wrapMembers(run, instance);
    const { handles = {} } = instance as { handles?: object };
    for (const [type, handler] of Object.entries(handles))
      handles[type] = this.#wrapped(run, `event ${type}`, handler);
    return instance;
  }

  call(supervised: Supervised<unknown>, work: () => unknown): unknown {
    const placement = this.#placements.get(supervised);
    return placement ? this.#enter({ placement, number: placement.run }, "call", work) : work();
  }

  failed(error: unknown): void {
    this.#entryOf.get(Object(error))?.uncaught.delete(error);
  }

  released(supervised: Supervised<unknown>): void {
    this.#placements.delete(supervised);
  }

  scope(scope: { guard: (callback) => unknown; clock?: object }): object {
    const run = this.#current;
    const wrapped =
      (what: string, callback) =>
      (...args) =>
        this.#enter(run, `${what} ${excerptOf(callback)}`, () => callback(...args));
    const { clock } = scope;
    return {
      ...scope,
      guard: (callback) => scope.guard(wrapped("callback", callback)),
      clock: clock && {
        ...clock,
        after: (delayMs, callback) => clock.after(delayMs, wrapped("timer", callback)),
      },
    };
  }

  background(object: object, method: string): void {
    const run = this.#current;
    if (run) this.#throwIfDue(run, this.#entry(run, `${object.constructor.name}.${method}`, true));
  }

  essential(code: string): void {
    const name = this.#current ? `${code}, called by an optional feature` : code;
    this.essentials.add(name);
    if (name !== this.essentialBug) return;
    // One exception must be enough.
    this.essentialBug = undefined;
    throw new Error(`${bugMessage} in ${name}`);
  }

  #featureOf({ name, isTask }: OptionalFeature<unknown> & { isTask?: true }): Feature {
    const thread = currentThread();
    const { process } = thread;
    const ofSpeaker = thread !== process.main ? "worker" : isTask ? "driver" : "part";
    const kind = process.name.startsWith("controller") ? "controller" : ofSpeaker;
    const id = `${kind} ${name}`;
    return this.features.getOrInsertComputed(id, () => ({ id, name, kind, entries: new Map() }));
  }

  #entry({ placement: { feature } }: Run, name: string, isBackground = false): Entry {
    return feature.entries.getOrInsertComputed(name, () => ({
      ...{ feature, name, isBackground },
      thrownOn: new Set(),
      uncaught: new Set(),
    }));
  }

  #enter(run: Run, name: string, work: () => unknown): unknown {
    const outer = this.#current;
    this.#current = run;
    try {
      const entry = this.#entry(run, name);
      // Only a feature can close its own sockets, so its cleanup throws at its end.
      const isCleanup = name === "close()";
      if (!isCleanup) this.#throwIfDue(run, entry);
      const result = work();
      if (isCleanup) this.#throwIfDue(run, entry);
      return result;
    } finally {
      this.#current = outer;
    }
  }

  #throwIfDue({ placement, number }: Run, entry: Entry): void {
    const { process } = placement.thread;
    if (this.isSuspended || !this.bugs.values().some((bug) => bug(entry, process))) return;
    const error = new Error(`${bugMessage} in ${entry.feature.id}, ${entry.name}`);
    entry.thrownOn.add(process.host.name);
    const { supervised } = placement;
    if (number === placement.run && supervised.isRunning && this.#placements.has(supervised)) {
      entry.uncaught.add(error);
      this.#entryOf.set(error, entry);
    }
    throw error;
  }

  /** From the second start on, the feature's class is known. That reaches the methods which only `start` calls. */
  #created(run: Run, create: () => unknown): unknown {
    const { prototype = {} } = run.placement.feature;
    const original = Object.getOwnPropertyDescriptors(prototype);
    this.#wrapMembers(run, prototype, Object.entries(original));
    try {
      return this.#enter(run, "start", create);
    } finally {
      Object.defineProperties(prototype, original);
    }
  }

  #wrapMembers(run: Run, object: object, members = membersOf(object)): void {
    for (const [name, descriptor] of members) {
      const { get, value } = descriptor;
      if (get)
        Object.defineProperty(object, name, { ...descriptor, get: this.#wrapped(run, `get ${name}`, get) });
      else if (typeof value === "function" && name !== "constructor")
        object[name] = this.#wrapped(run, `${name}()`, value);
    }
  }

  #wrapped(run: Run, name: string, method: (...args: unknown[]) => unknown): typeof method {
    this.#entry(run, name);
    const enter = (work: () => unknown) => this.#enter(run, name, work);
    return function (this: unknown, ...args) {
      return enter(() => method.apply(this, args));
    };
  }
}

/** The properties of the object and of its classes, without the callbacks that its constructor was given. */
function membersOf(object: object): [string, PropertyDescriptor][] {
  const members = new Map<string, PropertyDescriptor>();
  for (let each = object; each && each !== Object.prototype; each = Object.getPrototypeOf(each))
    for (const [name, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(each)))
      members.getOrInsert(name, descriptor);
  const source = String(object.constructor);
  // A feature may return its context, whose `spawn` belongs to the supervisor.
  members.delete("spawn");
  return [...members].filter(([name]) => !source.includes(`this.${name} = ${name};`));
}

/** Callbacks have no names, so the start of their source tells them apart. */
function excerptOf(callback: () => unknown): string {
  const source = String(callback);
  return source.includes("[native code]") ? callback.name : source.replaceAll(/\s+/g, " ").slice(0, 60);
}
