import type { WallMs } from "#core/time/mod.ts";
import type { Kind } from "../kinds/mod.ts";
import {
  type FieldSelector,
  type LabelSelector,
  parseFieldSelector,
  parseLabelSelector,
} from "../selectors/mod.ts";
import { badRequest, expired, expiredList } from "../status_error.ts";
import type { Stored } from "../store/mod.ts";
import type { ApiContext } from "./context.ts";

/** The selection of a list or a watch. */
export interface Selection {
  /** All if absent. */
  readonly namespace: string | undefined;
  readonly labels: LabelSelector | undefined;
  readonly fields: FieldSelector | undefined;
}

export function selectionOf(
  kind: Kind,
  namespace: string | undefined,
  labelSelector: string,
  fieldSelector: string,
): Selection {
  return {
    namespace: kind.namespaced ? namespace : "",
    labels: parseLabelSelector(labelSelector),
    fields: parseFieldSelector(fieldSelector, kind.selectableFields),
  };
}

/** The newest state, or that of `revision`; throws 410 if that is no longer known. */
export function listObjects(
  context: ApiContext,
  kind: Kind,
  selection: Selection,
  revision?: number,
): Stored[] {
  const { labels, fields } = selection;
  const namespace = selection.namespace ?? fields?.namespace;
  const collection = context.store.collection(kind.collection);
  if (fields?.name !== undefined && namespace !== undefined && revision === undefined) {
    const only = collection.get(namespace, fields.name);
    return only && matches(only, selection) ? [only] : [];
  }
  const all = revision === undefined ? collection.list(namespace) : collection.listAt(revision, namespace);
  if (all === undefined) throw expired("The resourceVersion for the provided list is too old.");
  return labels || fields ? all.filter((stored) => matches(stored, selection)) : all;
}

function matches({ object }: Stored, { labels, fields }: Selection): boolean {
  return (!labels || labels(object.metadata.labels)) && (!fields || fields.matches(object));
}

export interface Page {
  readonly items: readonly Stored[];
  readonly revision: number;
  /** Present if there are more. */
  readonly continueToken?: string;
  /** Number of objects after this page; unknown with selectors. */
  readonly remaining?: number;
}

export interface PageRequest {
  /** Identifies the list, so that a token works for no other. */
  readonly key: string;
  /** 0 is no limit. */
  readonly limit: number;
  /** The continue token of the previous page. It is empty for the first page. */
  readonly token: string;
  /** The list as it was then; the current one if absent. */
  readonly exactRevision?: number | undefined;
}

interface Snapshot {
  readonly key: string;
  readonly items: readonly Stored[];
  readonly revision: number;
  readonly isNarrowed: boolean;
  readonly takenAt: WallMs;
}

/** The content of a continue token. */
interface Position {
  /** Empty: continues in the state of that moment. */
  readonly snapshot: string;
  /** The key of the last returned object. */
  readonly after: string;
}

const snapshotsMax = 100;
/** As in a real server's etcd. */
const snapshotLifetimeMs = 5 * 60_000;

/**
 * Lists in pages. All pages of a list show the same moment: versions never change, so an unfinished list is
 * kept until it ends, expires, or too many others begin.
 */
export class Pager {
  readonly #context: ApiContext;
  readonly #snapshots = new Map<string, Snapshot>();
  #count = 0;

  constructor(context: ApiContext) {
    this.#context = context;
  }

  page(kind: Kind, selection: Selection, request: PageRequest): Page {
    const { key, limit, token, exactRevision } = request;
    const position = token === "" ? undefined : read(token);
    if (position !== undefined && position.snapshot !== "") return this.#next(key, limit, position);
    const all = listObjects(this.#context, kind, selection, exactRevision);
    const items = position === undefined ? all : all.filter((stored) => stored.key > position.after);
    const revision = exactRevision ?? this.#context.store.revision;
    if (limit === 0 || items.length <= limit) return { items, revision };
    const isNarrowed = selection.labels !== undefined || selection.fields !== undefined;
    const snapshot = { key, items, revision, isNarrowed, takenAt: this.#context.now() };
    this.#count++;
    const id = `${revision}.${this.#count}`;
    this.#snapshots.set(id, snapshot);
    const [oldest] = this.#snapshots.keys();
    if (this.#snapshots.size > snapshotsMax && oldest !== undefined) this.#snapshots.delete(oldest);
    return cut(snapshot, id, 0, limit);
  }

  #next(key: string, limit: number, { snapshot: id, after }: Position): Page {
    const snapshot = this.#snapshots.get(id);
    if (snapshot === undefined || this.#context.now() - snapshot.takenAt > snapshotLifetimeMs) {
      this.#snapshots.delete(id);
      throw expiredList(write({ snapshot: "", after }));
    }
    if (snapshot.key !== key) throw badRequest("continue key is not valid: it belongs to another list");
    const { items } = snapshot;
    const start = items.findIndex((stored) => stored.key > after);
    const page = cut(snapshot, id, start === -1 ? items.length : start, limit || items.length);
    if (page.continueToken === undefined) this.#snapshots.delete(id);
    return page;
  }
}

function cut({ items, revision, isNarrowed }: Snapshot, id: string, offset: number, limit: number): Page {
  const end = offset + limit;
  const page = { items: items.slice(offset, end), revision };
  const last = page.items.at(-1);
  if (end >= items.length || last === undefined) return page;
  const continueToken = write({ snapshot: id, after: last.key });
  return { ...page, continueToken, ...(isNarrowed ? {} : { remaining: items.length - end }) };
}

function write({ snapshot, after }: Position): string {
  return Buffer.from(`${snapshot} ${after}`).toString("base64url");
}

function read(token: string): Position {
  const [, snapshot, after] = /^([\d.]*) (\S*\/\S+)$/.exec(Buffer.from(token, "base64url").toString()) ?? [];
  if (snapshot === undefined || after === undefined) throw badRequest("continue key is not valid");
  return { snapshot, after };
}
