import { isEqual } from "#core/equal/mod.ts";
import { apiVersionOf, type Kind } from "../kinds/mod.ts";
import { isRecord, type KubeObject, record, records, text } from "../object.ts";
import { type ApiContext, timestamp, updateObject } from "../operations/mod.ts";
import { labelSelectorText, parseLabelSelector } from "../selectors/mod.ts";
import type { Collection } from "../store/mod.ts";

export const budgetsId = "poddisruptionbudgets.policy";
/** Kinds whose `spec.replicas` count for budgets. */
const scaled = ["deployments.apps", "replicasets.apps", "statefulsets.apps"];

/** Keeps the status of every PodDisruptionBudget up to date, in the same turn as its pods change. */
export function runDisruptionBudgets(context: ApiContext): void {
  const { store, registry } = context;
  const budgets = store.collection(budgetsId);
  const pods = store.collection("pods");
  const kind = registry.find("policy", "v1", "poddisruptionbudgets") as Kind;

  const renew = (namespace: string, name: string) => {
    const budget = budgets.get(namespace, name)?.object;
    if (budget === undefined) return;
    const selects = budgetSelects(budget);
    const selected = pods
      .list(namespace)
      .map(({ object }) => object)
      .filter(({ metadata }) => selects(metadata.labels ?? {}));
    const counts = countBudget(budget, selected, () => expectedScale(context, selected));
    const status = statusOf(budget, counts, timestamp(context.now()));
    const target = { namespace, name, subresource: "status" } as const;
    updateObject(context, kind, target, (current) => ({ ...current, status }), {});
  };
  const renewWhere = (namespace: string, concerns: (budget: KubeObject) => boolean) => {
    if (budgets.count(namespace) === 0) return;
    for (const { name, object } of budgets.list(namespace)) if (concerns(object)) renew(namespace, name);
  };

  for (const { namespace, name } of budgets.list()) renew(namespace, name);
  store.onChange((collection: Collection, { type, before, after }) => {
    const { namespace } = after;
    if (collection === budgets) {
      // Restores the status after another client's write.
      if (type !== "DELETED") renew(namespace, after.name);
    } else if (collection === pods) {
      if (type === "MODIFIED" && before && isSameForBudgets(before.object, after.object)) return;
      const states = before === undefined ? [after.object] : [before.object, after.object];
      renewWhere(namespace, (budget) => {
        const selects = budgetSelects(budget);
        return states.some(({ metadata }) => selects(metadata.labels ?? {}));
      });
    } else if (scaled.includes(collection.id)) {
      const replicas = (object: KubeObject | undefined) => record(object, "spec").replicas;
      if (type === "MODIFIED" && replicas(before?.object) === replicas(after.object)) return;
      renewWhere(namespace, () => true);
    }
  });
}

function isSameForBudgets(before: KubeObject, after: KubeObject): boolean {
  const [old, now] = [before.metadata, after.metadata];
  return (
    isHealthy(before) === isHealthy(after) &&
    isEqual(old.labels, now.labels) &&
    isEqual(old.ownerReferences, now.ownerReferences) &&
    (old.deletionTimestamp === undefined) === (now.deletionTimestamp === undefined)
  );
}

function statusOf(budget: KubeObject, counts: BudgetCounts | { unknown: string }, time: string) {
  const observedGeneration = budget.metadata.generation;
  if ("unknown" in counts) {
    // No evictions while the expected number is unknown.
    const zero = { currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 };
    const old = record(budget, "status");
    const condition = allowedCondition(budget, "False", "SyncFailed", counts.unknown, time);
    return { ...zero, ...old, observedGeneration, disruptionsAllowed: 0, conditions: [condition] };
  }
  const condition =
    counts.disruptionsAllowed > 0
      ? allowedCondition(budget, "True", "SufficientPods", "", time)
      : allowedCondition(budget, "False", "InsufficientPods", "", time);
  return { ...counts, observedGeneration, conditions: [condition] };
}

function allowedCondition(budget: KubeObject, status: string, reason: string, message: string, time: string) {
  const type = "DisruptionAllowed";
  const old = records(budget.status, "conditions").find((each) => text(each, "type") === type);
  const lastTransitionTime = old && text(old, "status") === status ? old.lastTransitionTime : time;
  const observedGeneration = budget.metadata.generation;
  return { type, status, observedGeneration, reason, message, lastTransitionTime };
}

/** The number of pods in a PodDisruptionBudget and how many of them must stay (PodDisruptionBudgetStatus). */
export interface BudgetCounts {
  readonly currentHealthy: number;
  readonly desiredHealthy: number;
  readonly expectedPods: number;
  readonly disruptionsAllowed: number;
}

/** The sum of the replicas that the pods' controllers want, or why it is unknown. */
export type ExpectedScale = { readonly replicas: number } | { readonly unknown: string };

/** policy/v1: an empty selector matches every pod of the namespace, a missing or invalid one matches none. */
export function budgetSelects(budget: KubeObject): (labels: Record<string, string>) => boolean {
  const spec = record(budget, "spec");
  if (spec.selector === undefined) return () => false;
  try {
    return parseLabelSelector(labelSelectorText(record(spec, "selector"))) ?? (() => true);
  } catch {
    return () => false;
  }
}

/** A pod is healthy when its condition Ready is True (kubernetes.io "Specifying a Disruption Budget", Healthiness). */
export function isHealthy(pod: KubeObject): boolean {
  return records(pod.status, "conditions").some(
    (each) => text(each, "type") === "Ready" && text(each, "status") === "True",
  );
}

/**
 * The disruption controller's arithmetic. Numbers of `minAvailable` refer to the existing pods; percentages
 * and `maxUnavailable` refer to the replicas that the pods' controllers want, and a percentage of pods is
 * rounded up.
 */
export function countBudget(
  budget: KubeObject,
  pods: readonly KubeObject[],
  scale: () => ExpectedScale,
): BudgetCounts | { readonly unknown: string } {
  const { minAvailable, maxUnavailable } = record(budget, "spec");
  let expectedPods = pods.length;
  let desiredHealthy = 0;
  if (maxUnavailable !== undefined || typeof minAvailable === "string") {
    const expected = scale();
    if ("unknown" in expected) return expected;
    expectedPods = expected.replicas;
    desiredHealthy =
      maxUnavailable === undefined
        ? ofTotal(minAvailable, expectedPods)
        : Math.max(0, expectedPods - ofTotal(maxUnavailable, expectedPods));
  } else if (typeof minAvailable === "number") desiredHealthy = minAvailable;
  const living = pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const currentHealthy = living.filter(isHealthy).length;
  const spare = expectedPods > 0 ? Math.max(0, currentHealthy - desiredHealthy) : 0;
  return { currentHealthy, desiredHealthy, expectedPods, disruptionsAllowed: spare };
}

/** A number, or `25%` of the total, rounded up. */
function ofTotal(value: unknown, total: number): number {
  if (typeof value === "number") return value;
  const percent = Number(/^(\d+)%$/.exec(String(value))?.[1] ?? 0);
  return Math.ceil((percent * total) / 100);
}

/**
 * The total replicas of these pods' controllers, each controller counted once. Pods without a controller do
 * not count; a controller that cannot be scaled makes the sum unknown, as in a real cluster.
 */
export function expectedScale(context: ApiContext, pods: readonly KubeObject[]): ExpectedScale {
  const wanted = new Map<string, number>();
  for (const pod of pods) {
    const first = controllerOf(context, pod);
    if (first === undefined) continue;
    if (first === "gone") return notFound(pod);
    const second = controllerOf(context, first.object);
    const { kind, object } = second === undefined || second === "gone" ? first : second;
    const replicas = kind.scale && numberAt(object, kind.scale.specReplicas);
    if (replicas === undefined) return notFound(pod);
    wanted.set(String(object.metadata.uid), replicas);
  }
  return { replicas: [...wanted.values()].reduce((sum, each) => sum + each, 0) };
}

function notFound({ metadata }: KubeObject): ExpectedScale {
  return { unknown: `found no controllers for pod "${metadata.name}"` };
}

/** The controller of a pod; "gone" for one that does not exist. */
function controllerOf(
  { store, registry }: ApiContext,
  { metadata }: KubeObject,
): { kind: Kind; object: KubeObject } | "gone" | undefined {
  const reference = metadata.ownerReferences?.find((each) => each.controller === true);
  if (reference === undefined) return undefined;
  for (const kind of registry.all()) {
    if (kind.kind !== reference.kind || apiVersionOf(kind) !== reference.apiVersion) continue;
    const namespace = kind.namespaced ? (metadata.namespace ?? "") : "";
    const object = store.collection(kind.collection).get(namespace, reference.name)?.object;
    if (object?.metadata.uid === reference.uid) return { kind, object };
  }
  return "gone";
}

function numberAt(object: KubeObject, path: readonly string[]): number | undefined {
  let value: unknown = object;
  for (const step of path) value = isRecord(value) ? value[step] : undefined;
  return typeof value === "number" ? value : undefined;
}
