import type { V1NodeStatus } from "@kubernetes/client-node";
import { type KubeObject, nodeView } from "#k8s/mod.ts";

export type Distribution = "Talos" | "K3s" | "RKE2" | "k0s" | "MicroK8s" | "Kubernetes";

/** A node with what its kubelet says about the machine. */
export interface CheckedNode extends ReturnType<typeof nodeView> {
  readonly externalIPs?: readonly string[];
  readonly info?: V1NodeStatus["nodeInfo"];
  /** The command line of K3s or RKE2, with the settings of its config.yaml. A space stands for each "=". */
  readonly commandLine?: string;
}

export function checkedNode(node: KubeObject): CheckedNode {
  const { addresses = [], nodeInfo } = (node.status ?? {}) as V1NodeStatus;
  const { annotations = {} } = node.metadata;
  const words = annotations["k3s.io/node-args"] ?? annotations["rke2.io/node-args"];
  return {
    ...nodeView(node),
    externalIPs: addresses.flatMap(({ type, address }) => (type === "ExternalIP" ? address : [])),
    info: nodeInfo,
    commandLine: words?.replaceAll(/[[\]",=\s]+/g, " ").trim(),
  };
}

export function distributionOf({ info, labels }: CheckedNode): Distribution {
  if (info?.osImage?.startsWith("Talos")) return "Talos";
  if ("microk8s.io/cluster" in labels) return "MicroK8s";
  const names = ["K3s", "RKE2", "k0s"] as const;
  return names.find((name) => info?.kubeletVersion?.includes(`+${name.toLowerCase()}`)) ?? "Kubernetes";
}

/** Whether a boolean flag is on. */
export function hasSwitch(commandLine: string | undefined, flag: string): boolean {
  return new RegExp(`\\b${flag}($| (?!false))`).test(commandLine ?? "");
}

/** K3s runs it unless told otherwise, RKE2 only on request. It has no Pod before the first Service. */
export function runsServiceLb(node: CheckedNode): boolean {
  const { commandLine } = node;
  if (!commandLine?.startsWith("server")) return false;
  if (distributionOf(node) !== "K3s") return hasSwitch(commandLine, "enable-servicelb");
  return !/--disable( \w\S*)* servicelb\b/.test(commandLine);
}
