import type { WallMs } from "#core/time/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";
import {
  type DeploymentCondition,
  type DeploymentStatus,
  type DeploymentView,
  isCurrent,
  type OwnedSet,
  replicaSetOf,
  revisionOf,
} from "./deployment.ts";
import type { ReplicaSetView } from "./replica_set.ts";

export interface DeploymentPlan {
  readonly create?: KubeObject | undefined;
  readonly scale: readonly { readonly set: ReplicaSetView; readonly replicas: number }[];
  /** Old sets beyond the history limit. */
  readonly remove: readonly ReplicaSetView[];
  /** An old set that is current again (a rollback) gets the newest revision. */
  readonly renumber?: { readonly set: ReplicaSetView; readonly revision: number } | undefined;
  /** Revision for the Deployment's own annotation; undefined while there is no current set. */
  readonly revision?: number | undefined;
  readonly status: DeploymentStatus;
  readonly againAtMs?: WallMs | undefined;
}

/**
 * One step of a Deployment towards its template and size: Kubernetes' rolling update and Recreate. While paused only the
 * size is followed. Left out: proportional scaling of several sets in mid-rollout (the rollout itself evens it out) and
 * adoption of foreign ReplicaSets.
 */
export function planDeployment(
  deployment: DeploymentView,
  owned: readonly OwnedSet[],
  nowMs: WallMs,
): DeploymentPlan {
  const byAge = [...owned].sort(
    (a, b) => a.set.createdMs - b.set.createdMs || (a.set.name < b.set.name ? -1 : 1),
  );
  const current = byAge.find(({ set }) => isCurrent(set, deployment) && !set.deleting);
  const olds = byAge.filter((other) => other !== current && !other.set.deleting);
  const { status, againAtMs } = deploymentStatus(deployment, byAge, current, nowMs);
  const newest = Math.max(0, ...olds.map(({ set }) => revisionOf(set)));
  const revision = Math.max(newest + 1, current ? revisionOf(current.set) : 0);
  const counted = [againAtMs, ...byAge.map(({ pods }) => pods.availableAtMs)].filter(
    (at) => at !== undefined,
  );
  const base = {
    scale: [],
    remove: [],
    status,
    againAtMs: counted.length > 0 ? Math.min(...counted) : undefined,
  };
  if (deployment.deleting) return base;
  if (deployment.paused) return { ...base, scale: resize(deployment, byAge, current) };

  const others = olds.reduce((sum, { set }) => sum + set.replicas, 0);
  const oldPodsLeft = olds.reduce((sum, { pods }) => sum + pods.total + pods.terminating, 0);
  if (!current) {
    const replicas = newSetReplicas(deployment, 0, others, oldPodsLeft);
    const create = replicaSetOf(deployment, replicas, revision);
    const scale = deployment.recreate ? shrink(deployment, olds, { replicas: 0, available: 0 }) : [];
    return { ...base, create, scale, revision };
  }
  const replicas = newSetReplicas(deployment, current.set.replicas, others, oldPodsLeft);
  const scale = [
    ...(replicas === current.set.replicas ? [] : [{ set: current.set, replicas }]),
    ...shrink(deployment, olds, { replicas: current.set.replicas, available: current.pods.available }),
  ];
  const spent = olds.filter(({ set, pods }) => set.replicas === 0 && pods.total === 0).map(({ set }) => set);
  const remove = isComplete(deployment, status)
    ? spent
        .sort((a, b) => revisionOf(a) - revisionOf(b))
        .slice(0, Math.max(spent.length - deployment.revisionHistoryLimit, 0))
    : [];
  const renumber = revision === revisionOf(current.set) ? undefined : { set: current.set, revision };
  return { ...base, scale, remove, renumber, revision };
}

function shrink(
  deployment: DeploymentView,
  olds: readonly OwnedSet[],
  current: { replicas: number; available: number },
) {
  const kept = oldSetReplicas(deployment, olds, current);
  return olds
    .map(({ set }) => ({ set, replicas: kept.get(set.name) ?? set.replicas }))
    .filter(({ set, replicas }) => replicas !== set.replicas);
}

/** A paused Deployment that has one active set is still scaled. */
function resize(deployment: DeploymentView, byAge: readonly OwnedSet[], current: OwnedSet | undefined) {
  const active = byAge.filter(({ set }) => set.replicas > 0);
  const [only, ...more] = active.length > 0 ? active : [current ?? byAge.at(-1)];
  if (!only || more.length > 0 || only.set.replicas === deployment.replicas) return [];
  return [{ set: only.set, replicas: deployment.replicas }];
}

function isComplete({ replicas }: DeploymentView, status: DeploymentStatus): boolean {
  return status.updatedReplicas === replicas && status.replicas === replicas;
}

/** How far a rolling update may go above and below the wanted number of pods. */
export interface Bounds {
  readonly maxSurge: number;
  readonly maxUnavailable: number;
}

/**
 * Percentages are of `replicas`: surge rounds up, unavailable down; with both at 0 nothing would ever change,
 * so one may be missing.
 */
export function boundsOf(deployment: DeploymentView): Bounds {
  const { replicas } = deployment;
  if (deployment.recreate) return { maxSurge: 0, maxUnavailable: replicas };
  const maxSurge = resolve(deployment.maxSurge, replicas, Math.ceil);
  const maxUnavailable = Math.min(resolve(deployment.maxUnavailable, replicas, Math.floor), replicas);
  return { maxSurge, maxUnavailable: maxSurge === 0 && maxUnavailable === 0 ? 1 : maxUnavailable };
}

function resolve(bound: number | string, replicas: number, round: (value: number) => number): number {
  if (typeof bound === "number") return Math.max(bound, 0);
  return Math.max(round((Number.parseInt(bound, 10) * replicas) / 100) || 0, 0);
}

/**
 * Replicas that the new set may have now (`NewRSNewReplicas`); `others` is the sum that the old sets still
 * request.
 */
export function newSetReplicas(
  deployment: DeploymentView,
  current: number,
  others: number,
  oldPodsLeft: number,
): number {
  const { replicas } = deployment;
  if (deployment.recreate) return others + oldPodsLeft > 0 ? current : replicas;
  if (current >= replicas) return replicas;
  const room = replicas + boundsOf(deployment).maxSurge - current - others;
  return current + Math.max(Math.min(room, replicas - current), 0);
}

/**
 * Replicas that each old set keeps (`reconcileOldReplicaSets`): first pods that are not available go, oldest set first,
 * then as many of the serving ones as still leaves `replicas - maxUnavailable` available.
 */
export function oldSetReplicas(
  deployment: DeploymentView,
  olds: readonly OwnedSet[],
  current: { replicas: number; available: number },
): Map<string, number> {
  const kept = new Map(olds.map(({ set }) => [set.name, deployment.recreate ? 0 : set.replicas]));
  if (deployment.recreate) return kept;
  const minAvailable = deployment.replicas - boundsOf(deployment).maxUnavailable;
  const total = olds.reduce((sum, { set }) => sum + set.replicas, current.replicas);
  let budget = total - minAvailable - Math.max(current.replicas - current.available, 0);
  for (const { set, pods } of olds) {
    const idle = Math.min(Math.max(set.replicas - pods.available, 0), Math.max(budget, 0));
    kept.set(set.name, set.replicas - idle);
    budget -= idle;
  }
  const available = olds.reduce((sum, { pods }) => sum + pods.available, current.available);
  let spare = available - minAvailable;
  for (const { set } of olds) {
    const left = kept.get(set.name) ?? 0;
    const less = Math.min(left, Math.max(spare, 0));
    kept.set(set.name, left - less);
    spare -= less;
  }
  return kept;
}

interface Claim {
  readonly status: "True" | "False" | "Unknown";
  readonly reason: string;
  readonly message: string;
}

/** The Deployment's status: the counts, and the conditions that `kubectl rollout` and `wait` read. */
export function deploymentStatus(
  deployment: DeploymentView,
  sets: readonly OwnedSet[],
  current: OwnedSet | undefined,
  nowMs: WallMs,
): { status: DeploymentStatus; againAtMs: WallMs | undefined } {
  const sum = (pick: (owned: OwnedSet) => number) => sets.reduce((total, owned) => total + pick(owned), 0);
  const counts = {
    observedGeneration: deployment.generation,
    replicas: sum(({ pods }) => pods.total),
    updatedReplicas: current?.pods.total ?? 0,
    readyReplicas: sum(({ pods }) => pods.ready),
    availableReplicas: sum(({ pods }) => pods.available),
    unavailableReplicas: 0,
  };
  counts.unavailableReplicas = Math.max(sum(({ set }) => set.replicas) - counts.availableReplicas, 0);
  const at = new Date(nowMs).toISOString().replace(/\.\d+Z$/, "Z");
  const before = new Map(deployment.status.conditions.map((condition) => [condition.type, condition]));
  const known = before.get("Progressing");
  const progress = progressing(deployment, counts, current, known, nowMs);
  const conditions = [
    renew(before.get("Available"), "Available", available(deployment, counts.availableReplicas), at, false),
    renew(known, "Progressing", progress.claim, at, progress.moved),
  ];
  return { status: { ...counts, conditions }, againAtMs: progress.deadlineMs };
}

function available(deployment: DeploymentView, count: number): Claim {
  return count >= deployment.replicas - boundsOf(deployment).maxUnavailable
    ? { status: "True", reason: "MinimumReplicasAvailable", message: "Deployment has minimum availability." }
    : {
        status: "False",
        reason: "MinimumReplicasUnavailable",
        message: "Deployment does not have minimum availability.",
      };
}

/**
 * `syncRolloutStatus` of the deployment controller: complete, progressing, or without progress for too long.
 */
function progressing(
  deployment: DeploymentView,
  counts: Omit<DeploymentStatus, "conditions">,
  current: OwnedSet | undefined,
  known: DeploymentCondition | undefined,
  nowMs: WallMs,
): { claim: Claim; moved: boolean; deadlineMs?: number } {
  const { replicas, status: before } = deployment;
  const name = current ? `ReplicaSet "${current.set.name}"` : `Deployment "${deployment.name}"`;
  const isComplete =
    counts.updatedReplicas === replicas &&
    counts.replicas === replicas &&
    counts.availableReplicas === replicas;
  const isNewTemplate = before.observedGeneration !== deployment.generation;
  if (
    isComplete ||
    (known?.reason === "NewReplicaSetAvailable" && counts.replicas === counts.updatedReplicas)
  ) {
    const message = `${name} has successfully progressed.`;
    return { claim: { status: "True", reason: "NewReplicaSetAvailable", message }, moved: false };
  }
  if (deployment.paused) {
    const claim = { status: "Unknown", reason: "DeploymentPaused", message: "Deployment is paused" } as const;
    return { claim, moved: false };
  }
  const moved =
    isNewTemplate ||
    counts.updatedReplicas > before.updatedReplicas ||
    counts.replicas - counts.updatedReplicas < before.replicas - before.updatedReplicas ||
    counts.readyReplicas > before.readyReplicas ||
    counts.availableReplicas > before.availableReplicas;
  const sinceMs = moved || !known ? nowMs : Date.parse(known.lastUpdateTime) || nowMs;
  const deadlineMs = sinceMs + deployment.progressDeadlineSeconds * 1000;
  if (!moved && (known?.reason === "ProgressDeadlineExceeded" || deadlineMs <= nowMs)) {
    const message = `${name} has timed out progressing.`;
    return { claim: { status: "False", reason: "ProgressDeadlineExceeded", message }, moved: false };
  }
  const claim = { status: "True", reason: "ReplicaSetUpdated", message: `${name} is progressing.` } as const;
  return { claim, moved, deadlineMs };
}

function renew(
  before: DeploymentCondition | undefined,
  type: string,
  claim: Claim,
  at: string,
  touch: boolean,
): DeploymentCondition {
  const sameClaim = before?.reason === claim.reason && before.message === claim.message;
  const lastTransitionTime = before?.status === claim.status ? before.lastTransitionTime : at;
  const lastUpdateTime =
    before && sameClaim && before.status === claim.status && !touch ? before.lastUpdateTime : at;
  return { type, ...claim, lastUpdateTime, lastTransitionTime };
}
