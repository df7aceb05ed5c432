import { type Clock, escalate, escalateRejection, systemClock } from "#clock/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Logger } from "./logger.ts";
import { type ReflectorSink, reflect } from "./reflector.ts";
import type { KubeClient, KubeObject, ListOptions, ResourceType } from "./types.ts";
import { withoutManagedFields } from "./types.ts";
import { forgetKey, sharedKey } from "./views/shared.ts";

export interface InformerOptions<T> extends ListOptions {
  resource: ResourceType;
  /**
   * Reduces an object to the fields that are used. It may throw (`ShapeError`): then the object is logged and left out,
   * or its last valid version stays. Other objects are not affected. Undefined: the object is not kept.
   */
  project: (object: KubeObject) => T | undefined;
  log: Logger;
  /** Ends list and watch. */
  signal: AbortSignal;
  /** An exception of a handler is escalated on this clock: it ends the process, or the optional feature that owns the clock. */
  clock?: Clock;
  /** Lists start only after this has resolved. */
  after?: Promise<unknown>;
  /**
   * MetalLB's roles lack the right, and the start must not wait for it. A refusal of the first list therefore comes at
   * once. Later refusals are retried and reported as usual.
   */
  startsWithoutPermission?: boolean;
}

/** What an informer knows about the write that has changed an object. */
export interface SeenWrite {
  /** The object's resourceVersion as it was last seen before the write, and as it is now. */
  readonly versions: readonly [former: string | undefined, current: string | undefined];
  /** The object's `metadata.managedFields`, if the change arrived as a watch event. */
  readonly managedFields: unknown;
}

/** Called by an informer; `before` is undefined for a new object, and `key` is that of {@link Informer.get}. */
export interface InformerHandler<T> {
  changed(after: T, before: T | undefined, key: string, write?: SeenWrite): void;
  removed(before: T): void;
}

/** What the readers of a local copy see. */
export type Informer<T> = Readonly<Omit<Store<T>, keyof ReflectorSink | Selecting>>;
type Selecting = "select" | "selectMore" | "drop";

/** Starts at once; handlers subscribed before the first `await` see every object. */
export function createInformer<T>(
  client: KubeClient,
  options: InformerOptions<T>,
): Informer<T> & Pick<Store<T>, Selecting> {
  const { resource, log, signal, clock = systemClock } = options;
  const store = new Store<T>(options);
  const run = () => reflect({ client, resource, sink: store, log, clock, signal });
  escalateRejection(clock, options.after ? options.after.then(run) : run());
  return store;
}

interface Entry<T> {
  readonly key: string;
  readonly uid: string | undefined;
  resourceVersion: string | undefined;
  value: T;
}

/** The local copy of one kind: a reflector fills it by list and watch, and it calls the handlers. */
class Store<T> implements ReflectorSink {
  scope: ListOptions;
  synced = false;
  /** False while the API server is away: the copy has the last known state. */
  connected = false;
  /** The API server answers, but refuses: no permission, or no such kind. */
  isRefused = false;
  /** Why the copy is not live: the last refusal or failure; undefined while it is live. */
  lastError: string | undefined;
  readonly #entries = new Map<string, Entry<T>>();
  readonly #handlers = new Set<InformerHandler<T>>();
  readonly #connectionListeners = new Set<(connected: boolean) => void>();
  readonly #firstList = Promise.withResolvers<void>();
  readonly #firstAnswer = Promise.withResolvers<void>();
  /** For each list that {@link selectMore} waits for: the objects of which the watch has told since. */
  readonly #newerThanList = new Set<Set<string>>();
  #listedKeys: Set<string> | undefined;
  #listBeganAt: SteadyMs = Number.NEGATIVE_INFINITY;
  /** When the last complete list started. */
  #freshSince: SteadyMs = Number.NEGATIVE_INFINITY;
  #waiting: { since: SteadyMs; resolve: () => void }[] = [];
  #relist = new AbortController();
  #rewatch = new AbortController();
  #hasHandlerFailed = false;

  readonly #clock: Clock;
  readonly #hasServices: boolean;

  constructor(private readonly options: InformerOptions<T>) {
    const { namespace, labelSelector, fieldSelector } = options;
    const mayLackPermission = options.mayLackPermission || options.startsWithoutPermission;
    this.scope = { namespace, labelSelector, fieldSelector, mayLackPermission };
    this.#clock = options.clock ?? systemClock;
    this.#hasServices = options.resource.kind === "Service";
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Resolves at the first complete list. */
  whenSynced(): Promise<void> {
    return this.#firstList.promise;
  }

  /**
   * Resolves at the first complete list, or when the API server refuses it (403: no permission, 404: no such kind).
   * Then the copy is empty, {@link lastError} has the reason, and the informer keeps retrying.
   */
  whenAnswered(): Promise<void> {
    return this.#firstAnswer.promise;
  }

  /**
   * Resolves when the copy is based on a complete list that started at that time of the steady clock or later; requests
   * a new list if needed. Handlers are called only for objects that have changed.
   */
  freshSince(steadyMs: SteadyMs): Promise<void> {
    if (this.#freshSince >= steadyMs) return Promise.resolve();
    return new Promise((resolve) => {
      this.#waiting.push({ since: steadyMs, resolve });
      const isListing = this.#listedKeys !== undefined && this.#listBeganAt >= steadyMs;
      if (!isListing) this.#relist.abort();
    });
  }

  get relist(): AbortSignal {
    return this.#relist.signal;
  }

  get rewatch(): AbortSignal {
    return this.#rewatch.signal;
  }

  /** Key is `namespace/name`, or `name` for a cluster-scoped kind. */
  get(key: string): T | undefined {
    return this.#entries.get(key)?.value;
  }

  resourceVersionOf(key: string): string | undefined {
    return this.#entries.get(key)?.resourceVersion;
  }

  *values(): IterableIterator<T> {
    for (const entry of this.#entries.values()) yield entry.value;
  }

  /** Calls the handler for each known object, and then for each change until the signal aborts. */
  subscribe(handler: InformerHandler<T>, signal?: AbortSignal): void {
    if (signal?.aborted) return;
    this.#handlers.add(handler);
    signal?.addEventListener("abort", () => this.#handlers.delete(handler), { once: true });
    for (const { key, value } of [...this.#entries.values()])
      this.#call(() => handler.changed(value, undefined, key));
  }

  /** Calls back when {@link connected} or {@link isRefused} changes, until the signal aborts. */
  onConnection(listener: (connected: boolean) => void, signal?: AbortSignal): void {
    if (signal?.aborted) return;
    this.#connectionListeners.add(listener);
    signal?.addEventListener("abort", () => this.#connectionListeners.delete(listener), { once: true });
  }

  /** Lists everything again, with another selector. */
  select(labelSelector: string): void {
    this.scope = { ...this.scope, labelSelector };
    this.#relist.abort();
  }

  /** The watch goes on with another selector, and `list` has the objects that are new in it. If that fails, everything is listed again. */
  async selectMore(labelSelector: string, list: () => Promise<{ items: KubeObject[] }>): Promise<void> {
    if (labelSelector !== this.scope.labelSelector) {
      this.scope = { ...this.scope, labelSelector };
      this.#rewatch.abort();
      this.#rewatch = new AbortController();
    }
    // A list that is older than the start of the watch would lack the changes in between.
    if (this.#listedKeys) await this.freshSince(this.#listBeganAt);
    const newer = new Set<string>();
    this.#newerThanList.add(newer);
    const found = await list().catch(() => this.#relist.abort());
    if (!this.#newerThanList.delete(newer)) return;
    for (const object of found?.items ?? []) if (!newer.has(keyOf(object))) this.listed(object);
  }

  drop(isUnwanted: (value: T) => boolean): void {
    for (const { key, value } of this.#entries.values()) if (isUnwanted(value)) this.#remove(key);
  }

  listBegan(): void {
    this.#newerThanList.clear();
    this.#listedKeys = new Set();
    this.#listBeganAt = this.#clock.steady();
    if (this.#relist.signal.aborted) this.#relist = new AbortController();
  }

  listed(object: KubeObject): void {
    this.#listedKeys?.add(keyOf(object));
    this.#take(object);
  }

  listEnded(): void {
    const listed = this.#listedKeys;
    this.#listedKeys = undefined;
    for (const key of [...this.#entries.keys()]) if (!listed?.has(key)) this.#remove(key);
    this.synced = true;
    this.#firstList.resolve();
    this.#firstAnswer.resolve();
    this.#freshSince = this.#listBeganAt;
    const isFresh = ({ since }: { since: SteadyMs }) => since <= this.#freshSince;
    for (const { resolve } of this.#waiting.filter(isFresh)) resolve();
    this.#waiting = this.#waiting.filter((one) => !isFresh(one));
  }

  changed(object: KubeObject, managedFields?: unknown): void {
    const version = object.metadata.resourceVersion;
    if (version === undefined || this.#entries.get(keyOf(object))?.resourceVersion !== version)
      this.#take(object, managedFields);
  }

  /** Does not compare versions: after a restore of etcd, a list may have another content under a known one. */
  #take(object: KubeObject, managedFields?: unknown): void {
    const key = keyOf(object);
    for (const newer of this.#newerThanList) newer.add(key);
    const { uid, resourceVersion } = object.metadata;
    let before = this.#entries.get(key);
    // Deleted and created again while the watch was down: two objects, not a change of one.
    if (before && before.uid !== uid) {
      this.#remove(key);
      before = undefined;
    }
    let value: T | undefined;
    try {
      value = this.options.project(object);
    } catch (error) {
      const { log, resource } = this.options;
      log.error("cannot read an object", { resource: resource.plural, object: key, error: String(error) });
      return;
    }
    if (value === undefined) {
      this.#remove(key);
      return;
    }
    withoutManagedFields(object);
    const entry = before ?? { key: this.#hasServices ? sharedKey(key) : key, uid, resourceVersion, value };
    if (!before) this.#entries.set(entry.key, entry);
    const previous = before?.value;
    const write: SeenWrite = { versions: [before?.resourceVersion, resourceVersion], managedFields };
    entry.resourceVersion = resourceVersion;
    // Most updates only change unused fields, such as a Node's heartbeat: they do not count as changes.
    if (before && Bun.deepEquals(previous, value)) return;
    entry.value = value;
    for (const handler of this.#handlers)
      this.#call(() => handler.changed(value, previous, entry.key, write));
  }

  deleted(object: KubeObject): void {
    for (const newer of this.#newerThanList) newer.add(keyOf(object));
    this.#remove(keyOf(object));
  }

  connection(problem: string | undefined, isRefused: boolean): void {
    if (isRefused) this.#firstAnswer.resolve();
    if (this.options.startsWithoutPermission && (isRefused || this.synced))
      this.scope = { ...this.scope, mayLackPermission: this.options.mayLackPermission };
    const isConnected = problem === undefined;
    const hasChanged = isConnected !== this.connected || isRefused !== this.isRefused;
    this.isRefused = isRefused;
    this.lastError = problem;
    if (!hasChanged) return;
    this.connected = isConnected;
    for (const listener of this.#connectionListeners) this.#call(() => listener(isConnected));
  }

  #remove(key: string): void {
    const entry = this.#entries.get(key);
    if (!entry) return;
    this.#entries.delete(key);
    for (const handler of this.#handlers) this.#call(() => handler.removed(entry.value));
    if (this.#hasServices) forgetKey(key);
  }

  /**
   * The reflector would take a handler's exception for a broken watch, and retry. After an exception no handler is called again,
   * because the state behind the handlers may be half updated.
   */
  #call(handler: () => void): void {
    if (this.#hasHandlerFailed) return;
    try {
      handler();
    } catch (error) {
      this.#hasHandlerFailed = true;
      escalate(this.#clock, error);
    }
  }
}

function keyOf(object: KubeObject): string {
  const { namespace, name } = object.metadata;
  return namespace ? `${namespace}/${name}` : name;
}
