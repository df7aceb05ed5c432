import type { FieldSelector, LabelSelector } from "../selectors/mod.ts";
import { expired, type StatusError } from "../status_error.ts";
import { type Change, type Collection, type Scope, Stored } from "../store/mod.ts";

/** The selection of a watch and its start. */
export interface WatchRequest {
  readonly scope: Scope;
  readonly labels?: LabelSelector | undefined;
  readonly fields?: FieldSelector | undefined;
  /**
   * Undefined: all existing objects first, as ADDED, then changes. Otherwise only changes after this
   * revision.
   */
  readonly startRevision?: number | undefined;
  /** After the first objects, report that they are complete (KEP-3157 WatchList). */
  readonly marksInitialEventsEnd: boolean;
  readonly allowBookmarks: boolean;
  readonly timeoutMs: number;
}

export type WatchNotice =
  | { readonly type: "ADDED" | "MODIFIED" | "DELETED"; readonly stored: Stored }
  | { readonly type: "BOOKMARK"; readonly revision: number; readonly endsInitialEvents: boolean }
  | { readonly type: "ERROR"; readonly error: StatusError };

/** Receives the notices; nothing follows `close`. */
export interface WatchSink {
  notify(notice: WatchNotice): void;
  close(): void;
}

const bookmarkPeriodMs = 60_000;

/** Opens watches, and ends them with the server or with their kind. */
export class WatchHub {
  readonly #scheduler: Scheduler;
  readonly #currentRevision: () => number;
  readonly #open = new Map<Collection, Set<() => void>>();

  constructor(scheduler: Scheduler, currentRevision: () => number) {
    this.#scheduler = scheduler;
    this.#currentRevision = currentRevision;
  }

  get size(): number {
    let size = 0;
    for (const watches of this.#open.values()) size += watches.size;
    return size;
  }

  /** Sends past changes at once and new ones as they happen, until the timeout or until the returned function is called. */
  open(collection: Collection, request: WatchRequest, sink: WatchSink): () => void {
    const start = this.#currentRevision();
    const missed = request.startRevision === undefined ? [] : collection.changesSince(request.startRevision);
    if (missed === undefined || (request.startRevision ?? 0) > start) {
      const oldest = collection.compactedRevision;
      const error = expired(`too old resource version: ${request.startRevision} (${oldest})`);
      sink.notify({ type: "ERROR", error });
      sink.close();
      return () => {};
    }

    const selects = selection(request);
    if (request.startRevision === undefined) {
      for (const stored of existing(collection, request.scope)) {
        if (selects(stored)) sink.notify({ type: "ADDED", stored });
      }
    }
    for (const change of missed) {
      if (isInScope(change, request.scope)) forward(change, selects, sink);
    }
    const bookmark = (endsInitialEvents: boolean) =>
      sink.notify({ type: "BOOKMARK", revision: this.#currentRevision(), endsInitialEvents });
    if (request.marksInitialEventsEnd && request.allowBookmarks) bookmark(true);

    const leave = collection.subscribe(request.scope, (change) => {
      // A watch opened by a listener gets the change that is still being delivered a second time.
      if (change.revision > start) forward(change, selects, sink);
    });
    const stopBookmarks = request.allowBookmarks
      ? this.#scheduler.every(bookmarkPeriodMs, () => bookmark(false))
      : () => {};
    const stop = () => {
      leave();
      stopBookmarks();
      cancelTimeout();
      this.#forget(collection, end);
    };
    const end = () => {
      stop();
      if (request.allowBookmarks) bookmark(false);
      sink.close();
    };
    const cancelTimeout = this.#scheduler.after(request.timeoutMs, end);
    const watches = this.#open.get(collection) ?? new Set();
    this.#open.set(collection, watches.add(end));
    return stop;
  }

  /** Ends the watches of one collection, or all. */
  closeAll(collection?: Collection): void {
    const ends = collection ? [this.#open.get(collection)] : [...this.#open.values()];
    for (const end of ends.flatMap((watches) => [...(watches ?? [])])) end();
  }

  #forget(collection: Collection, end: () => void): void {
    const watches = this.#open.get(collection);
    watches?.delete(end);
    if (watches?.size === 0) this.#open.delete(collection);
  }
}

type Selects = (stored: Stored) => boolean;

function selection({ labels, fields }: WatchRequest): Selects {
  return ({ object }) =>
    (labels === undefined || labels(object.metadata.labels)) &&
    (fields === undefined || fields.matches(object));
}

function existing(collection: Collection, { namespace, name }: Scope): Stored[] {
  if (namespace === undefined || name === undefined) {
    return collection.list(namespace).filter((stored) => name === undefined || stored.name === name);
  }
  const stored = collection.get(namespace, name);
  return stored ? [stored] : [];
}

function isInScope({ after }: Change, { namespace, name }: Scope): boolean {
  return (
    (namespace === undefined || after.namespace === namespace) && (name === undefined || after.name === name)
  );
}

/** An object that enters the selection is ADDED for this watch, one that leaves it is DELETED. */
function forward(change: Change, selects: Selects, sink: WatchSink): void {
  const { type, before, after } = change;
  const isSelected = type !== "DELETED" && selects(after);
  const wasSelected = before !== undefined && selects(before);
  if (isSelected) sink.notify({ type: wasSelected ? "MODIFIED" : "ADDED", stored: after });
  else if (wasSelected)
    sink.notify({ type: "DELETED", stored: type === "DELETED" ? after : leaving(change) });
}

/** The last selected state, with the resourceVersion of the change that removed it from the selection. */
function leaving({ before, after, revision }: Change): Stored {
  const last = (before ?? after).object;
  const metadata = { ...last.metadata, resourceVersion: String(revision) };
  return new Stored({ ...last, metadata }, revision);
}

/** Far more than a first list; a client that is this far behind has to list again. */
const noticesMax = 100_000;

/** The in-process counterpart of a watch response: notices wait here until they are read. */
export class WatchQueue implements WatchSink, AsyncIterable<WatchNotice> {
  #waiting: WatchNotice[] = [];
  #isClosed = false;
  #wake = () => {};
  readonly #noticesMax: number;

  constructor(limit = noticesMax) {
    this.#noticesMax = limit;
  }

  notify(notice: WatchNotice): void {
    if (this.#isClosed) return;
    this.#waiting.push(notice);
    if (this.#waiting.length > this.#noticesMax) {
      this.#waiting = [{ type: "ERROR", error: expired("the watch fell too far behind") }];
      this.close();
    } else this.#wake();
  }

  close(): void {
    this.#isClosed = true;
    this.#wake();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<WatchNotice> {
    for (;;) {
      const batch = this.#waiting;
      this.#waiting = [];
      yield* batch;
      if (this.#waiting.length > 0) continue;
      if (this.#isClosed) return;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}

/** Timers; tests replace them. Each function returns its cancellation. */
export interface Scheduler {
  after(delayMs: number, callback: () => void): () => void;
  every(periodMs: number, callback: () => void): () => void;
}

export const systemScheduler: Scheduler = {
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return () => clearTimeout(timer);
  },
  every(periodMs, callback) {
    const timer = setInterval(callback, periodMs);
    // A repeating timer does not keep the process alive.
    timer.unref();
    return () => clearInterval(timer);
  },
};
