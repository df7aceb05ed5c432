import type { V1Condition } from "@kubernetes/client-node";
import { backoffMs, type Clock, escalateRejection, sleep, systemClock } from "#clock/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { isoSeconds } from "#core/time/mod.ts";
import { createInformer, type Informer } from "./informer.ts";
import { KeyedQueue } from "./keyed_queue.ts";
import type { Logger } from "./logger.ts";
import { type JsonValue, mergePatch } from "./merge_patch.ts";
import { labelValue, objectName } from "./names.ts";
import type { PodReference } from "./own_pod.ts";
import {
  apiVersionOf,
  hasCode,
  ignoreMissing,
  type Json,
  type KubeClient,
  KubeError,
  type KubeObject,
  type ResourceType,
} from "./types.ts";

/** The wanted content of an object; other fields stay as stored. */
export interface WantedObject {
  /** The whole status. `lastTransitionTime` of its conditions is set by the reconciler. */
  readonly status?: object;
  /** Null: the annotation is removed. Annotations that are not listed stay. */
  readonly annotations?: Readonly<Record<string, string | null>>;
  /**
   * For the annotations that users edit too: the stored value from which the wanted one was computed. A later edit is not overwritten,
   * so the caller has to compute the value again.
   */
  readonly basedOn?: Readonly<Record<string, string | undefined>>;
  /** With generated names: whether an object of another writer with the same key is outdated. Default: all are. */
  readonly replaces?: (other: StoredObject) => boolean;
}

/** The part of a stored object that is compared. */
export interface StoredObject {
  readonly metadata: {
    readonly name: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly { readonly kind: string; readonly uid: string }[];
    readonly creationTimestamp?: string;
    readonly deletionTimestamp?: string;
  };
  readonly status?: unknown;
}

export interface ReconcilerOptions {
  readonly client: KubeClient;
  readonly resource: ResourceType;
  readonly namespace: string;
  /** Without it, objects are only changed, never created or deleted. */
  readonly creates?: {
    /** Set on each object. Among the objects that the reconciler sees, those with these labels are its own. */
    readonly labels: Readonly<Record<string, string>>;
    /** The owner of the objects: Kubernetes deletes them together with this Pod. See {@link ownPod}. */
    readonly owner?: () => Promise<PodReference | undefined>;
    /**
     * Object names are a prefix and random letters, and labels hold the key. Without this option the key is the name.
     */
    readonly generated?: {
      readonly prefix: string;
      /** One label for each part of the key; parts are separated by `/`. */
      readonly keyLabels: readonly string[];
    };
  };
  /**
   * An informer of this kind, if the caller has one. Otherwise the reconciler watches the objects with
   * `creates.labels`.
   */
  readonly stored?: Informer<StoredObject>;
  /** The caller's index of `stored`. With it, the objects of other owners cost nothing until their key is wanted. */
  readonly index?: {
    /** Undefined for an object that is not in the form of `project`. */
    keyOf(object: StoredObject): string | undefined;
    isForeign(object: StoredObject): boolean;
    foreignOf(key: string): readonly StoredObject[];
  };
  /** Reduces the answer to a write, if `stored` has a smaller form than {@link StoredObject}. */
  readonly project?: (object: KubeObject) => StoredObject;
  /** How a status is written: as a merge patch, or by server-side apply. */
  readonly patchType?: "merge" | "apply";
  readonly fieldManager?: string;
  /** MetalLB's roles lack the right. Until a write succeeds, a refusal is not logged and is retried rarely. */
  readonly mayLackPermission?: boolean;
  /** Gets the error while failed writes keep an object from its wanted state, and otherwise undefined. */
  readonly onOutdated?: (error: unknown) => void;
  /** Changes of one object within this time become one write. Default: 500. */
  readonly coalesceMs?: number;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly clock?: Clock;
}

/** 10,000 objects are written within a few minutes. */
const limits = { workersMax: 4, burst: 50, refillMs: 20 };
/** Until the kind is listed nothing is written, because the object may exist already. */
const unlistedPauseMs = 5_000;
/** Time for the watch to show a write. */
const confirmMs = 10_000;
/**
 * A missing right is not granted within seconds, but the first refusal may come from an API server that just started.
 */
const firstRefusalMs = 5_000;
const refusalMs = 60_000;
const optionalRefusalMs = 900_000;
/** If others keep undoing a write, the pause before the next one grows up to this. */
const contestedMaxMs = 60_000;
const contestForgottenMs = 300_000;
/** Steps for one object in a row; the others wait for its next turn. */
const stepsMax = 10;

type Verb = "create" | "delete" | "patch" | "patch status";
type Step =
  | { readonly verb: "create" }
  | { readonly verb: Exclude<Verb, "create">; readonly object: StoredObject };

/**
 * Keeps the objects of one kind in the wanted state: creates missing ones, corrects differences, also after others edited
 * or deleted an object, and deletes unwanted ones. In steady state it writes nothing.
 *
 * ```ts
 * const statuses = new ObjectReconciler({
 *   ...{ client, namespace, log, signal },
 *   resource: resources.serviceBgpStatuses,
 *   creates: {
 *     labels: { "metallb.io/node": node },
 *     generated: { prefix: "bgp-", keyLabels: ["metallb.io/service-namespace", "metallb.io/service-name"] },
 *     owner: ownPod(client, namespace, podName),
 *   },
 * });
 * statuses.set("shop/web", { status: { node, peers: ["tor"] } });
 * statuses.deleteUnwanted(); // after all wanted objects were set
 * statuses.set("shop/web", undefined); // deletes it
 * ```
 *
 * It works in the background and never throws: a failed write is retried with growing pauses and logged once. If a right
 * is missing, only the requests that need it pause (for a minute). Labels and names that are too long for Kubernetes or
 * have invalid characters are shortened ({@link labelValue}).
 *
 * Generated objects: if several have the same key, the oldest stays. If an object belongs to a former Pod, or the API
 * server refuses to change its status, a new one is created before it is deleted. If `stored` has objects of other owners
 * (other labels) with the same key, they are deleted once the own object exists.
 */
export class ObjectReconciler {
  readonly #options: ReconcilerOptions;
  readonly #clock: Clock;
  /** The labels by which the reconciler recognizes its own objects. */
  readonly #labels: readonly (readonly [name: string, value: string])[];
  readonly #queue: KeyedQueue;
  readonly #informer: Informer<StoredObject>;
  readonly #wanted = new Map<string, WantedObject | "keep">();
  /** By key: objects from the watch, and from the answers to our own writes. */
  readonly #stored = new Map<string, readonly StoredObject[]>();
  /** By key: a status that the API server stores differently than it was written, because of an older CRD. */
  readonly #accepted = new Map<string, { wanted: object; stored: unknown }>();
  /** Names of generated objects whose status cannot be corrected. */
  readonly #unusable = new Set<string>();
  readonly #refused = new Map<Verb, { count: number; isPaused: boolean }>();
  readonly #failures = new Map<string, number>();
  /** How often the same content was written in a row, ordered by the last write. */
  readonly #writes = new Map<string, { wanted: WantedObject; count: number; at: SteadyMs }>();
  /** By name: answers to own writes that no event of the watch has followed, oldest first. */
  readonly #unconfirmed = new Map<string, { answer: StoredObject; dueAt: SteadyMs }>();
  /** Keys whose steps are being carried out. */
  readonly #working = new Set<string>();
  #isConfirming = false;
  #owner: { pod: PodReference | undefined } | undefined;
  #isComplete = false;
  #hasWritten = false;
  #lastError: unknown;

  constructor(options: ReconcilerOptions) {
    const { client, resource, namespace, creates, log, signal, clock = systemClock } = options;
    this.#options = options;
    this.#clock = clock;
    this.#labels = Object.entries(creates?.labels ?? {}).map(([name, value]) => [name, labelValue(value)]);
    const { coalesceMs = 500 } = options;
    this.#queue = new KeyedQueue(clock, { ...limits, coalesceMs }, (key) => this.#work(key));
    signal.addEventListener("abort", () => this.#queue.stop(), { once: true });
    const informer =
      options.stored ??
      createInformer<StoredObject>(client, {
        ...{ resource, namespace, log, signal, clock },
        labelSelector: this.#labels.map(([name, value]) => `${name}=${value}`).join(),
        project: storedPart,
      });
    this.#informer = informer;
    informer.subscribe({
      changed: (after, before) => {
        if (this.#isIgnored(after) && (!before || this.#isIgnored(before))) return;
        const key = this.#keyOf(after);
        if (before && this.#keyOf(before) !== key) this.#forget(before);
        this.#learn(after, key);
      },
      removed: (before) => this.#forget(before),
    });
    escalateRejection(clock, this.#findOwner());
  }

  async #findOwner(): Promise<void> {
    const { creates, signal } = this.#options;
    for (let failures = 1; !signal.aborted; failures++) {
      try {
        this.#owner = { pod: await creates?.owner?.() };
        this.#touchAll();
        return;
      } catch {
        await sleep(this.#clock, backoffMs(failures, this.#clock.random()), signal);
      }
    }
  }

  /** Undefined: the object must not exist. `keep`: an existing object stays, and none is created. */
  set(key: string, wanted: WantedObject | "keep" | undefined): void {
    const own = this.#wanted.has(key) ? key : this.#normal(key);
    const before = this.#wanted.get(own);
    if (Bun.deepEquals(before, wanted)) return;
    if (wanted === undefined) this.#unset(own);
    else {
      this.#wanted.set(own, wanted);
      if (!before) for (const object of this.#options.index?.foreignOf(own) ?? []) this.#learn(object);
      this.#touch(own);
    }
  }

  /** Sets all wanted objects; all others are no longer wanted. */
  setAll(objects: Iterable<readonly [key: string, wanted: WantedObject | "keep"]>): void {
    const gone = new Set(this.#wanted.keys());
    for (const [key, wanted] of objects) {
      gone.delete(this.#normal(key));
      this.set(key, wanted);
    }
    for (const key of gone) this.#unset(key);
  }

  #unset(key: string): void {
    this.#wanted.delete(key);
    this.#accepted.delete(key);
    this.#failures.delete(key);
    this.#touch(key);
  }

  /**
   * Call this when every wanted object was set: all other stored objects, such as those of an earlier run, are deleted.
   */
  deleteUnwanted(): void {
    this.#isComplete = true;
    this.#touchAll();
  }

  /** The key in the form that labels or names allow. */
  #normal(key: string): string {
    const { creates } = this.#options;
    if (!creates) return key;
    if (!creates.generated) return objectName(key);
    const parts = key.split("/");
    const normal = creates.generated.keyLabels.map((_, index) => labelValue(parts[index] ?? "")).join("/");
    // The caller keeps its copy anyway.
    return normal === key ? key : normal;
  }

  #keyOf(object: StoredObject): string {
    const known = this.#options.index?.keyOf(object);
    if (known !== undefined) return known;
    const { name, labels } = object.metadata;
    const keyLabels = this.#options.creates?.generated?.keyLabels;
    if (!keyLabels) return name;
    let key = "";
    for (const label of keyLabels) key += `/${labels?.[label] ?? ""}`;
    return key.slice(1);
  }

  #isIgnored(object: StoredObject): boolean {
    if (!this.#options.index?.isForeign(object)) return false;
    const key = this.#keyOf(object);
    return !this.#wanted.has(key) && !this.#stored.has(key);
  }

  #learnResponse(object: KubeObject): void {
    const answer = (this.#options.project ?? storedPart)(object);
    this.#learn(answer);
    if (!this.#informer.synced) return;
    this.#unconfirmed.set(answer.metadata.name, { answer, dueAt: this.#clock.steady() + confirmMs });
    if (!this.#isConfirming) escalateRejection(this.#clock, this.#confirm());
  }

  /**
   * An answer may arrive after the watch has shown a later change or the deletion, so the watch has the last word. An
   * object that it does not know gets its status again, which fails if it is gone.
   */
  async #confirm(): Promise<void> {
    const { namespace, signal } = this.#options;
    this.#isConfirming = true;
    while (this.#unconfirmed.size > 0 && !signal.aborted) {
      await sleep(this.#clock, confirmMs, signal);
      for (const [name, { answer, dueAt }] of this.#unconfirmed) {
        if (dueAt > this.#clock.steady() || !this.#informer.connected || signal.aborted) break;
        this.#learn(this.#informer.get(`${namespace}/${name}`) ?? { metadata: answer.metadata });
      }
    }
    this.#isConfirming = false;
  }

  #learn(object: StoredObject, key: string = this.#keyOf(object)): void {
    const others = this.#othersOf(key, object);
    this.#stored.set(key, others.length === 0 ? [object] : [...others, object]);
    this.#unconfirmed.delete(object.metadata.name);
    this.#touch(key);
  }

  #forget(object: StoredObject): void {
    const key = this.#keyOf(object);
    const others = this.#othersOf(key, object);
    if (others.length > 0) this.#stored.set(key, others);
    else this.#stored.delete(key);
    this.#unusable.delete(object.metadata.name);
    this.#unconfirmed.delete(object.metadata.name);
    this.#touch(key);
  }

  #othersOf(key: string, { metadata: { name } }: StoredObject): readonly StoredObject[] {
    return (this.#stored.get(key) ?? []).filter((other) => other.metadata.name !== name);
  }

  #touchAll(): void {
    for (const key of new Set([...this.#wanted.keys(), ...this.#stored.keys()])) this.#touch(key);
  }

  #touch(key: string): void {
    // Its work ends with this check, or is repeated.
    if (this.#working.has(key)) return;
    if (this.#steps(key).length > 0) this.#queue.add(key);
    else this.#queue.drop(key);
    this.#options.onOutdated?.(this.#whyOutdated(key));
  }

  #whyOutdated(key: string): unknown {
    const isFailing = this.#refused.size > 0 || this.#failures.has(key);
    return isFailing && this.#neededSteps(key).length > 0 ? this.#lastError : undefined;
  }

  /** The remaining steps for the key in order, without those that the API server currently refuses. */
  #steps(key: string): Step[] {
    const steps = this.#neededSteps(key);
    return this.#refused.size === 0 ? steps : steps.filter(({ verb }) => !this.#refused.get(verb)?.isPaused);
  }

  #neededSteps(key: string): Step[] {
    const wanted = this.#wanted.get(key);
    const generated = this.#options.creates?.generated;
    if (wanted === "keep") return [];
    const stored = this.#stored.get(key) ?? [];
    if (!wanted) return generated && this.#isComplete ? this.#deletions(stored, undefined, () => false) : [];
    let kept: StoredObject | undefined;
    for (const object of stored) {
      // An object with a generated name is replaced instead of patched, which needs no further right.
      if (!this.#isUsable(object) || (generated && !hasAnnotations(object, wanted))) continue;
      if (!kept || isOlder(object, kept)) kept = object;
    }
    if (!kept) return this.#options.creates ? [{ verb: "create" }] : [];
    const steps: Step[] = [];
    // The annotations come first, because a write of the status would outdate their precondition.
    if (!hasAnnotations(kept, wanted)) steps.push({ verb: "patch", object: kept });
    if (!this.#hasStatus(key, kept, wanted)) steps.push({ verb: "patch status", object: kept });
    if (steps.length > 0 || !generated || stored.length === 1) return steps;
    return this.#deletions(stored, kept, wanted.replaces ?? (() => true));
  }

  /** Steps that delete own objects except `kept`, and other owners' objects that are replaced. */
  #deletions(
    stored: readonly StoredObject[],
    kept: StoredObject | undefined,
    replaces: (other: StoredObject) => boolean,
  ): Step[] {
    return stored
      .filter((object) => object !== kept && !object.metadata.deletionTimestamp)
      .filter((object) => this.#isOwn(object) || replaces(object))
      .map((object) => ({ verb: "delete", object }));
  }

  #isOwn({ metadata }: StoredObject): boolean {
    for (const [name, value] of this.#labels) if (metadata.labels?.[name] !== value) return false;
    return true;
  }

  #isUsable(object: StoredObject): boolean {
    const { name, ownerReferences = [], deletionTimestamp } = object.metadata;
    if (deletionTimestamp) return false;
    if (!this.#options.creates?.generated) return true;
    const uid = this.#owner?.pod?.uid;
    let isOfThisPod = uid === undefined;
    for (const owner of ownerReferences) isOfThisPod ||= owner.uid === uid;
    return isOfThisPod && this.#isOwn(object) && !this.#unusable.has(name);
  }

  #hasStatus(key: string, { status }: StoredObject, wanted: WantedObject): boolean {
    if (!wanted.status) return true;
    const accepted = this.#accepted.get(key);
    if (accepted?.wanted === wanted.status && Bun.deepEquals(accepted.stored, status)) return true;
    return Bun.deepEquals(status ?? {}, this.#withTimes(wanted.status, status));
  }

  /** A condition's time changes with its status, and stays if only its message changes (metav1.Condition). */
  #withTimes(status: object, stored: unknown): object {
    const { conditions } = status as { conditions?: readonly Condition[] };
    if (!conditions) return status;
    const before = (stored as { conditions?: readonly Condition[] } | undefined)?.conditions ?? [];
    return {
      ...status,
      conditions: conditions.map((condition) => {
        const known = before.find(({ type }) => type === condition.type);
        const isSame = known?.status === condition.status && known.lastTransitionTime !== undefined;
        const lastTransitionTime = isSame ? known.lastTransitionTime : isoSeconds(this.#clock.now());
        return { ...condition, lastTransitionTime };
      }),
    };
  }

  async #work(key: string): Promise<void> {
    const waitMs = this.#contestedMs(key);
    if (waitMs > 0) return this.#queue.add(key, waitMs);
    try {
      if (!(await this.#isReady())) {
        this.#queue.pause(unlistedPauseMs);
        return this.#queue.add(key);
      }
      const wanted = this.#wanted.get(key);
      const isWritten = await this.#carryOutSteps(key);
      this.#failures.delete(key);
      if (isWritten && wanted && wanted !== "keep") this.#noteWrite(key, wanted);
      this.#touch(key);
    } catch (error) {
      this.#failed(key, error);
    }
  }

  /** True if anything was written. */
  async #carryOutSteps(key: string): Promise<boolean> {
    let isWritten = false;
    this.#working.add(key);
    try {
      for (let left = stepsMax; left > 0; left--) {
        const [step] = this.#steps(key);
        if (!step || this.#options.signal.aborted) break;
        isWritten = (await this.#carryOut(key, step)) || isWritten;
      }
      return isWritten;
    } finally {
      this.#working.delete(key);
    }
  }

  /** Without a list, objects with generated names would be created twice; others are found by name. */
  async #isReady(): Promise<boolean> {
    await this.#informer.whenAnswered();
    return this.#owner !== undefined && (this.#informer.synced || !this.#options.creates?.generated);
  }

  /** False: the API server refuses such requests. */
  async #carryOut(key: string, step: Step): Promise<boolean> {
    try {
      if (step.verb === "create") await this.#create(key);
      else if (step.verb === "delete") await this.#delete(step.object);
      else await this.#patch(key, step.verb, step.object);
      this.#refused.delete(step.verb);
      this.#hasWritten = true;
      return true;
    } catch (error) {
      this.#lastError = error;
      // If the kind is not installed, nothing can be created.
      const isMissingKind = step.verb === "create" && hasCode(error, 404);
      if (!isMissingKind && !(error instanceof KubeError && error.isMissingRight)) throw error;
      this.#refuse(step.verb, error);
      return false;
    }
  }

  async #create(key: string): Promise<void> {
    const { client, resource, namespace, creates } = this.#options;
    if (!creates) return;
    const { generated } = creates;
    const labels = Object.fromEntries(this.#labels);
    const parts = key.split("/");
    for (const label of generated?.keyLabels ?? []) {
      const value = parts.shift();
      if (value) labels[label] = value;
    }
    const name = generated ? `${generated.prefix}${this.#letters()}` : key;
    const metadata: KubeObject["metadata"] = { name, namespace, labels };
    const wanted = this.#wanted.get(key);
    for (const [annotation, value] of Object.entries((wanted !== "keep" && wanted?.annotations) || {}))
      if (value !== null) metadata.annotations = { ...metadata.annotations, [annotation]: value };
    const pod = this.#owner?.pod;
    if (pod) metadata.ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: pod.name, uid: pod.uid }];
    const object: KubeObject = { apiVersion: apiVersionOf(resource), kind: resource.kind, metadata };
    try {
      this.#learnResponse(await client.create(resource, object));
    } catch (error) {
      if (!(error instanceof KubeError) || error.reason !== "AlreadyExists") throw error;
      // Among thousands of generated names a few are drawn twice, and the next step draws another. Otherwise the kind
      // cannot be listed, and this error shows that the object exists.
      if (!generated) this.#learn({ metadata: object.metadata });
    }
  }

  async #patch(key: string, verb: "patch" | "patch status", object: StoredObject): Promise<void> {
    const { client, resource, namespace, creates, patchType = "merge", fieldManager } = this.#options;
    const { name } = object.metadata;
    const wanted = this.#wanted.get(key);
    if (!wanted || wanted === "keep") return;
    try {
      if (verb === "patch") {
        const resourceVersion = wanted.basedOn && this.#informer.resourceVersionOf(`${namespace}/${name}`);
        const body = { metadata: { annotations: annotationsFor(object, wanted), resourceVersion } };
        this.#learnResponse(
          await client.patch(resource, { name, namespace }, "merge", body, { fieldManager }),
        );
        return;
      }
      const status = this.#withTimes(wanted.status ?? {}, object.status);
      const isApplied = patchType === "apply";
      const body = isApplied
        ? { apiVersion: apiVersionOf(resource), kind: resource.kind, metadata: { name, namespace }, status }
        : { status: mergePatch(object.status as JsonValue, status as JsonValue, true) };
      const target = { name, namespace, subresource: "status" } as const;
      const stored = await client.patch(resource, target, patchType, body, {
        fieldManager,
        force: isApplied || undefined,
      });
      if (wanted.status && !Bun.deepEquals(stored.status, status))
        this.#accepted.set(key, { wanted: wanted.status, stored: stored.status });
      else this.#accepted.delete(key);
      this.#learnResponse(stored);
    } catch (error) {
      if (!(error instanceof KubeError)) throw error;
      if (error.code === 404) this.#forget(object);
      else if (error.code === 422 && creates?.generated) this.#unusable.add(name);
      else throw error;
    }
  }

  async #delete(object: StoredObject): Promise<void> {
    const { client, resource, namespace } = this.#options;
    await client.remove(resource, object.metadata.name, namespace).catch(ignoreMissing);
    this.#forget(object);
  }

  /** Pauses requests with this verb; the others continue. */
  #refuse(verb: Verb, error: unknown): void {
    const { resource, log, signal } = this.#options;
    const mayLackPermission = this.#options.mayLackPermission && !this.#hasWritten;
    const before = this.#refused.get(verb);
    if (before?.isPaused) return;
    const refusal = { count: (before?.count ?? 0) + 1, isPaused: true };
    this.#refused.set(verb, refusal);
    if (refusal.count === 2 && !mayLackPermission)
      log.warn(`cannot ${verb} ${resource.kind} objects`, { error: String(error) });
    const laterMs = mayLackPermission ? optionalRefusalMs : refusalMs;
    const cancel = this.#clock.after(refusal.count === 1 ? firstRefusalMs : laterMs, () => {
      signal.removeEventListener("abort", cancel);
      refusal.isPaused = false;
      this.#touchAll();
    });
    signal.addEventListener("abort", cancel, { once: true });
    this.#touchAll();
  }

  #failed(key: string, error: unknown): void {
    const { resource, log, signal } = this.#options;
    if (signal.aborted) return;
    const failures = (this.#failures.get(key) ?? 0) + 1;
    if (failures === 1 && !hasCode(error, 409))
      log.warn(`cannot write a ${resource.kind}`, { object: key, error: String(error) });
    this.#failures.set(key, failures);
    this.#queue.add(key, backoffMs(failures, this.#clock.random()));
    this.#options.onOutdated?.(this.#whyOutdated(key));
  }

  #noteWrite(key: string, wanted: WantedObject): void {
    const now = this.#clock.steady();
    const before = this.#writes.get(key);
    const isSame = before?.wanted === wanted && now - before.at <= contestForgottenMs;
    this.#writes.delete(key);
    this.#writes.set(key, { wanted, count: isSame ? before.count + 1 : 1, at: now });
    for (const [other, { at }] of this.#writes) {
      if (now - at <= contestForgottenMs) break;
      this.#writes.delete(other);
    }
  }

  /** How long to wait before a write that others have undone more than once is repeated. */
  #contestedMs(key: string): number {
    const last = this.#writes.get(key);
    if (!last || last.count < 2 || last.wanted !== this.#wanted.get(key)) return 0;
    return last.at + Math.min(contestedMaxMs, 250 * 2 ** Math.min(last.count, 16)) - this.#clock.steady();
  }

  /** In the way Kubernetes generates names (apimachinery, `rand.SafeEncodeString`). */
  #letters(): string {
    const alphabet = "bcdfghjklmnpqrstvwxz2456789";
    let letters = "";
    while (letters.length < 5) letters += alphabet[Math.floor(this.#clock.random() * alphabet.length)];
    return letters;
  }
}

type Condition = Pick<V1Condition, "type" | "status"> & Partial<Json<V1Condition>>;

function storedPart({ metadata, status }: StoredObject): StoredObject {
  const { name, labels, annotations, ownerReferences, creationTimestamp, deletionTimestamp } = metadata;
  return {
    metadata: { name, labels, annotations, ownerReferences, creationTimestamp, deletionTimestamp },
    status,
  };
}

function hasAnnotations(object: StoredObject, wanted: WantedObject): boolean {
  const annotations = annotationsFor(object, wanted);
  for (const name in annotations)
    if ((object.metadata.annotations?.[name] ?? null) !== annotations[name]) return false;
  return true;
}

/** The wanted annotations, without those that a user has edited since they were computed. */
function annotationsFor(
  { metadata }: StoredObject,
  { annotations, basedOn }: WantedObject,
): WantedObject["annotations"] {
  if (!annotations || !basedOn) return annotations;
  const isEdited = (name: string): boolean =>
    name in basedOn && metadata.annotations?.[name] !== basedOn[name];
  return Object.fromEntries(Object.entries(annotations).filter(([name]) => !isEdited(name)));
}

function isOlder({ metadata: a }: StoredObject, { metadata: b }: StoredObject): boolean {
  return `${a.creationTimestamp ?? ""} ${a.name}` < `${b.creationTimestamp ?? ""} ${b.name}`;
}
