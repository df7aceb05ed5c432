import type { V1ValidatingWebhook } from "@kubernetes/client-node";
import { cleanupFinalizer, finalizerRemoval, serviceKey } from "#core/ipam/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";
import type { ClusterFacts, UpgradeFacts } from "./facts.ts";
import { type Finding, finding, named } from "./finding.ts";
import { modeOf, releaseOf } from "./installation.ts";
import { runsServiceLb } from "./nodes.ts";
import { type Installed, partsToReplace, setting, titleOf, type Workload } from "./workload.ts";

const webhookName = "metallb-webhook-configuration";

export function checkWebhooks({ webhooks }: UpgradeFacts): Finding[] {
  const configuration = webhooks?.find(({ metadata }) => metadata.name === webhookName);
  if (!configuration) return [];
  const list = (configuration.webhooks ?? []) as V1ValidatingWebhook[];
  const fails = list.some(({ failurePolicy = "Fail" }) => failurePolicy === "Fail");
  return [finding(fails ? "webhook.fail" : "webhook.ok")];
}

/** Configuration that only FRR reads. */
export function* checkFrr(facts: UpgradeFacts, installed: Installed): Generator<Finding> {
  const lines = (dataOf(facts, "bgpextras").extras ?? "").split("\n").filter((line) => line.trim()).length;
  if (lines > 0) yield finding("frr.extras", { lines });
  const names = (facts.frrConfigurations ?? []).map(
    ({ metadata }) => `${metadata.namespace}/${metadata.name}`,
  );
  const { made, foreign } = Object.groupBy(names, (name) =>
    name.includes("/metallb-") ? "made" : "foreign",
  );
  if (foreign) yield finding("frr.configurations", { names: named(foreign) });
  for (const { name } of subcharts(installed)) yield finding("frr.subchart", { name });
  if (made && modeOf(installed).startsWith("frr-k8s")) yield finding("frr.made", { count: made.length });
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
  const names = named(marked.map(serviceKey));
  return [finding("other.finalizer", { services: names, finalizer: cleanupFinalizer, command })];
}

/** Many clusters have kube-vip only for the API server's address. */
function servesOnlyControlPlane(workload: Workload): boolean {
  return (
    setting(workload, "controlplane", "cp_enable") === "true" &&
    setting(workload, "services", "svc_enable") !== "true"
  );
}

export const serviceLb = "ServiceLB (klipper-lb)";

/** Other load balancers and BGP speakers on the same nodes. */
export function checkNeighbours(facts: ClusterFacts, { all }: Installed): Finding[] {
  const running = (sign: (workload: Workload) => boolean): string | undefined =>
    all.filter(sign).map(titleOf)[0];
  const pool = (sign: (pool: KubeObject) => unknown): string | undefined =>
    facts.otherPools.filter(sign).map(({ kind, metadata }) => `${kind} ${metadata.name}`)[0];
  const kubeVip = /\/kube-vip(-cloud-provider|-iptables)?[:@]/;
  // k3s runs one DaemonSet for each Service.
  const klipper = running((each) => each.name.startsWith("svclb-") || hasImage(each, /klipper-lb[:@]/));
  const server = facts.nodes?.find(runsServiceLb);
  const balancers = {
    "kube-vip": running((each) => hasImage(each, kubeVip) && !servesOnlyControlPlane(each)),
    [serviceLb]: klipper ?? (server && `Node ${server.name}`),
    OpenELB: running((each) => hasImage(each, /\/openelb[:@]/)),
    PureLB: running((each) => hasImage(each, /purelb/)),
    LoxiLB: running((each) => hasImage(each, /kube-loxilb[:@]/)),
    // Pod networks give addresses to Services only while they have a pool for that. Their kinds always exist.
    "Cilium LB-IPAM": pool(({ kind }) => kind === "CiliumLoadBalancerIPPool"),
    Calico: pool(({ spec }) => (spec as { allowedUses?: string[] })?.allowedUses?.includes("LoadBalancer")),
  };
  const ciliumBgp = "enable-bgp-control-plane";
  const speakers = {
    "kube-router": running((each) => hasImage(each, /\/kube-router[:@]/)),
    Cilium: dataOf(facts, "cilium-config")[ciliumBgp] === "true" ? ciliumBgp : undefined,
    Calico: running((each) => hasImage(each, /calico\/node[:@]/) && runsBird(each, facts)),
  };
  const found = (code: Finding["code"], places: Record<string, string | undefined>): Finding[] =>
    Object.entries(places).flatMap(([name, where]) => (where ? finding(code, { name, where }) : []));
  return [...found("other.load-balancer", balancers), ...found("other.bgp", speakers)];
}

function hasImage({ containers }: Workload, pattern: RegExp): boolean {
  return containers.some(({ image }) => pattern.test(image));
}

/** calico-node runs BIRD unless its backend is another. */
function runsBird({ containers }: Workload, facts: ClusterFacts): boolean {
  const backend = containers.map(({ variables }) => variables.get("CALICO_NETWORKING_BACKEND")).find(Boolean);
  return (backend ?? dataOf(facts, "calico-config").calico_backend ?? "bird") === "bird";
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
