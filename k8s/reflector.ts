import { backoffMs, type Clock, sleep } from "#clock/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Logger } from "./logger.ts";
import {
  errorMessage,
  hasCode,
  type KubeClient,
  KubeError,
  type KubeObject,
  type ListOptions,
  type ResourceType,
} from "./types.ts";
import { BrokenWatchError } from "./watch_stream.ts";

/** Receives the objects that a reflector lists and watches. */
export interface ReflectorSink {
  readonly scope: ListOptions;
  /** Aborts when a new list is needed, whatever the watch has delivered. From {@link listBegan} on it is a new signal. */
  readonly relist: AbortSignal;
  /** Aborts when the watch must go on with a new scope. */
  readonly rewatch: AbortSignal;
  /** A complete list starts. After {@link listEnded}, objects that were not listed are gone. */
  listBegan(): void;
  listed(object: KubeObject): void;
  listEnded(): void;
  changed(object: KubeObject, managedFields?: unknown): void;
  deleted(object: KubeObject): void;
  /** The watch is open (undefined), or the reason why it is not. */
  connection(problem: string | undefined, isRefused: boolean): void;
}

export interface ReflectorOptions {
  client: KubeClient;
  resource: ResourceType;
  sink: ReflectorSink;
  log: Logger;
  clock: Clock;
  signal: AbortSignal;
}

/** A watch that ends sooner counts as a failure; otherwise a server that closes at once would be called in a loop. */
const watchShortMs = 1_000;
/** A server that restarts is usually back within a second, so only this many failures in a row are reported. */
const reportedFailures = 4;
/** If only watching is refused, the kind is listed at this interval: each list may have ten thousand objects. */
const unwatchedListMs = 60_000;

/**
 * Lists, then watches from the list's resourceVersion, forever (Kubernetes API concepts, "Efficient detection of
 * changes"). A broken watch resumes where it stopped. A new list is needed if the resourceVersion has expired, or if the
 * server may have been restored from a backup.
 */
export async function reflect(options: ReflectorOptions): Promise<void> {
  const { resource, sink, log, clock, signal } = options;
  const cursor: Cursor = {};
  let failures = 0;
  let wasExpired = false;
  while (!signal.aborted) {
    delete cursor.aliveAt;
    let problem: unknown;
    let rewatch: AbortSignal | undefined;
    try {
      if (cursor.resourceVersion === undefined) {
        cursor.resourceVersion = await listAll(options);
        cursor.listedAt = clock.steady();
        cursor.isBroken = false;
      }
      rewatch = sink.rewatch;
      if (!sink.relist.aborted) await watchOn(options, cursor.resourceVersion, cursor);
    } catch (error) {
      problem = error;
    }
    if (signal.aborted) return;
    if (sink.relist.aborted) {
      delete cursor.resourceVersion;
      continue;
    }
    if (rewatch?.aborted) continue;
    cursor.isBroken = problem !== undefined;
    if (cursor.aliveAt !== undefined) {
      const isLong = clock.steady() - cursor.aliveAt >= watchShortMs;
      if (isLong || cursor.hasEvents) {
        failures = 0;
        wasExpired = false;
      }
      if (isLong && problem === undefined) continue;
    }
    const words = problem === undefined ? "the server closed the watch at once" : describe(problem);
    if (isExpiredVersion(problem)) {
      delete cursor.resourceVersion;
      log.info("watch expired, listing again", { resource: resource.plural, error: words });
      // The server requests a new list this way; twice in a row is an error.
      const isOrdinary = !wasExpired;
      wasExpired = true;
      if (isOrdinary) continue;
    }
    if (isListDue(problem, cursor, clock.steady())) delete cursor.resourceVersion;
    failures++;
    if (problem !== undefined) sink.connection(words, isRefusal(problem));
    const delayMs = Math.max(backoffMs(failures, clock.random()), retryAfterMs(problem));
    const fields = {
      resource: resource.plural,
      error: words,
      attempt: failures,
      retryInMs: Math.round(delayMs),
    };
    const isReported = isRefusal(problem)
      ? failures === 1 && !sink.scope.mayLackPermission
      : failures === reportedFailures;
    log[isReported ? "warn" : "debug"]("lost the watch", fields);
    await sleep(clock, delayMs, AbortSignal.any([signal, sink.relist]));
  }
}

/** The progress of a reflector. */
interface Cursor {
  /** Absent: a new list is needed. */
  resourceVersion?: string;
  listedAt?: SteadyMs;
  /** When the current watch opened. */
  aliveAt?: SteadyMs;
  /** The current watch delivered an object, not only bookmarks. */
  hasEvents?: boolean;
  /** The last watch ended with an error. */
  isBroken?: boolean;
}

async function listAll(options: ReflectorOptions): Promise<string> {
  const { client, resource, sink, signal } = options;
  let version = "";
  sink.listBegan();
  for await (const page of client.pages(resource, { ...sink.scope, signal })) {
    if (signal.aborted || sink.relist.aborted) return version;
    for (const object of page.items) sink.listed(object);
    version = page.resourceVersion;
  }
  sink.listEnded();
  sink.connection(undefined, false);
  return version;
}

async function watchOn(options: ReflectorOptions, from: string, cursor: Cursor): Promise<void> {
  const { client, resource, sink, clock, signal } = options;
  // 30 to 60 minutes, the API server's own default.
  // Random, so that a thousand clients that lost one server do not keep reconnecting at the same time.
  const timeoutSeconds = 1_800 + Math.floor(clock.random() * 1_800);
  cursor.hasEvents = false;
  const watch = client.watch(resource, from, {
    ...sink.scope,
    signal: AbortSignal.any([signal, sink.relist, sink.rewatch]),
    timeoutSeconds,
    checksVersion: cursor.isBroken ?? false,
    onOpen: () => {
      cursor.aliveAt = clock.steady();
      sink.connection(undefined, false);
    },
  });
  for await (const { type, object, managedFields } of watch) {
    if (signal.aborted) return;
    if (type === "DELETED") sink.deleted(object);
    else if (type !== "BOOKMARK") sink.changed(object, managedFields);
    const version = object.metadata.resourceVersion;
    if (version === undefined)
      throw new Error(`A ${type} event of ${resource.plural} has no resourceVersion`);
    if (type !== "BOOKMARK") cursor.hasEvents = true;
    cursor.resourceVersion = version;
  }
}

/** 410 Gone or Expired, or a future version, because the server was restored from an older state. */
function isExpiredVersion(error: unknown): boolean {
  if (!(error instanceof KubeError)) return false;
  return (
    error.code === 410 || error.reason === "Expired" || /too large resource version/i.test(error.message)
  );
}

/** After an unreadable stream, or without the right to watch, only a new list shows the current objects. */
function isListDue(problem: unknown, { listedAt = 0, aliveAt }: Cursor, now: SteadyMs): boolean {
  if (problem instanceof BrokenWatchError) return true;
  // The server was away. If etcd was restored meanwhile, our version may already name a point of another history.
  if (aliveAt === undefined && !(problem instanceof KubeError)) return true;
  return isRefusal(problem) && now - listedAt >= unwatchedListMs;
}

/** The kind is not installed, or this account may not read it. */
function isRefusal(error: unknown): boolean {
  return hasCode(error, 403, 404);
}

function retryAfterMs(error: unknown): number {
  return error instanceof KubeError ? (error.retryAfterMs ?? 0) : 0;
}

function describe(error: unknown): string {
  if (error instanceof KubeError) return `${error.code} ${error.reason}: ${error.message}`;
  return errorMessage(error);
}
