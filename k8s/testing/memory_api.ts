import { isRecord } from "#core/schema/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import {
  type KubeClient,
  KubeError,
  type KubeObject,
  type ListOptions,
  type PatchTarget,
  type ResourceType,
} from "../types.ts";
import type { WatchEvent } from "../watch_stream.ts";

type WatchOptions = Parameters<KubeClient["watch"]>[2];

/** The server's end of a watch. */
class OpenWatch {
  readonly waiting: (WatchEvent | Error | "end")[] = [];
  wake = (): void => {};

  constructor(
    readonly resource: ResourceType,
    readonly from: string,
    readonly options: WatchOptions,
  ) {
    options.signal.addEventListener("abort", () => this.end(new Error("aborted")));
  }

  send(type: WatchEvent["type"], object: KubeObject): void {
    this.waiting.push({ type, object });
    this.wake();
  }

  end(error?: Error): void {
    this.waiting.push(error ?? "end");
    this.wake();
  }
}

/**
 * An API server in memory, for tests of components that write objects: it stores them, numbers their versions, keeps
 * the status separate from the rest, and notifies watches. The sandbox's API server also has schemas, admission and
 * other patch types than merge and apply.
 */
export class MemoryApi implements KubeClient {
  /** Every accepted write: `create l2-x7k2p`, `patch status l2-x7k2p` or `delete l2-x7k2p`. */
  readonly writes: string[] = [];
  /** An error that it throws is the answer to the write. */
  refuse: (write: string, object: unknown) => void = () => {};
  /** The creation time of new objects. */
  now: () => WallMs = () => 0;
  /** Every watch that was opened. */
  readonly watches: OpenWatch[] = [];
  /** Thrown by the next watches, one each. */
  readonly watchFailures: Error[] = [];
  readonly #objects = new Map<string, KubeObject>();
  #version = 0;

  /** Writes an object as another client would. */
  put(resource: ResourceType, object: KubeObject): KubeObject {
    const key = keyOf(resource, object.metadata);
    const before = this.#objects.get(key);
    const stored = structuredClone({
      ...object,
      metadata: {
        uid: `uid-${this.#version}`,
        creationTimestamp: new Date(this.now()).toISOString(),
        ...object.metadata,
        resourceVersion: String(++this.#version),
      },
    });
    this.#objects.set(key, stored);
    this.#notify(resource, before ? "MODIFIED" : "ADDED", stored);
    return structuredClone(stored);
  }

  /** Deletes an object, like `kubectl delete` or the garbage collector. */
  drop(resource: ResourceType, name: string, namespace?: string): void {
    const key = keyOf(resource, { name, namespace });
    const object = this.#objects.get(key);
    if (!object) throw new KubeError(404, "NotFound", `${resource.plural} "${name}" not found`);
    this.#objects.delete(key);
    const metadata = { ...object.metadata, resourceVersion: String(++this.#version) };
    this.#notify(resource, "DELETED", { ...object, metadata });
  }

  all(resource: ResourceType): KubeObject[] {
    const isOne = (key: string) => key.startsWith(`${resource.plural} `);
    return [...this.#objects].flatMap(([key, object]) => (isOne(key) ? [structuredClone(object)] : []));
  }

  async get(resource: ResourceType, name: string, namespace?: string): Promise<KubeObject> {
    const object = this.#objects.get(keyOf(resource, { name, namespace }));
    if (!object) throw new KubeError(404, "NotFound", `${resource.plural} "${name}" not found`);
    return structuredClone(object);
  }

  async list(resource: ResourceType, options: ListOptions = {}) {
    const items = this.all(resource).filter((object) => isSelected(object, options));
    return { items, resourceVersion: String(this.#version) };
  }

  async *pages(resource: ResourceType, options: ListOptions = {}) {
    yield await this.list(resource, options);
  }

  async create(resource: ResourceType, object: KubeObject): Promise<KubeObject> {
    const { name } = object.metadata;
    this.#admit(`create ${name}`, object);
    if (this.#objects.has(keyOf(resource, object.metadata)))
      throw new KubeError(409, "AlreadyExists", `${resource.plural} "${name}" already exists`);
    const { status: _, ...rest } = object;
    return this.put(resource, rest as KubeObject);
  }

  async patch(resource: ResourceType, target: PatchTarget, type: string, body: unknown): Promise<KubeObject> {
    this.#admit(`patch ${target.subresource ? "status " : ""}${target.name}`, body);
    const isCreated = type === "apply" && !target.subresource && !this.#objects.has(keyOf(resource, target));
    if (isCreated) return this.put(resource, body as KubeObject);
    const before = await this.get(resource, target.name, target.namespace);
    const { status, ...rest } = body as Record<string, unknown>;
    // Unlike custom resources, a Service accepts annotations in a patch of its status.
    const ofStatus = resource.kind === "Service" ? body : { status };
    const patch = target.subresource ? ofStatus : rest;
    const isApplied = type === "apply" && target.subresource;
    const after = isApplied ? { ...before, status } : (merge(before, patch) as KubeObject);
    return this.put(resource, after);
  }

  async remove(resource: ResourceType, name: string, namespace?: string): Promise<void> {
    this.#admit(`delete ${name}`, undefined);
    this.drop(resource, name, namespace);
  }

  async *watch(resource: ResourceType, from: string, options: WatchOptions): AsyncGenerator<WatchEvent> {
    if (this.watchFailures.length > 0) throw this.watchFailures.shift();
    const watch = new OpenWatch(resource, from, options);
    this.watches.push(watch);
    options.onOpen?.();
    for (let step = watch.waiting.shift(); step !== "end"; step = watch.waiting.shift()) {
      if (step instanceof Error) throw step;
      if (step) yield step;
      else await new Promise<void>((resolve) => (watch.wake = resolve));
    }
  }

  async review(): Promise<KubeObject> {
    throw new Error("MemoryApi reviews nothing");
  }

  #admit(write: string, object: unknown): void {
    this.refuse(write, object);
    this.writes.push(write);
  }

  #notify(resource: ResourceType, type: WatchEvent["type"], object: KubeObject): void {
    for (const watch of this.watches) {
      if (watch.resource.plural === resource.plural && isSelected(object, watch.options))
        watch.send(type, structuredClone(object));
    }
  }
}

function keyOf(resource: ResourceType, { name, namespace }: KubeObject["metadata"]): string {
  return `${resource.plural} ${namespace ?? ""}/${name}`;
}

/** Equality of labels and `metadata.name`: the only selectors that the product's informers use. */
function isSelected(
  { metadata }: KubeObject,
  { namespace, labelSelector, fieldSelector }: ListOptions,
): boolean {
  const pairs = (selector?: string) => (selector ? selector.split(",").map((one) => one.split("=")) : []);
  return (
    (namespace === undefined || metadata.namespace === namespace) &&
    pairs(labelSelector).every(([label = "", value]) => metadata.labels?.[label] === value) &&
    pairs(fieldSelector).every(([, value]) => metadata.name === value)
  );
}

/** RFC 7396. */
function merge(before: unknown, patch: unknown): unknown {
  if (!isRecord(patch)) return patch;
  const merged: Record<string, unknown> = isRecord(before) ? { ...before } : {};
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete merged[name];
    else if (value !== undefined) merged[name] = merge(merged[name], value);
  }
  return merged;
}
