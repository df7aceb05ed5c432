import type { V1ValidatingWebhook } from "@kubernetes/client-node";
import { cleanupFinalizer, finalizerRemoval, serviceKey } from "#core/ipam/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";
import type { ClusterFacts, UpgradeFacts } from "./facts.ts";
import { type Finding, finding, named } from "./finding.ts";
import { modeOf, releaseOf } from "./installation.ts";
import { runsServiceLb } from "./nodes.ts";
import { type Installed, partsToReplace, setting, type Workload } from "./workload.ts";

const webhookName = "metallb-webhook-configuration";

export function checkWebhooks({ webhooks }: UpgradeFacts): Finding[] {
  const configuration = webhooks?.find(({ metadata }) => metadata.name === webhookName);
  if (!configuration) return [];
  const list = (configuration.webhooks ?? []) as V1ValidatingWebhook[];
  return [
    finding(
      list.some(({ failurePolicy = "Fail" }) => failurePolicy === "Fail") ? "webhook.fail" : "webhook.ok",
    ),
  ];
}

/** Configuration that only FRR reads. */
export function checkFrr(
  { configMaps, frrConfigurations = [] }: UpgradeFacts,
  installed: Installed,
): Finding[] {
  const data = configMaps.get("bgpextras")?.data;
  const lines = (data?.extras ?? "").split("\n").filter((line) => line.trim() !== "").length;
  const isMade = (name: string) => name.startsWith("metallb-");
  const names = frrConfigurations.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  const foreign = names.filter((name) => !isMade(name.split("/")[1] ?? ""));
  const made = names.length - foreign.length;
  return [
    ...(lines > 0 ? [finding("frr.extras", { lines })] : []),
    ...(foreign.length > 0 ? [finding("frr.configurations", { names: named(foreign) })] : []),
    ...subcharts(installed).map(({ name }) => finding("frr.subchart", { name })),
    ...(made > 0 && modeOf(installed).startsWith("frr-k8s") ? [finding("frr.made", { count: made })] : []),
  ];
}

/** DaemonSets of frr-k8s that Helm deletes when it upgrades MetalLB's release. */
function subcharts({ all, speaker }: Installed): Workload[] {
  const release = releaseOf(speaker);
  return all.filter(
    (workload) =>
      release !== undefined &&
      releaseOf(workload) === release &&
      workload.namespace === speaker?.namespace &&
      workload.labels["app.kubernetes.io/component"] === "frr-k8s" &&
      workload.annotations["helm.sh/resource-policy"] !== "keep",
  );
}

/** Where a ServiceMonitor's Service lacks the label that `jobLabel` names, Prometheus uses its name as `job`. */
export function checkMonitors({ services = [], namespace }: UpgradeFacts, installed: Installed): Finding[] {
  return partsToReplace(installed).flatMap(({ part, workload }) => {
    if (releaseOf(workload) === undefined) return [];
    const job = `${workload.name}-monitor-service`;
    const service = services.find((each) => each.namespace === namespace && each.name === job);
    return service && !service.labels["app.kubernetes.io/name"]
      ? [finding("monitor.job", { part, job })]
      : [];
  });
}

export function checkFinalizers({ services = [] }: UpgradeFacts): Finding[] {
  const marked = services.filter(({ finalizers }) => finalizers?.includes(cleanupFinalizer));
  const [first] = marked;
  if (!first) return [];
  const command = finalizerRemoval(first, cleanupFinalizer);
  return [
    finding("other.finalizer", {
      services: named(marked.map(serviceKey)),
      finalizer: cleanupFinalizer,
      command,
    }),
  ];
}

type Sign = (workload: Workload) => boolean;
const image =
  (pattern: RegExp): Sign =>
  ({ containers }) =>
    containers.some((container) => pattern.test(container.image));

/** Many clusters have kube-vip only for the API server's address. */
const servesOnlyControlPlane: Sign = (workload) =>
  setting(workload, "controlplane", "cp_enable") === "true" &&
  setting(workload, "services", "svc_enable") !== "true";

export const serviceLb = "ServiceLB (klipper-lb)";

/** Other load balancers, found by their workloads. */
const loadBalancers: readonly (readonly [string, Sign])[] = [
  [
    "kube-vip",
    (workload) =>
      image(/\/kube-vip(-cloud-provider|-iptables)?[:@]/)(workload) && !servesOnlyControlPlane(workload),
  ],
  // k3s runs one DaemonSet for each Service.
  [serviceLb, (workload) => workload.name.startsWith("svclb-") || image(/klipper-lb[:@]/)(workload)],
  ["OpenELB", image(/\/openelb[:@]/)],
  ["PureLB", image(/purelb/)],
  ["LoxiLB", image(/kube-loxilb[:@]/)],
];

/** Pod networks that give addresses to Services only while they have a pool for that. Their kinds always exist. */
const poolsOfBalancers: readonly (readonly [string, (pool: KubeObject) => boolean])[] = [
  ["Cilium LB-IPAM", ({ kind }) => kind === "CiliumLoadBalancerIPPool"],
  [
    "Calico",
    ({ spec }) =>
      (spec as { allowedUses?: string[] } | undefined)?.allowedUses?.includes("LoadBalancer") === true,
  ],
];

const bgpSpeakers: readonly (readonly [string, Sign])[] = [["kube-router", image(/\/kube-router[:@]/)]];

/** Other load balancers and BGP speakers on the same nodes. */
export function checkNeighbours(facts: ClusterFacts, installed: Installed): Finding[] {
  const seen = (signs: readonly (readonly [string, Sign])[]) =>
    signs.flatMap(([name, sign]) => {
      const found = installed.all.find(sign);
      return found ? [{ name, where: `${found.kind} ${found.namespace}/${found.name}` }] : [];
    });
  const cilium = dataOf(facts, "cilium-config");
  const pooled = poolsOfBalancers.flatMap(([name, sign]) => {
    const found = facts.otherPools.find(sign);
    return found ? [{ name, where: `${found.kind} ${found.metadata.name}` }] : [];
  });
  const balancers = [...seen(loadBalancers), ...pooled];
  const server = facts.nodes?.find(runsServiceLb);
  if (server && !balancers.some(({ name }) => name === serviceLb))
    balancers.push({ name: serviceLb, where: `Node ${server.name}` });
  const speakers = [
    ...seen(bgpSpeakers),
    ...(cilium["enable-bgp-control-plane"] === "true"
      ? [{ name: "Cilium", where: "enable-bgp-control-plane" }]
      : []),
    ...calico(facts, installed),
  ];
  return [
    ...balancers.map((values) => finding("other.load-balancer", values)),
    ...speakers.map((values) => finding("other.bgp", values)),
  ];
}

/** calico-node runs BIRD unless its backend is another. */
function calico(facts: ClusterFacts, { all }: Installed): { name: string; where: string }[] {
  const node = all.find((workload) => image(/calico\/node[:@]/)(workload));
  if (!node) return [];
  const configured = node.containers
    .map(({ variables }) => variables.get("CALICO_NETWORKING_BACKEND"))
    .find(Boolean);
  const backend = configured ?? dataOf(facts, "calico-config").calico_backend ?? "bird";
  return backend === "bird" ? [{ name: "Calico", where: `DaemonSet ${node.namespace}/${node.name}` }] : [];
}

function dataOf({ configMaps }: ClusterFacts, name: string): Record<string, string> {
  return configMaps.get(name)?.data ?? {};
}

export const enforceLabel = "pod-security.kubernetes.io/enforce";

/** Pod Security Admission: the speaker needs the host's network and NET_RAW, which only `privileged` allows. */
export function checkPodSecurity({ namespaces, namespace }: UpgradeFacts): Finding[] {
  const own = namespaces?.find(({ metadata }) => metadata.name === namespace);
  if (!own) return [];
  const level = own.metadata.labels?.[enforceLabel] ?? "-";
  const code = level === "-" || level === "privileged" ? "psa.ok" : "psa.refuses";
  return [finding(code, { namespace, level })];
}
