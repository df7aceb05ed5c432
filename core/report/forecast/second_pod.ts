/** The command that gives a Service a Pod on another node. We only show it. */

import type { ClusterState } from "#core/cluster/mod.ts";
import { shell } from "#core/shell/mod.ts";

/** Two Pods that write to one volume can corrupt it, so there is no command for a workload that was not read. */
export function secondPodCommand(state: ClusterState, service: string): string | undefined {
  const { hasStorage, deployment } = state.latest("workloads")?.byService[service] ?? {};
  if (hasStorage || !deployment || deployment.mayNeedSinglePod || deployment.isAutoscaled) return undefined;
  const { namespace = "", selector: matchLabels } = state.allocations.view(service) ?? {};
  const replicas = Math.max(2, deployment.replicas);
  // K3s applies its manifest of CoreDNS at each start, but that manifest spreads the Pods and sets no number of replicas.
  const isK3s = state.nodes
    .values()
    .some(({ labels }) => labels["node.kubernetes.io/instance-type"] === "k3s");
  if (isK3s && namespace === "kube-system" && deployment.name === "coredns" && deployment.replicas === 1)
    return shell`kubectl -n ${namespace} scale deployment coredns --replicas=${replicas}`;
  if (deployment.isManaged || deployment.hasPlacement) return undefined;
  const topologySpreadConstraints = [
    {
      maxSkew: 1,
      topologyKey: "kubernetes.io/hostname",
      whenUnsatisfiable: "DoNotSchedule",
      // Neither a cordoned node nor the old Pods of a rollout may count.
      nodeTaintsPolicy: "Honor",
      matchLabelKeys: ["pod-template-hash"],
      labelSelector: { matchLabels },
    },
  ];
  const patch = { spec: { replicas, template: { spec: { topologySpreadConstraints } } } };
  return shell`kubectl -n ${namespace} patch deployment ${deployment.name} -p ${JSON.stringify(patch)}`;
}
