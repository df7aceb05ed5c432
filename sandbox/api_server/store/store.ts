import type { KubeObject } from "../object.ts";
import { type Change, Collection, type Journal } from "./collection.ts";
import type { DataFile } from "./data_file.ts";

type StoreListener = (collection: Collection, change: Change) => void;

/**
 * All collections with one revision counter: a resourceVersion orders writes of all kinds, as etcd's does.
 * Everything here is synchronous, so a read and the write that follows it are one step.
 */
export class Store implements Journal {
  readonly #collections = new Map<string, Collection>();
  readonly #listeners: StoreListener[] = [];
  readonly #undelivered: [Collection, Change][] = [];
  readonly #changesMax: number;
  readonly #file: DataFile | undefined;
  #isDelivering = false;
  #revision: number;

  /**
   * In memory without a file: then `revision` should be larger than any of an earlier run, so that its
   * watches have to list again. A file with content continues from its own last revision, so that a watch
   * from there resumes, and an older one lists again.
   */
  constructor(options: { revision: number; changesMax: number; file?: DataFile | undefined }) {
    const { file } = options;
    this.#revision = file?.revision || options.revision;
    this.#changesMax = options.changesMax;
    this.#file = file;
    for (const { collection, object, revision } of file?.objects() ?? []) {
      this.collection(collection).restore(object, revision);
    }
  }

  get revision(): number {
    return this.#revision;
  }

  /** The collection of that name; created on first use. */
  collection(id: string): Collection {
    let collection = this.#collections.get(id);
    if (collection === undefined) {
      collection = new Collection(id, this, this.#changesMax);
      this.#collections.set(id, collection);
    }
    return collection;
  }

  collections(): IterableIterator<Collection> {
    return this.#collections.values();
  }

  /** Calls back after every change of every collection, after the collection's own subscribers. */
  onChange(listener: StoreListener): void {
    this.#listeners.push(listener);
  }

  nextRevision(): number {
    this.#revision++;
    return this.#revision;
  }

  keep({ id: collection }: Collection, { type, revision, after }: Change): void {
    if (this.#file === undefined) return;
    const { namespace, name } = after;
    if (type === "DELETED") this.#file.delete({ collection, namespace, name, revision });
    else this.#file.put({ collection, namespace, name, revision, json: after.json });
  }

  /** Changes made by listeners wait here, so that all subscribers see them in order. */
  publish(collection: Collection, change: Change): void {
    this.#undelivered.push([collection, change]);
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    try {
      for (let next = this.#undelivered.shift(); next !== undefined; next = this.#undelivered.shift()) {
        next[0].deliver(next[1]);
        for (const listener of this.#listeners) listener(next[0], next[1]);
      }
    } finally {
      this.#isDelivering = false;
    }
  }
}

/**
 * One version of one object. It never changes after it is stored, so watchers, lists and paging snapshots
 * share it; it is converted to JSON once for each requested form.
 */
export class Stored {
  readonly namespace: string;
  readonly name: string;
  #json: string | undefined;
  #forms: Map<string, string> | undefined;

  constructor(
    readonly object: KubeObject,
    readonly revision: number,
  ) {
    this.namespace = object.metadata.namespace ?? "";
    this.name = object.metadata.name;
  }

  /** Its key in the collection. */
  get key(): string {
    return `${this.namespace}/${this.name}`;
  }

  /** The object as stored. */
  get json(): string {
    this.#json ??= JSON.stringify(this.object);
    return this.#json;
  }

  /** Another form of the object, such as an older API version; `make` runs once for each `form`. */
  form(form: string, make: (object: KubeObject) => unknown): string {
    this.#forms ??= new Map();
    let json = this.#forms.get(form);
    if (json === undefined) {
      json = JSON.stringify(make(this.object));
      this.#forms.set(form, json);
    }
    return json;
  }

  hasForm(form: string): boolean {
    return this.#forms?.has(form) === true;
  }

  /** A copy that the caller may change. */
  copy(): KubeObject {
    return JSON.parse(this.json) as KubeObject;
  }
}
