import type { Kind } from "../kinds/mod.ts";
import type { KubeObject } from "../object.ts";
import { conflict, forbiddenRequest, notFound } from "../status_error.ts";
import type { Stored } from "../store/mod.ts";
import { type ApiContext, timestamp } from "./context.ts";
import { finalizersOf } from "./validate.ts";

export interface DeleteOptions {
  readonly dryRun?: boolean | undefined;
  readonly propagationPolicy?: "Background" | "Foreground" | "Orphan" | undefined;
  /** How long a Pod may take to terminate. With 0, it is removed at once. */
  readonly gracePeriodSeconds?: number | undefined;
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string } | undefined;
}

/** The result of a delete: removed, or waiting for finalizers or the node. */
export interface Deletion {
  readonly isGone: boolean;
  readonly stored: Stored;
}

/** Finalizers that let the garbage collector delete or release the dependents before the owner. */
export const foregroundFinalizer = "foregroundDeletion";
export const orphanFinalizer = "orphan";

export function deleteObject(
  context: ApiContext,
  kind: Kind,
  namespace: string,
  name: string,
  options: DeleteOptions = {},
): Deletion {
  const collection = context.store.collection(kind.collection);
  const existing = collection.get(namespace, name);
  if (existing === undefined) throw notFound(kind, name);
  checkPreconditions(kind, existing.object, options);
  const why = kind.strategy.refuseDelete?.(existing.object);
  if (why !== undefined) throw forbiddenRequest(kind, name, why);

  const finalizers = finalizersFor(existing.object, options);
  const grace = gracePeriodOf(context, kind, existing.object, options);
  const waits = finalizers.length > 0 || grace.seconds > 0 || kind.collection === "namespaces";
  if (options.dryRun) return { isGone: !waits, stored: existing };
  if (!waits) return { isGone: true, stored: collection.remove(existing) };
  const isRepeated = existing.object.metadata.deletionTimestamp !== undefined;
  if (isRepeated && grace.seconds === existing.object.metadata.deletionGracePeriodSeconds)
    return { isGone: false, stored: existing };

  const next = structuredClone(existing.object);
  const { metadata } = next;
  metadata.deletionTimestamp = timestamp(grace.startedMs + grace.seconds * 1_000);
  metadata.deletionGracePeriodSeconds = grace.seconds;
  if (!isRepeated && metadata.generation !== undefined) metadata.generation++;
  if (finalizers.length > 0) metadata.finalizers = finalizers;
  if (kind.collection === "namespaces") next.status = { ...(next.status as object), phase: "Terminating" };
  return { isGone: false, stored: collection.replace(existing, next) };
}

/** A repeated delete can only shorten the grace period (apiserver `rest.BeforeDelete`); a kubelet ends a Pod by 0. */
function gracePeriodOf(
  { now }: ApiContext,
  kind: Kind,
  object: KubeObject,
  { gracePeriodSeconds: requested }: DeleteOptions,
): { readonly seconds: number; readonly startedMs: number } {
  const { deletionTimestamp, deletionGracePeriodSeconds } = object.metadata;
  if (deletionTimestamp === undefined)
    return { seconds: kind.strategy.gracePeriodSeconds?.(object, requested) ?? 0, startedMs: now() };
  const current = typeof deletionGracePeriodSeconds === "number" ? deletionGracePeriodSeconds : 0;
  const startedMs = Date.parse(String(deletionTimestamp)) - current * 1_000;
  return { seconds: Math.min(current, Math.max(0, requested ?? current)), startedMs };
}

function finalizersFor(object: KubeObject, { propagationPolicy }: DeleteOptions): string[] {
  const own = finalizersOf(object);
  if (object.metadata.deletionTimestamp !== undefined) return own;
  const added =
    propagationPolicy === "Foreground"
      ? foregroundFinalizer
      : propagationPolicy === "Orphan"
        ? orphanFinalizer
        : undefined;
  return added === undefined || own.includes(added) ? own : [...own, added];
}

function checkPreconditions(kind: Kind, { metadata }: KubeObject, { preconditions }: DeleteOptions): void {
  const { uid, resourceVersion } = preconditions ?? {};
  const check = (field: string, wanted: string | undefined, actual: string | undefined) => {
    if (wanted === undefined || wanted === actual) return;
    const why = `Precondition failed: ${field} in precondition: ${wanted}, ${field} in object meta: ${actual}`;
    throw conflict(kind, metadata.name, why);
  };
  check("UID", uid, metadata.uid);
  check("ResourceVersion", resourceVersion, metadata.resourceVersion);
}
