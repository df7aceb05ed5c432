/** The proxy and the kernels: what they need, and what the recommended profile cannot do with them. */
import type { V1DaemonSetStatus } from "@kubernetes/client-node";
import { type KubeObject, proxyConfigGenerator } from "#k8s/mod.ts";
import { readProxyConfig } from "#k8s/yaml/mod.ts";
import type { ClusterFacts } from "./facts.ts";
import { type Finding, finding, named } from "./finding.ts";
import { type CheckedNode, distributionOf, hasSwitch } from "./nodes.ts";
import { workloadOf } from "./workload.ts";

export function checkProxy(facts: ClusterFacts): Finding[] {
  const daemonSet = proxyDaemonSet(facts);
  // Its ConfigMap often stays when kube-proxy is removed.
  if (signOfReplacement(facts) && (!daemonSet || isOnNoNode(daemonSet))) return [];
  const configMap = facts.configMaps.get("kube-proxy");
  const text = configMap?.data?.["config.conf"];
  if (configMap && text !== undefined) {
    const { mode, mustAct } = readProxyConfig(text);
    if (!mustAct) return [finding("proxy.ok", { mode: mode || "iptables" })];
    const generator = proxyConfigGenerator(configMap);
    return [finding(generator ? `proxy.strict-arp-${generator}` : "proxy.strict-arp")];
  }
  // Without a KubeProxyConfig, Talos gives flags to the DaemonSet. K3s and RKE2 pass them on from their own command line.
  const flags = daemonSet && workloadOf(daemonSet).main?.flags;
  const lines = flags
    ? [[...flags].flat().join(" ")]
    : (facts.nodes ?? []).flatMap(({ commandLine }) => commandLine ?? []);
  const modeOf = (line: string): string => line.match(/\bproxy-mode (\w+)/)?.[1] ?? "iptables";
  if (lines.length === 0 || flags?.has("config"))
    return facts.unread.some(({ what }) => what.endsWith("/kube-proxy")) ? [] : [finding("proxy.unknown")];
  return lines.some((line) => modeOf(line) === "ipvs" && !hasSwitch(line, "ipvs-strict-arp"))
    ? [finding("proxy.strict-arp-flag")]
    : [finding("proxy.ok", { mode: [...new Set(lines.map(modeOf))].join(", ") })];
}

export function checkProfile(facts: ClusterFacts): Finding[] {
  const where = signOfReplacement(facts);
  if (where) return [finding("profile.no-proxy", { where })];
  const lacks = [
    ["profile.talos", (node: CheckedNode) => distributionOf(node) === "Talos"],
    ["profile.closed-ports", (node: CheckedNode) => hasKernelBefore(node, "5.19.0")],
    ["profile.prohibited", (node: CheckedNode) => hasKernelBefore(node, "5.8.0")],
  ] as const;
  return lacks.flatMap(([code, applies]) => {
    const names = (facts.nodes ?? []).filter(applies).map(({ name }) => name);
    return names.length > 0 ? finding(code, { nodes: named(names) }) : [];
  });
}

function hasKernelBefore({ info }: CheckedNode, version: string): boolean {
  const [own] = info?.kernelVersion?.match(/^\d+\.\d+/) ?? [];
  return own !== undefined && Bun.semver.order(`${own}.0`, version) < 0;
}

/** A missing DaemonSet is no sign: kube-proxy may be a static Pod, or a process on the node. */
function signOfReplacement(facts: ClusterFacts): string | undefined {
  const cilium = facts.configMaps.get("cilium-config")?.data?.["kube-proxy-replacement"];
  if (cilium === "true" || cilium === "strict") return `Cilium, kube-proxy-replacement=${cilium}`;
  if (facts.nodes?.some(({ commandLine }) => hasSwitch(commandLine, "disable-kube-proxy")))
    return "--disable-kube-proxy";
  const daemonSet = proxyDaemonSet(facts);
  return daemonSet && isOnNoNode(daemonSet) ? "DaemonSet kube-proxy: 0/0" : undefined;
}

function proxyDaemonSet({ daemonSets }: ClusterFacts): KubeObject | undefined {
  return daemonSets?.find(
    ({ metadata }) => metadata.namespace === "kube-system" && metadata.name === "kube-proxy",
  );
}

/** A node selector that matches nothing is the usual way to turn kube-proxy off for Calico's eBPF mode. */
function isOnNoNode({ status }: KubeObject): boolean {
  return (status as V1DaemonSetStatus | undefined)?.desiredNumberScheduled === 0;
}
