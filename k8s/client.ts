import type { Clock } from "#clock/mod.ts";
import { Deadline } from "#clock/mod.ts";
import { listQuery, resourcePath } from "./paths.ts";
import { type ContactListener, Transport, type TransportOptions } from "./transport.ts";
import {
  apiVersionOf,
  hasCode,
  isOlderVersion,
  type KubeClient,
  KubeError,
  type KubeObject,
  type ListOptions,
  type ObjectList,
  type PatchTarget,
  type PatchType,
  type ResourceType,
  type WriteOptions,
  withoutManagedFields,
} from "./types.ts";
import { WatchDecoder, type WatchEvent } from "./watch_stream.ts";

const pageSize = 500;
const listTimeoutMs = 30_000;
const callTimeoutMs = 10_000;
/** A server sends the headers of a watch at once, long before the first event. */
const watchOpenMs = 30_000;
/**
 * The server ends each watch after the time that the client requested. If a watch lasts this much longer, the
 * connection is lost. Silence alone proves nothing: there are no bookmarks for events, nor for kinds without a change
 * since the server started. TCP keepalive detects a dead link (after 60 s, ten probes a second apart).
 */
const overdueMs = 30_000;
/** A proxy may keep a connection that the server has lost. So a watch ends after this much silence, without an error. */
const silenceMaxMs = 600_000;
/** Answers to writes are read between the events of a large batch, so that the next writes need not wait for its end. */
const eventsPerTurn = 16;
/** If the continue token expires, the list starts again; the third time is an error. */
const listAttemptsMax = 3;

const contentTypes: Record<PatchType, string> = {
  merge: "application/merge-patch+json",
  json: "application/json-patch+json",
  strategic: "application/strategic-merge-patch+json",
  apply: "application/apply-patch+yaml",
};

interface ListBody {
  items?: KubeObject[];
  metadata?: { resourceVersion?: string; continue?: string };
}

/** {@link KubeClient} over one {@link Transport}. */
export class RestClient implements KubeClient {
  readonly #transport: Transport;
  readonly #clock: Clock;
  readonly #contact: ContactListener | undefined;

  constructor(options: TransportOptions) {
    this.#transport = new Transport(options);
    this.#clock = options.clock;
    this.#contact = options.contact;
  }

  get(resource: ResourceType, name: string, namespace?: string): Promise<KubeObject> {
    return this.#transport.json<KubeObject>({
      verb: "GET",
      resource: resource.plural,
      path: resourcePath(resource, namespace, name),
      timeoutMs: callTimeoutMs,
    });
  }

  async list(resource: ResourceType, options: ListOptions = {}): Promise<ObjectList> {
    for (let attempt = 1; ; attempt++) {
      try {
        const items: KubeObject[] = [];
        let resourceVersion = "";
        for await (const page of this.pages(resource, options)) {
          items.push(...page.items);
          resourceVersion = page.resourceVersion;
        }
        return { items, resourceVersion };
      } catch (error) {
        if (!hasCode(error, 410) || attempt === listAttemptsMax) throw error;
      }
    }
  }

  async *pages(resource: ResourceType, options: ListOptions = {}): AsyncGenerator<ObjectList> {
    let token: string | undefined;
    do {
      const body = await this.#page(
        resource,
        options,
        options.isCached ? { resourceVersion: 0 } : { limit: pageSize, continue: token },
      );
      if (!Array.isArray(body.items) || typeof body.metadata?.resourceVersion !== "string") {
        throw new Error(`The list of ${resource.plural} has no items or no metadata.resourceVersion`);
      }
      // Items of a typed list have no apiVersion and kind.
      const apiVersion = apiVersionOf(resource);
      for (const item of body.items) {
        item.apiVersion ??= apiVersion;
        item.kind ??= resource.kind;
      }
      yield { items: body.items, resourceVersion: body.metadata.resourceVersion };
      token = body.metadata.continue || undefined;
    } while (token);
  }

  #page(resource: ResourceType, options: ListOptions, page: Parameters<typeof listQuery>[1]) {
    return this.#transport.json<ListBody>({
      verb: "LIST",
      resource: resource.plural,
      name: selectedName(options),
      path: resourcePath(resource, options.namespace) + listQuery(options, page),
      timeoutMs: listTimeoutMs,
      signal: options.signal,
      mayLackPermission: options.mayLackPermission,
    });
  }

  readonly create: KubeClient["create"] = (resource, object, options) =>
    this.#write("POST", resource, { namespace: object.metadata.namespace }, object, options);

  readonly patch: KubeClient["patch"] = (resource, target, type, body, options) =>
    this.#write("PATCH", resource, target, body, options, contentTypes[type]);

  readonly remove: KubeClient["remove"] = async (resource, name, namespace, options = {}) => {
    const { resourceVersion, gracePeriodSeconds } = options;
    const dryRun = options.dryRun ? ["All"] : undefined;
    // With a body the API server ignores the options in the query.
    const body =
      resourceVersion === undefined
        ? undefined
        : { preconditions: { resourceVersion }, dryRun, gracePeriodSeconds };
    await this.#write("DELETE", resource, { name, namespace }, body, options);
  };

  readonly review: KubeClient["review"] = (resource, object) =>
    this.#write("POST", resource, {}, { apiVersion: apiVersionOf(resource), kind: resource.kind, ...object });

  async #write(
    verb: string,
    resource: ResourceType,
    { name, namespace, subresource }: Partial<PatchTarget>,
    body: unknown,
    options: WriteOptions = {},
    contentType?: string,
  ): Promise<KubeObject> {
    const answer = await this.#transport.json<KubeObject>({
      verb,
      resource: subresource ? `${resource.plural}/${subresource}` : resource.plural,
      path: resourcePath(resource, namespace, name, subresource) + writeQuery(options),
      body: JSON.stringify(body),
      contentType,
      timeoutMs: options.timeoutMs ?? callTimeoutMs,
      signal: options.signal,
      mayGo: options.mayGo,
    });
    return withoutManagedFields(answer);
  }

  async *watch(
    resource: ResourceType,
    resourceVersion: string,
    options: Parameters<KubeClient["watch"]>[2],
  ): AsyncGenerator<WatchEvent> {
    if (options.checksVersion) await this.#checkReached(resource, resourceVersion, options);
    const ended = new AbortController();
    const limitMs = options.timeoutSeconds * 1000 + overdueMs;
    const cancel = this.#clock.after(limitMs, () => ended.abort());
    const silence = new AbortController();
    let heardAt = this.#clock.steady();
    const silenceCheck: Deadline = new Deadline(this.#clock, ended.signal, () => {
      if (this.#clock.steady() < heardAt + silenceMaxMs) silenceCheck.set(heardAt + silenceMaxMs);
      else silence.abort();
    });
    silenceCheck.within(silenceMaxMs);
    const query = listQuery(options, {
      watch: "true",
      allowWatchBookmarks: "true",
      timeoutSeconds: options.timeoutSeconds,
      resourceVersion,
    });
    try {
      const response = await this.#transport.open({
        verb: "WATCH",
        resource: resource.plural,
        name: selectedName(options),
        path: resourcePath(resource, options.namespace) + query,
        timeoutMs: watchOpenMs,
        signal: AbortSignal.any([options.signal, ended.signal, silence.signal]),
      });
      if (!response.body) throw new Error(`The watch of ${resource.plural} has no body`);
      options.onOpen?.();
      const decoder = new WatchDecoder();
      for await (const chunk of response.body) {
        heardAt = this.#clock.steady();
        this.#contact?.answered();
        let count = 0;
        for (const event of decoder.read(chunk)) {
          yield event;
          if (++count % eventsPerTurn === 0) await nextTurn();
        }
      }
      decoder.end();
    } catch (error) {
      if (silence.signal.aborted) return;
      if (!ended.signal.aborted) throw error;
      const asked = `${options.timeoutSeconds} s`;
      throw new Error(`The API server did not end the watch of ${resource.plural} after ${asked}`, {
        cause: error,
      });
    } finally {
      cancel();
      ended.abort();
    }
  }

  /** After a restore of etcd our version is in the future. The API server accepts such a watch, and sends nothing. */
  async #checkReached(resource: ResourceType, version: string, options: ListOptions): Promise<void> {
    const { metadata } = await this.#page(resource, options, { limit: 1 });
    const current = metadata?.resourceVersion ?? "";
    if (isOlderVersion(current, version))
      throw new KubeError(
        410,
        "Expired",
        `the server went back from resourceVersion ${version} to ${current}`,
      );
  }
}

function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

function writeQuery({ fieldManager, force, dryRun, gracePeriodSeconds, timeoutMs }: WriteOptions): string {
  return listQuery(
    {},
    {
      fieldManager,
      force: force ? "true" : undefined,
      dryRun: dryRun ? "All" : undefined,
      gracePeriodSeconds,
      // A Go duration.
      timeout: timeoutMs === undefined ? undefined : `${Math.ceil(timeoutMs)}ms`,
    },
  );
}

function selectedName({ fieldSelector = "" }: ListOptions): string | undefined {
  return /^metadata\.name=([^,]+)$/.exec(fieldSelector)?.[1];
}
