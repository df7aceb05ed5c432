import * as v from "valibot";
import type { WallMs } from "#core/time/mod.ts";
import { type KubeObject, resources } from "#k8s/mod.ts";
import type { Cluster } from "./cluster.ts";
import { list, type ObjectView, objectView, read, scalars } from "./objects.ts";

/**
 * Sets a node's Ready condition to Unknown when its agent has not renewed the node's Lease for 50 s, and its
 * pods to not ready, so that they get no traffic. A node that never had a Lease is not changed.
 */
export function runNodeLifecycle(cluster: Cluster): void {
  const queue = cluster.queue("node lifecycle", 1, look);
  cluster.nodes.subscribe((after) => after && queue.add(after.name));
  cluster.leases.subscribe((after) => after && queue.add(after.name));

  async function look(name: string): Promise<number | undefined> {
    const node = cluster.nodes.get(name);
    const lease = cluster.leases.get(`${nodeLeaseNamespace}/${name}`);
    if (!node || !lease) return undefined;
    const nowMs = cluster.clock.now();
    const silentAtMs = lease.renewedMs + nodeGraceMs;
    if (nowMs < silentAtMs) return silentAtMs;
    if (node.ready !== "Unknown") {
      const body = { status: { conditions: [silentCondition(nowMs)] } };
      await cluster.patch(resources.nodes, cluster.nodes, node, {
        type: "strategic",
        subresource: "status",
        body,
      });
    }
    for (const pod of cluster.podsByNode.of(name)) {
      if (!pod.ready) continue;
      const condition = { ...silentCondition(nowMs), status: "False", reason: "NodeNotReady", message: "" };
      const body = { status: { conditions: [condition] } };
      await cluster.patch(resources.pods, cluster.pods, pod, {
        type: "strategic",
        subresource: "status",
        body,
      });
    }
    return undefined;
  }
}

const { text, flag } = scalars;

/** The fields of a Node (core/v1) that scheduling and the node lifecycle need. */
export interface WorkerNodeView extends ObjectView {
  /** Status of the Ready condition: True, False, Unknown, or empty if there is none. */
  readonly ready: string;
  readonly unschedulable: boolean;
  readonly taints: readonly { readonly key: string; readonly value: string; readonly effect: string }[];
}

const specSchema = v.object({
  unschedulable: flag,
  taints: list(v.object({ key: text, value: text, effect: text })),
});
const statusSchema = v.object({ conditions: list(v.object({ type: text, status: text })) });

export function workerNodeView(object: KubeObject): WorkerNodeView {
  const { conditions } = read(statusSchema, object, object.status);
  return {
    ...objectView(object),
    ...read(specSchema, object, object.spec),
    ready: conditions.find((condition) => condition.type === "Ready")?.status ?? "",
  };
}

/** The namespace in which each node's agent renews a Lease of the node's name (KEP-589). */
export const nodeLeaseNamespace = "kube-node-lease";
/** kube-controller-manager's --node-monitor-grace-period. */
export const nodeGraceMs = 50_000;

export interface LeaseView extends ObjectView {
  readonly renewedMs: number;
}

const leaseSchema = v.object({ renewTime: scalars.text });

export function leaseView(object: KubeObject): LeaseView {
  const { renewTime } = read(leaseSchema, object, object.spec);
  return { ...objectView(object), renewedMs: Date.parse(renewTime) || 0 };
}

/** The condition Ready of a node whose agent has been silent for too long. */
export function silentCondition(nowMs: WallMs, type = "Ready") {
  return {
    type,
    status: "Unknown",
    reason: "NodeStatusUnknown",
    message: "Kubelet stopped posting node status.",
    lastTransitionTime: new Date(nowMs).toISOString().replace(/\.\d+Z$/, "Z"),
  };
}
