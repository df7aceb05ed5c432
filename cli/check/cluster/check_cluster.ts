import { exampleRange } from "#core/setup/mod.ts";
import { checkProfile, checkProxy } from "../upgrade/data_path.ts";
import type { ClusterFacts } from "../upgrade/facts.ts";
import { type Finding, finding, named } from "../upgrade/finding.ts";
import { checkPorts, isMetallb } from "../upgrade/installation.ts";
import { type CheckedNode, distributionOf } from "../upgrade/nodes.ts";
import { checkNeighbours, serviceLb } from "../upgrade/other_software.ts";
import { leastLimits } from "../upgrade/resources.ts";
import { installedIn } from "../upgrade/workload.ts";
import { architectures, imageSteps, type Step, stepsFor } from "./steps.ts";

export interface ClusterCheck {
  readonly findings: readonly Finding[];
  /** If MetalLB or metallb-ts is already installed, the steps only provide the image. */
  readonly steps: readonly Step[];
  /** Addresses near those of the nodes. Nothing has checked that they are free. */
  readonly example?: ReturnType<typeof exampleRange>;
}

const excludeLabel = "node.kubernetes.io/exclude-from-external-load-balancers";

/** How to install this version in a cluster. `podSecurity` is the result of the dry run. */
export function checkCluster(facts: ClusterFacts, podSecurity: Finding, version: string): ClusterCheck {
  const nodes = (facts.nodes ?? []).filter(({ info }) => info?.operatingSystem !== "windows");
  const installed = installedIn(facts);
  const present = installed.all.filter(({ podLabels }) => isMetallb(podLabels));
  const part = present.find(({ main }) => !main?.isOurs) ?? present[0];
  if (part) {
    const code = part.main?.isOurs ? "metallb.installed" : "metallb.present";
    return { findings: [finding(code, { namespace: part.namespace })], steps: imageSteps(nodes, version) };
  }
  const findings = [
    ...checkNodes(nodes),
    podSecurity,
    ...checkProxy(facts),
    ...checkNeighbours(facts, installed).map(asRival),
    ...checkPorts(installed),
    ...checkProfile(facts),
    leastLimits,
    ...facts.unread.map((values) => finding("unread.refused", values)),
  ];
  const example = exampleRange((facts.nodes ?? []).flatMap(({ internalIPs }) => internalIPs));
  return { findings, steps: stepsFor({ ...facts, nodes }, findings, version), example };
}

function* checkNodes(nodes: readonly CheckedNode[]): Generator<Finding> {
  if (nodes.length === 0) return yield finding("nodes.unknown");
  const architectureOf = ({ info }: CheckedNode): string => info?.architecture || "?";
  const kinds = Map.groupBy(nodes, (node) => `${distributionOf(node)} (${architectureOf(node)})`);
  const unfit = nodes
    .filter((node) => !architectures.includes(architectureOf(node)))
    .map((node) => `${node.name} (${architectureOf(node)})`);
  yield finding("nodes.found", {
    kinds: named([...kinds].map(([kind, { length }]) => `${length} × ${kind}`)),
  });
  if (unfit.length > 0) yield finding("nodes.architecture", { nodes: named(unfit) });
  if (nodes.every(({ labels }) => excludeLabel in labels))
    yield finding("nodes.excluded", { label: excludeLabel });
}

/** Beside a running MetalLB, another load balancer already has its own Services. Here it would take ours. */
function asRival({ code, values }: Finding): Finding {
  if (code !== "other.load-balancer") return { code, values };
  return finding(values.name === serviceLb ? "other.service-lb" : "other.rival", values);
}
