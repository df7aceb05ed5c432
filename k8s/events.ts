import type { CoreV1Event, V1ObjectReference } from "@kubernetes/client-node";
import { type Clock, escalateRejection, momentOf, systemClock } from "#clock/mod.ts";
import { RateLimit, setNewest } from "#core/rate/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";
import { isoSeconds } from "#core/time/mod.ts";
import type { Logger } from "./logger.ts";
import { objectName } from "./names.ts";
import { ignoreMissing, type KubeClient, type ObjectOf, resources } from "./types.ts";

/** The object an event is about (core/v1 ObjectReference). */
export type EventSubject = Required<Pick<V1ObjectReference, "apiVersion" | "kind" | "name">> &
  Pick<V1ObjectReference, "namespace" | "uid">;

export interface RecorderOptions {
  /** `metallb-controller` or `metallb-speaker`. */
  component: string;
  /** The node's name, if the event comes from a node. */
  host?: string | undefined;
  log: Logger;
  clock?: Clock;
  /** When it aborts, unsent events are dropped: from then on another replica records them. */
  signal?: AbortSignal;
  /** Awaited before each write, so that more urgent writes go first. */
  turn?(): Promise<void> | undefined;
}

type EventType = "Normal" | "Warning";

/** An event that waits to be written. */
interface Queued {
  readonly subject: EventSubject;
  readonly type: EventType;
  readonly reason: string;
  readonly message: string;
  readonly series: Series;
}

/** What is remembered of an event. Equal events later only increase its count. */
interface Series {
  count: number;
  firstAt: WallMs;
  lastAt: WallMs;
  /** The same instant as `lastAt`. */
  seenAt: SteadyMs;
  /** Its name in the cluster, once created. */
  name: string | undefined;
  /** Queued or being sent. Two writes at a time could store the counts in the wrong order. */
  isQueued: boolean;
}

/** client-go's spam filter: 25 events about one object at once, then one in five minutes. */
const burstPerObject = 25;
const refillPerObjectMs = 300_000;
/** Enough for 10,000 Services with one event each in the first minute. */
const queueMax = 10_000;
/** The API server deletes events after an hour, so we forget them, too. */
const forgetAfterMs = 3_600_000;
const forgetEveryMs = 1_000;
/** A repeated event that was forgotten becomes a new object instead of a higher count. client-go's limit is the same. */
const rememberedMax = 4_096;
const sendersMax = 4;
/** Limits of the API server (core/v1 Event). */
const messageBytesMax = 1024;
const instanceBytesMax = 128;

/** Writes core/v1 Events, aggregated and rate-limited; never blocks and never rejects. */
export class EventRecorder {
  readonly #client: KubeClient;
  readonly #options: RecorderOptions;
  readonly #clock: Clock;
  /** Ordered by last use, so that the first entry is removed first. */
  readonly #recorded = new Map<string, Series>();
  readonly #buckets = new RateLimit({
    capacity: burstPerObject,
    refillMs: refillPerObjectMs,
    keysMax: rememberedMax,
  });
  readonly #queue: Queued[] = [];
  #forgotAt: SteadyMs = -Infinity;
  #senders = 0;
  #dropped = 0;
  #idle = Promise.withResolvers<void>();

  constructor(client: KubeClient, options: RecorderOptions) {
    this.#client = client;
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
  }

  record(subject: EventSubject, type: EventType, reason: string, message: string): void {
    const { wallMs, steadyMs } = momentOf(this.#clock);
    const about = `${subject.kind}/${subject.namespace ?? ""}/${subject.name}/${subject.uid ?? ""}`;
    if (!this.#buckets.admit(steadyMs, digest(about))) return;
    const key = digest(`${about}/${type}/${reason}/${message}`);
    let series = this.#recorded.get(key);
    if (series && steadyMs - series.seenAt > forgetAfterMs) series = undefined;
    series ??= {
      name: undefined,
      count: 0,
      firstAt: wallMs,
      lastAt: wallMs,
      seenAt: steadyMs,
      isQueued: false,
    };
    series.count++;
    series.lastAt = wallMs;
    series.seenAt = steadyMs;
    setNewest(this.#recorded, key, series, rememberedMax);
    this.#forget(steadyMs);
    this.#enqueue({ subject, type, reason, message, series });
  }

  /** Number of events and rate limits in memory. */
  get remembered(): { events: number; limits: number } {
    return { events: this.#recorded.size, limits: this.#buckets.size };
  }

  /** Resolves when everything recorded so far was sent or dropped. */
  flush(): Promise<void> {
    return this.#senders === 0 ? Promise.resolve() : this.#idle.promise;
  }

  /** Ordered by last use: the search ends at the first one that is recent enough. */
  #forget(now: SteadyMs): void {
    if (now - this.#forgotAt < forgetEveryMs) return;
    this.#forgotAt = now;
    for (const [key, { seenAt, isQueued }] of this.#recorded) {
      if (isQueued || now - seenAt <= forgetAfterMs) break;
      this.#recorded.delete(key);
    }
    this.#buckets.prune(now);
  }

  #enqueue(event: Queued): void {
    if (event.series.isQueued) return;
    if (this.#queue.length >= queueMax) {
      if (this.#dropped++ === 0) this.#options.log.warn("the event queue is full, dropping", { queueMax });
      return;
    }
    event.series.isQueued = true;
    this.#queue.push(event);
    if (this.#senders < sendersMax) this.#runSender();
  }

  #runSender(): void {
    if (this.#senders++ === 0) this.#idle = Promise.withResolvers<void>();
    const sending = this.#sendAll().finally(() => {
      if (--this.#senders === 0) this.#idle.resolve();
    });
    escalateRejection(this.#clock, sending);
  }

  async #sendAll(): Promise<void> {
    const { signal } = this.#options;
    for (let event = this.#queue.shift(); event; event = this.#queue.shift()) {
      const turn = this.#options.turn?.();
      if (turn) await turn;
      if (signal?.aborted) break;
      const { count } = event.series;
      try {
        await this.#send(event);
      } catch (error) {
        // A lost event only costs a log line: it is not retried.
        if (signal?.aborted) break;
        const { subject, reason, message } = event;
        const object = `${subject.kind} ${subject.namespace ?? ""}/${subject.name}`;
        this.#options.log.warn("cannot write an event", { object, reason, message, error: String(error) });
      }
      event.series.isQueued = false;
      if (event.series.count > count) this.#enqueue(event);
    }
    this.#dropped = 0;
  }

  async #send(event: Queued): Promise<void> {
    const { name, count, lastAt } = event.series;
    if (name !== undefined) {
      const target = { name, namespace: namespaceOf(event) };
      const patch = { count, lastTimestamp: isoSeconds(lastAt) };
      // If the server has deleted the event, a new one is created.
      if (await this.#client.patch(resources.events, target, "merge", patch).catch(ignoreMissing)) return;
    }
    const object = this.#toObject(event);
    await this.#client.create(resources.events, object);
    event.series.name = object.metadata.name;
  }

  #toObject(event: Queued): ObjectOf<CoreV1Event> {
    const { subject, type, reason, message } = event;
    const { count, firstAt, lastAt } = event.series;
    const { component, host } = this.#options;
    const { apiVersion, kind, name, namespace, uid } = subject;
    // client-go's names: the object's name and a number that is never used twice.
    const suffix = BigInt(this.#clock.now()) * 1_000_000n + BigInt(Math.floor(this.#clock.random() * 1e6));
    return {
      apiVersion: "v1",
      kind: "Event",
      metadata: { name: objectName(`${name}.${suffix.toString(16)}`), namespace: namespaceOf(event) },
      involvedObject: { apiVersion, kind, name, namespace: namespace || undefined, uid: uid || undefined },
      type,
      reason,
      message: cut(message, messageBytesMax),
      source: host ? { component, host } : { component },
      reportingComponent: component,
      reportingInstance: cut(host ?? "", instanceBytesMax),
      count,
      firstTimestamp: isoSeconds(firstAt),
      lastTimestamp: isoSeconds(lastAt),
    };
  }
}

/** Returns a short key for a text, because thousands of keys are kept for an hour. It has 64 bits. */
function digest(text: string): string {
  return Bun.hash(text).toString(36);
}

/** Events about cluster-scoped objects are in `default`. */
function namespaceOf(event: Queued): string {
  return event.subject.namespace ?? "default";
}

/** The text, truncated to the limit. */
function cut(text: string, bytesMax: number): string {
  if (Buffer.byteLength(text) <= bytesMax) return text;
  // It writes whole characters only.
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(bytesMax));
  return text.slice(0, read).toWellFormed();
}
