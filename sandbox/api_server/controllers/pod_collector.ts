import type { Kind } from "../kinds/mod.ts";
import { record, text } from "../object.ts";
import { type ApiContext, deleteObject } from "../operations/mod.ts";
import type { Stored } from "../store/mod.ts";

/**
 * Removes the Pods of a deleted Node, and deleted Pods that wait for a missing Node, because no kubelet will
 * end them (podgc of kube-controller-manager, without its 40 s of quarantine). On a Node that is only silent
 * they wait.
 */
export function runPodCollector(context: ApiContext): void {
  const { store, registry } = context;
  const kind = registry.find("", "v1", "pods") as Kind;
  const pods = store.collection("pods");
  const nodes = store.collection("nodes");
  const nodeOf = ({ object }: Stored) => text(record(object, "spec"), "nodeName");
  const remove = ({ namespace, name }: Stored) => {
    if (pods.get(namespace, name) === undefined) return;
    deleteObject(context, kind, namespace, name, { gracePeriodSeconds: 0 });
  };
  const look = (pod: Stored) => {
    const { deletionTimestamp, deletionGracePeriodSeconds } = pod.object.metadata;
    if (deletionTimestamp === undefined || deletionGracePeriodSeconds === 0) return;
    if (nodes.get("", nodeOf(pod)) === undefined) remove(pod);
  };

  for (const pod of pods.list()) look(pod);
  pods.subscribe({}, ({ type, after }) => {
    if (type !== "DELETED") look(after);
  });
  nodes.subscribe({}, ({ type, after: node }) => {
    if (type === "DELETED") for (const pod of pods.list()) if (nodeOf(pod) === node.name) remove(pod);
  });
}
