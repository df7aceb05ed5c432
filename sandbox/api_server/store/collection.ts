import type { KubeObject } from "../object.ts";
import { Stored } from "./store.ts";

/** The changes that a subscriber gets: all, one namespace's, or one object's. */
export interface Scope {
  /** All namespaces if absent; "" for objects without one. */
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
}

/** The part of the store that a collection needs. */
export interface Journal {
  readonly revision: number;
  /** The revision of the next write; called once per write. */
  nextRevision(): number;
  /** Called before a change; an exception stops it. */
  keep(collection: Collection, change: Change): void;
  /** Delivers a change to subscribers, in order. */
  publish(collection: Collection, change: Change): void;
}

type Listener = (change: Change) => void;

interface Bucket {
  readonly byName: Map<string, Stored>;
  /** A cache; cleared at each creation and deletion. */
  sortedNames?: string[] | undefined;
}

const everything = "*";

/** All objects of one kind, by namespace and name, with the changes that led to them. */
export class Collection {
  readonly #journal: Journal;
  readonly #buckets = new Map<string, Bucket>();
  readonly #window: ChangeWindow;
  readonly #listeners = new Map<string, Set<Listener>>();
  #size = 0;

  constructor(
    /** `services`, `ipaddresspools.metallb.io`. */
    readonly id: string,
    journal: Journal,
    changesMax: number,
  ) {
    this.#journal = journal;
    this.#window = new ChangeWindow(changesMax, journal.revision);
  }

  get size(): number {
    return this.#size;
  }

  get(namespace: string, name: string): Stored | undefined {
    return this.#buckets.get(namespace)?.byName.get(name);
  }

  /** How many there are in the namespace. */
  count(namespace: string): number {
    return this.#buckets.get(namespace)?.byName.size ?? 0;
  }

  /** In the order of their keys, as etcd returns them: "a-b/c" is before "a/c". */
  list(namespace?: string): Stored[] {
    if (namespace !== undefined) return listBucket(this.#buckets.get(namespace));
    const prefixes = [...this.#buckets.keys()].map((each) => `${each}/`).sort();
    return prefixes.flatMap((each) => listBucket(this.#buckets.get(each.slice(0, -1))));
  }

  /** The list as of `revision`; undefined if that is no longer known. */
  listAt(revision: number, namespace?: string): Stored[] | undefined {
    const changes = this.#window
      .since(revision)
      ?.filter(({ after }) => namespace === undefined || after.namespace === namespace);
    const objects = this.list(namespace);
    if (changes === undefined || changes.length === 0) return changes && objects;
    const then = new Map(objects.map((stored) => [stored.key, stored]));
    for (const { before, after } of changes.reverse()) {
      if (before === undefined) then.delete(after.key);
      else then.set(after.key, before);
    }
    return [...then].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, stored]) => stored);
  }

  /** Stores a new object and sets its resourceVersion. */
  insert(object: KubeObject): Stored {
    const { namespace = "", name } = object.metadata;
    if (this.get(namespace, name) !== undefined) throw new Error(`${this.id} "${name}" is stored already`);
    const after = this.#version(object);
    const change: Change = { type: "ADDED", revision: after.revision, after };
    this.#journal.keep(this, change);
    this.#place(after);
    this.#record(change);
    return after;
  }

  /** Restores the objects of an earlier run; subscribers are not called. */
  restore(object: KubeObject, revision: number): void {
    this.#place(new Stored(object, revision));
  }

  /** Compare and swap: refuses if `before` is not the stored version. */
  replace(before: Stored, object: KubeObject): Stored {
    const bucket = this.#current(before);
    const after = this.#version(object);
    const change: Change = { type: "MODIFIED", revision: after.revision, before, after };
    this.#journal.keep(this, change);
    bucket.byName.set(after.name, after);
    this.#record(change);
    return after;
  }

  /** Removes an object; returns and reports its last state with the deletion's resourceVersion. */
  remove(before: Stored, last: KubeObject = before.object): Stored {
    const bucket = this.#current(before);
    const after = this.#version({ ...last, metadata: { ...last.metadata } });
    const change: Change = { type: "DELETED", revision: after.revision, before, after };
    this.#journal.keep(this, change);
    bucket.byName.delete(before.name);
    bucket.sortedNames = undefined;
    this.#size--;
    if (bucket.byName.size === 0) this.#buckets.delete(before.namespace);
    this.#record(change);
    return after;
  }

  get compactedRevision(): number {
    return this.#window.compactedRevision;
  }

  changesSince(revision: number): readonly Change[] | undefined {
    return this.#window.since(revision);
  }

  /** Calls back after every change in the scope until the returned function is called. */
  subscribe(scope: Scope, listener: Listener): () => void {
    const key = scopeKey(scope.namespace, scope.name);
    const listeners = this.#listeners.get(key) ?? new Set();
    listeners.add(listener);
    this.#listeners.set(key, listeners);
    return () => {
      listeners.delete(listener);
      if (listeners.size === 0 && this.#listeners.get(key) === listeners) this.#listeners.delete(key);
    };
  }

  /** Calls the subscribers; only the journal calls this, in the order of revisions. */
  deliver(change: Change): void {
    if (this.#listeners.size === 0) return;
    const { namespace, name } = change.after;
    const keys = [everything, scopeKey(namespace), scopeKey(undefined, name), scopeKey(namespace, name)];
    for (const key of keys) {
      for (const listener of this.#listeners.get(key) ?? []) listener(change);
    }
  }

  #place(stored: Stored): void {
    const bucket = this.#buckets.get(stored.namespace) ?? { byName: new Map<string, Stored>() };
    this.#buckets.set(stored.namespace, bucket);
    bucket.byName.set(stored.name, stored);
    bucket.sortedNames = undefined;
    this.#size++;
  }

  #version(object: KubeObject): Stored {
    const revision = this.#journal.nextRevision();
    object.metadata.resourceVersion = String(revision);
    return new Stored(object, revision);
  }

  #current(stored: Stored): Bucket {
    const bucket = this.#buckets.get(stored.namespace);
    if (bucket?.byName.get(stored.name) !== stored) {
      throw new Error(`${this.id} "${stored.name}" changed between read and write`);
    }
    return bucket;
  }

  #record(change: Change): void {
    this.#window.add(change);
    this.#journal.publish(this, change);
  }
}

function listBucket(bucket: Bucket | undefined): Stored[] {
  if (bucket === undefined) return [];
  bucket.sortedNames ??= [...bucket.byName.keys()].sort();
  return bucket.sortedNames.map((name) => bucket.byName.get(name) as Stored);
}

function scopeKey(namespace?: string, name?: string): string {
  if (namespace === undefined && name === undefined) return everything;
  return `${namespace ?? everything}/${name ?? everything}`;
}

/** One write: `before` is absent for a creation, `after` is the last state for a deletion. */
export interface Change {
  readonly type: "ADDED" | "MODIFIED" | "DELETED";
  readonly revision: number;
  readonly before?: Stored;
  readonly after: Stored;
}

/** The last changes of one collection, from which an interrupted watch resumes. Older ones are compacted. */
export class ChangeWindow {
  readonly #limit: number;
  readonly #changes: Change[] = [];
  #compactedRevision: number;

  /** Changes up to `revision` are not known. */
  constructor(limit: number, revision: number) {
    this.#limit = limit;
    this.#compactedRevision = revision;
  }

  /** A watch may resume from this revision or a later one. */
  get compactedRevision(): number {
    return this.#compactedRevision;
  }

  add(change: Change): void {
    this.#changes.push(change);
    // Dropping half a window at a time keeps the cost per change constant.
    if (this.#changes.length < this.#limit * 1.5) return;
    const dropped = this.#changes.splice(0, this.#changes.length - this.#limit);
    this.#compactedRevision = dropped.at(-1)?.revision ?? this.#compactedRevision;
  }

  /** Changes later than `revision` in order, or undefined if some of them were compacted. */
  since(revision: number): readonly Change[] | undefined {
    if (revision < this.#compactedRevision) return undefined;
    let low = 0;
    let high = this.#changes.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#changes[middle] as Change).revision > revision) high = middle;
      else low = middle + 1;
    }
    return this.#changes.slice(low);
  }
}
