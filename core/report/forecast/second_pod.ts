/** The command that gives a Service a Pod on another node. We only show it. */
import { type ClusterState, podsByNode, type ServiceRecord } from "#core/cluster/mod.ts";

/** Kubernetes names a Deployment's Pods with two suffixes from this alphabet. */
const podOfDeployment = /^([a-z0-9.-]+)-[bcdf4-9]{5,10}-[bcdfghj-np-tv-xz24-9]{5} /;

/** By the name of its first Pod, because we may not read Deployments. */
export function deploymentOf({ pods }: ServiceRecord): string | undefined {
  return podOfDeployment.exec(pods?.[0] ?? "")?.[1];
}

export function secondPodCommand(state: ClusterState, service: string): string | undefined {
  const record = state.services.get(service);
  const deployment = record && deploymentOf(record);
  const { namespace, selector: matchLabels = {} } = state.book.view(service) ?? {};
  if (!record || !deployment || Object.keys(matchLabels).length === 0) return undefined;
  const replicas = Math.max(2, ...podsByNode(record.endpoints).values());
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
  const kubectl = `kubectl -n ${namespace}`;
  // K3s applies its own manifests again at each start. That of CoreDNS has a spread, and no number of replicas.
  const isOfK3s =
    namespace === "kube-system" &&
    state.nodes.values().some(({ labels }) => labels["node.kubernetes.io/instance-type"] === "k3s");
  if (isOfK3s && deployment === "coredns") return `${kubectl} scale deployment coredns --replicas=2`;
  if (isOfK3s && deployment === "traefik") {
    const spec = { valuesContent: JSON.stringify({ deployment: { replicas }, topologySpreadConstraints }) };
    const object = {
      apiVersion: "helm.cattle.io/v1",
      kind: "HelmChartConfig",
      metadata: { name: deployment },
      spec,
    };
    return `printf %s '${JSON.stringify(object)}' | ${kubectl} create -f -`;
  }
  const patch = { spec: { replicas, template: { spec: { topologySpreadConstraints } } } };
  return `${kubectl} patch deployment ${deployment} -p '${JSON.stringify(patch)}'`;
}
