import * as v from "valibot";
import type { WallMs } from "#core/time/mod.ts";
import { type KubeObject, resources } from "#k8s/mod.ts";
import type { Cluster } from "./cluster.ts";
import { nameSuffix } from "./deployment.ts";
import {
  controlledBy,
  type ObjectView,
  objectView,
  read,
  replicaSets,
  scalars,
  stringMap,
} from "./objects.ts";
import { countPods, isActive, type PodView } from "./pod.ts";

/**
 * Creates and deletes pods until each ReplicaSet has its number of replicas, and counts them in its status.
 */
export function runReplicaSetController(cluster: Cluster): void {
  const events = cluster.recorder("replicaset-controller");
  const queue = cluster.queue("replicasets", 4, reconcile);
  /** Deleted Pods that the watch has not removed yet; they count as deleted. */
  const leaving = new Set<string>();
  cluster.replicaSets.subscribe((after) => after && queue.add(after.key));
  cluster.pods.subscribe((after, before) => {
    const pod = after ?? before;
    if (pod?.owner?.kind === "ReplicaSet") queue.add(`${pod.namespace}/${pod.owner.name}`);
    if (!after && before) leaving.delete(before.uid);
  });

  async function reconcile(key: string): Promise<number | undefined> {
    const set = cluster.replicaSets.get(key);
    if (!set) return undefined;
    const owned = cluster.podsByOwner
      .of(set.uid)
      .map((pod) => (leaving.has(pod.uid) ? { ...pod, deleting: true } : pod));
    const plan = planReplicaSet(set, owned, cluster.clock.now());
    await Promise.all([
      ...Array.from({ length: plan.create }, () => createPod(set)),
      ...plan.remove.map(async (pod) => {
        leaving.add(pod.uid);
        await cluster.remove(resources.pods, cluster.pods, pod).catch((error: unknown) => {
          leaving.delete(pod.uid);
          throw error;
        });
        record(set, "SuccessfulDelete", `Deleted pod: ${pod.name}`);
      }),
    ]);
    if (!Bun.deepEquals(plan.status, statusOf(set))) {
      const body = { status: plan.status };
      await cluster.patch(replicaSets, cluster.replicaSets, set, { subresource: "status", body });
    }
    return plan.againAtMs;
  }

  async function createPod(set: ReplicaSetView): Promise<void> {
    const suffix = nameSuffix(() => cluster.clock.random());
    const pod = cluster.pods.written(await cluster.client.create(resources.pods, podOf(set, suffix)));
    record(set, "SuccessfulCreate", `Created pod: ${pod.name}`);
  }

  function record({ namespace, name, uid }: ReplicaSetView, reason: string, message: string): void {
    events.record(
      { apiVersion: "apps/v1", kind: "ReplicaSet", namespace, name, uid },
      "Normal",
      reason,
      message,
    );
  }
}

function statusOf({ status }: ReplicaSetView): unknown {
  return {
    replicas: 0,
    fullyLabeledReplicas: 0,
    readyReplicas: 0,
    availableReplicas: 0,
    ...(status as object),
  };
}

const { count } = scalars;
export const templateHashLabel = "pod-template-hash";

/** A ReplicaSet (apps/v1). */
export interface ReplicaSetView extends ObjectView {
  readonly replicas: number;
  readonly minReadySeconds: number;
  readonly template: PodTemplate;
  readonly status: unknown;
}

/** Pod template as it was written: copied, and not interpreted beyond its metadata. */
export interface PodTemplate {
  readonly metadata?: {
    readonly labels?: Record<string, string> | undefined;
    readonly annotations?: Record<string, string> | undefined;
  };
  readonly spec?: unknown;
}

const template = v.looseObject({
  metadata: v.nullish(
    v.looseObject({
      labels: stringMap,
      annotations: stringMap,
    }),
    {},
  ),
});
export const templateSchema = template;
const specSchema = v.object({ replicas: count(1), minReadySeconds: count(0), template });

export function replicaSetView(object: KubeObject): ReplicaSetView {
  const { replicas, minReadySeconds, template } = read(specSchema, object, object.spec);
  return { ...objectView(object), replicas, minReadySeconds, template, status: object.status ?? {} };
}

export interface ReplicaSetPlan {
  /** How many pods to create. */
  readonly create: number;
  readonly remove: readonly PodView[];
  readonly status: {
    readonly replicas: number;
    readonly fullyLabeledReplicas: number;
    readonly readyReplicas: number;
    readonly availableReplicas: number;
    readonly observedGeneration: number;
  };
  readonly againAtMs?: WallMs | undefined;
}

/** Limit of pods created or deleted at a time (kube-controller-manager: BurstReplicas). */
const burst = 500;

/**
 * The pods to create and delete so that the wanted number runs. `owned` are the pods that the set manages.
 */
export function planReplicaSet(
  set: ReplicaSetView,
  owned: readonly PodView[],
  nowMs: WallMs,
): ReplicaSetPlan {
  const active = owned.filter(isActive);
  const surplus = active.length - set.replicas;
  const counts = countPods(active, set.minReadySeconds, nowMs);
  return {
    create: set.deleting ? 0 : Math.min(Math.max(-surplus, 0), burst),
    remove: set.deleting || surplus <= 0 ? [] : expendable(active).slice(0, Math.min(surplus, burst)),
    status: {
      replicas: counts.total,
      fullyLabeledReplicas: counts.total,
      readyReplicas: counts.ready,
      availableReplicas: counts.available,
      observedGeneration: set.generation,
    },
    againAtMs: counts.availableAtMs,
  };
}

/**
 * Those to give up first, in Kubernetes' order (`ActivePodsWithRanks`): without a node, not running, not ready, on a
 * node with more of the same set, ready for a shorter time, younger.
 */
function expendable(pods: readonly PodView[]): PodView[] {
  const perNode = new Map<string, number>();
  for (const pod of pods) perNode.set(pod.nodeName, (perNode.get(pod.nodeName) ?? 0) + 1);
  const ranks = (pod: PodView) => [
    pod.nodeName === "" ? 0 : 1,
    pod.phase === "Running" ? 1 : 0,
    pod.ready ? 1 : 0,
    -(perNode.get(pod.nodeName) ?? 0),
    -pod.readySinceMs,
    -pod.createdMs,
  ];
  return pods
    .map((pod) => ({ pod, ranks: ranks(pod) }))
    .sort((a, b) => {
      for (const [index, rank] of a.ranks.entries()) {
        const other = b.ranks[index] ?? 0;
        if (rank !== other) return rank - other;
      }
      return a.pod.name < b.pod.name ? 1 : -1;
    })
    .map(({ pod }) => pod);
}

/** The pod that the set's template describes. */
export function podOf(set: ReplicaSetView, suffix: string): KubeObject {
  const { labels = {}, annotations = {} } = set.template.metadata ?? {};
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: `${set.name}-${suffix}`,
      generateName: `${set.name}-`,
      namespace: set.namespace,
      labels,
      ...(Object.keys(annotations).length > 0 && { annotations }),
      ownerReferences: controlledBy(set, "apps/v1", "ReplicaSet"),
    },
    spec: set.template.spec,
  };
}
