import type { Kind } from "../kinds/mod.ts";
import { isRecord, type KubeObject, record } from "../object.ts";
import {
  type ApiContext,
  createObject,
  deleteObject,
  finalizersOf,
  timestamp,
  updateObject,
} from "../operations/mod.ts";

const rootCaName = "kube-root-ca.crt";
const rootCaDescription =
  "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.";

/**
 * Controller for namespaces: each gets its `default` ServiceAccount and, if there is a CA, its
 * `kube-root-ca.crt`; a deleted one loses its objects, reports what it waits for, and is removed with the
 * last object, which finalizers may delay.
 */
export function runNamespaces(context: ApiContext, rootCaPem: string | undefined): void {
  const { store, registry } = context;
  const namespaces = store.collection("namespaces");
  const kind = (plural: string) => registry.find("", "v1", plural) as Kind;
  /** Number of objects in each terminating namespace at the last write of its conditions. */
  const reported = new Map<string, number>();

  const phase = (name: string) => record(namespaces.get("", name)?.object, "status").phase;

  const addDefaults = (name: string) => {
    if (store.collection("serviceaccounts").get(name, "default") === undefined) {
      createObject(context, kind("serviceaccounts"), name, { metadata: { name: "default" } }, {});
    }
    if (rootCaPem === undefined) return;
    const data = { "ca.crt": rootCaPem };
    if (store.collection("configmaps").get(name, rootCaName) === undefined) {
      const annotations = { "kubernetes.io/description": rootCaDescription };
      const body = { metadata: { name: rootCaName, annotations }, data };
      createObject(context, kind("configmaps"), name, body, {});
      return;
    }
    const change = (current: object) => ({ ...current, data });
    updateObject(context, kind("configmaps"), { namespace: name, name: rootCaName }, change, {});
  };

  const empty = (name: string) => {
    const kinds = new Map([...registry.all()].map((each) => [each.collection, each]));
    for (const each of kinds.values()) {
      if (!each.namespaced) continue;
      for (const stored of store.collection(each.collection).list(name)) {
        // An earlier deletion in this loop may have deleted it, too.
        if (store.collection(each.collection).get(name, stored.name) === undefined) continue;
        deleteObject(context, each, name, stored.name);
      }
    }
  };

  const finish = (name: string) => {
    const namespace = namespaces.get("", name);
    if (namespace === undefined || phase(name) !== "Terminating") return;
    let left = 0;
    for (const collection of store.collections()) left += collection.count(name);
    if (left === 0 && finalizersOf(namespace.object).length === 0) {
      reported.delete(name);
      namespaces.remove(namespace);
    } else if (reported.get(name) !== left) {
      reported.set(name, left);
      writeConditions(name);
    }
  };

  const writeConditions = (name: string) => {
    const remaining: Remaining[] = [...store.collections()].flatMap((collection) => {
      const objects = collection.list(name).map(({ object }) => object);
      return objects.length === 0 ? [] : [{ resource: collection.id, objects }];
    });
    const change = (current: object) => {
      const status = record(current, "status");
      const conditions = terminationConditions(remaining, status.conditions, timestamp(context.now()));
      return { ...current, status: { ...status, conditions } };
    };
    const target = { namespace: "", name, subresource: "status" } as const;
    updateObject(context, kind("namespaces"), target, change, {});
  };

  /** For each namespace at the start, and for one whose phase changes. */
  const look = (name: string) => {
    if (phase(name) === "Terminating") {
      empty(name);
      finish(name);
    } else addDefaults(name);
  };

  const isDefault = (id: string, name: string) =>
    (id === "serviceaccounts" && name === "default") || (id === "configmaps" && name === rootCaName);

  for (const { name } of namespaces.list()) look(name);
  store.onChange((collection, { type, before, after }) => {
    if (collection !== namespaces) {
      if (type !== "DELETED" || after.namespace === "") return;
      if (phase(after.namespace) === "Terminating") finish(after.namespace);
      else if (phase(after.namespace) !== undefined && isDefault(collection.id, after.name)) {
        addDefaults(after.namespace);
      }
    } else if (type === "ADDED") addDefaults(after.name);
    else if (type === "MODIFIED" && record(after.object, "status").phase === "Terminating") {
      const isNew = record(before?.object, "status").phase !== "Terminating";
      if (isNew) look(after.name);
      else finish(after.name);
    }
  });
}

/** The objects of one resource that a terminating namespace still has. */
export interface Remaining {
  readonly resource: string;
  readonly objects: readonly KubeObject[];
}

interface Condition {
  readonly type: string;
  readonly status: "True" | "False";
  readonly reason: string;
  readonly message: string;
}

/**
 * The five conditions of a namespace in deletion, worded like a real cluster's namespace controller (core/v1
 * NamespaceConditionType). A condition whose status stays the same keeps its transition time.
 */
export function terminationConditions(
  remaining: readonly Remaining[],
  before: unknown,
  time: string,
): (Condition & { lastTransitionTime: string })[] {
  const old = Array.isArray(before) ? before.filter(isRecord) : [];
  return [
    fine("NamespaceDeletionDiscoveryFailure", "ResourcesDiscovered", "All resources successfully discovered"),
    fine(
      "NamespaceDeletionGroupVersionParsingFailure",
      "ParsedGroupVersions",
      "All legacy kube types successfully parsed",
    ),
    fine(
      "NamespaceDeletionContentFailure",
      "ContentDeleted",
      "All content successfully deleted, may be waiting on finalization",
    ),
    contentRemaining(remaining),
    finalizersRemaining(remaining),
  ].map((condition) => {
    const known = old.find(({ type, status }) => type === condition.type && status === condition.status);
    return { ...condition, lastTransitionTime: String(known?.lastTransitionTime ?? time) };
  });
}

function contentRemaining(remaining: readonly Remaining[]): Condition {
  const type = "NamespaceContentRemaining";
  if (remaining.length === 0) return fine(type, "ContentRemoved", "All content successfully removed");
  // A real server writes resource, dot and group, and keeps the dot if the group is empty.
  const named = (resource: string) => (resource.includes(".") ? resource : `${resource}.`);
  const list = remaining.map(
    ({ resource, objects }) => `${named(resource)} has ${objects.length} resource instances`,
  );
  return {
    type,
    status: "True",
    reason: "SomeResourcesRemain",
    message: `Some resources are remaining: ${list.sort().join(", ")}`,
  };
}

function finalizersRemaining(remaining: readonly Remaining[]): Condition {
  const type = "NamespaceFinalizersRemaining";
  const counts = new Map<string, number>();
  for (const finalizer of remaining.flatMap(({ objects }) => objects.flatMap(finalizersOf))) {
    counts.set(finalizer, (counts.get(finalizer) ?? 0) + 1);
  }
  if (counts.size === 0) {
    return fine(type, "ContentHasNoFinalizers", "All content-preserving finalizers finished");
  }
  const list = [...counts].map(([finalizer, count]) => `${finalizer} in ${count} resource instances`);
  return {
    type,
    status: "True",
    reason: "SomeFinalizersRemain",
    message: `Some content in the namespace has finalizers remaining: ${list.sort().join(", ")}`,
  };
}

function fine(type: string, reason: string, message: string): Condition {
  return { type, status: "False", reason, message };
}
