/**
 * The part of kube-controller-manager and kube-scheduler that the sandbox needs for a workload: Deployment to
 * ReplicaSet to Pods, a node for each pod, EndpointSlices for Services, and nodes that fall silent. The API itself
 * deletes what lost its owner or its node.
 * Each controller is a pure plan and a small driver that carries it out.
 *
 * ```ts
 * const { ready } = startWorkload(api.client, { log, signal, now: Date.now });
 * await ready; // from here on, `kubectl create deployment` makes pods
 * ```
 *
 * Limits: no DaemonSets, StatefulSets and Jobs; placement looks at readiness, taints, nodeSelector and counts only;
 * IPv4 endpoints only. Nothing is polled: a step follows a watch event or a deadline.
 */
import type { WallMs } from "#core/time/mod.ts";
import { type KubeClient, type Logger, systemClock } from "#k8s/mod.ts";
import { Cluster } from "./cluster.ts";
import { runDeploymentController } from "./deployment.ts";
import { runSliceController } from "./endpoint_slices.ts";
import { runNodeLifecycle } from "./node.ts";
import { runReplicaSetController } from "./replica_set.ts";
import { runScheduler } from "./scheduler.ts";

export { nameSuffix } from "./deployment.ts";
export { Mirror } from "./mirror.ts";
export { nodeLeaseNamespace } from "./node.ts";
export {
  controlledBy,
  leases,
  list,
  type ObjectView,
  objectView,
  read,
  scalars,
  stringMap,
} from "./objects.ts";
export { type PodView, podView } from "./pod.ts";
export { WorkQueue } from "./work_queue.ts";

export interface WorkloadOptions {
  log: Logger;
  /** Ends every controller. */
  signal: AbortSignal;
  /** Milliseconds since the epoch. */
  now: () => WallMs;
}

/** Starts the controllers; `ready` resolves when they have seen the whole cluster and begin to act. */
export function startWorkload(client: KubeClient, options: WorkloadOptions): { ready: Promise<void> } {
  const { log, signal, now } = options;
  const cluster = new Cluster(client, { log, signal, clock: { ...systemClock, now } });
  runDeploymentController(cluster);
  runReplicaSetController(cluster);
  runScheduler(cluster);
  runSliceController(cluster);
  runNodeLifecycle(cluster);
  return { ready: cluster.open() };
}
