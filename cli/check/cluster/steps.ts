import { shell } from "#core/shell/mod.ts";
import type { ClusterFacts } from "../upgrade/facts.ts";
import type { Finding } from "../upgrade/finding.ts";
import { type CheckedNode, type Distribution, distributionOf } from "../upgrade/nodes.ts";
import { enforceLabel } from "../upgrade/other_software.ts";

export interface Step {
  readonly name: "build" | "load" | "push" | "namespace" | "install";
  readonly commands: readonly string[];
}

/** The CPU architectures for which the image can be built. */
export const architectures: readonly string[] = ["amd64", "arm64"];

/** How each distribution reaches its containerd. Talos has no shell. */
const ctr: Readonly<Record<Distribution, string | undefined>> = {
  Kubernetes: "ctr -n k8s.io",
  K3s: "k3s ctr -n k8s.io",
  RKE2: "/var/lib/rancher/rke2/bin/ctr -a /run/k3s/containerd/containerd.sock -n k8s.io",
  k0s: "k0s ctr",
  MicroK8s: "microk8s ctr",
  Talos: undefined,
};

const valuesFile = "metallb-values.yaml";

/** Brings the image to the nodes. A migration and an upgrade need these steps too. */
export function imageSteps(nodes: readonly CheckedNode[], version: string): Step[] {
  const used = architectures.filter((each) => nodes.some(({ info }) => info?.architecture === each));
  const platforms = (used.length > 0 ? used : architectures).map((each) => `linux/${each}`).join();
  const loaders = [...new Set(nodes.map(loaderOf))];
  const loader = loaders.length === 1 ? loaders[0] : undefined;
  if (!loader)
    return [
      { name: "push", commands: [shell`./run release --registry "$REGISTRY" --platform ${platforms}`] },
    ];
  return [
    { name: "build", commands: [shell`./run image --complete --platform ${platforms}`] },
    { name: "load", commands: [loader + shell` metallb-ts-${version}.oci.tar`] },
  ];
}

export function stepsFor(facts: ClusterFacts, findings: readonly Finding[], version: string): Step[] {
  const { namespace, nodes = [] } = facts;
  const image = imageSteps(nodes, version);
  const isPushed = image.some(({ name }) => name === "push");
  const chart = isPushed ? shell`"oci://$REGISTRY/charts/metallb" --version ${version}` : "k8s/chart";
  const install = ["helm install metallb", chart, shell`-n ${namespace} --wait -f ${valuesFile}`];
  return [
    ...image,
    ...labelSteps(facts),
    { name: "install", commands: [writeValuesCommand(findings), install.join(" ")] },
  ];
}

/** The report indents its commands, and an indented here-document would never end. So this uses printf. */
function writeValuesCommand(findings: readonly Finding[]): string {
  const isEveryNodeExcluded = findings.some(({ code }) => code === "nodes.excluded");
  const lines = [
    "profile: recommended",
    ...(isEveryNodeExcluded ? ["speaker:", "  ignoreExcludeLB: true"] : []),
    "configuration:",
    `  layer2Addresses: \${ADDRESSES:?}`,
  ];
  return ["printf '%s\\n'", ...lines.map((line) => `"${line}"`), `> ${valuesFile}`].join(" \\\n  ");
}

/** Undefined: the node needs a registry. */
function loaderOf(node: CheckedNode): string | undefined {
  const runtime = node.info?.containerRuntimeVersion ?? "";
  if (runtime.startsWith("cri-o:")) return "podman load -i";
  const command = ctr[distributionOf(node)];
  return command && runtime.startsWith("containerd:") ? `${command} images import` : undefined;
}

/** A cluster that admits the speakers today needs the label too. Otherwise a stricter default would refuse their next Pods. */
function labelSteps({ namespace, namespaces }: ClusterFacts): Step[] {
  const existing = namespaces?.find(({ metadata }) => metadata.name === namespace);
  if (existing?.metadata.labels?.[enforceLabel] === "privileged") return [];
  const label = shell`kubectl label namespace ${namespace} ${enforceLabel}=privileged --overwrite`;
  const commands = existing ? [label] : [shell`kubectl create namespace ${namespace}`, label];
  return [{ name: "namespace", commands }];
}
