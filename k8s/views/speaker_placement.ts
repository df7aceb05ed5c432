/** Reads from a DaemonSet whether Kubernetes will start a speaker on a node, by the rules of the DaemonSet controller. */
import * as v from "valibot";
import { matchesSelector } from "#core/config/mod.ts";
import type { KubeObject } from "../types.ts";
import { listOf, objectOf, readShape, text, textMap, texts } from "./shape.ts";

const requirements = listOf({
  key: v.string(),
  operator: v.picklist(["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"]),
  values: texts,
});
const podSpecSchema = v.object({
  containers: listOf({ name: text }),
  nodeSelector: textMap,
  affinity: objectOf({
    nodeAffinity: objectOf({
      requiredDuringSchedulingIgnoredDuringExecution: objectOf({
        nodeSelectorTerms: listOf({ matchExpressions: requirements, matchFields: requirements }),
      }),
    }),
  }),
  tolerations: listOf({ key: text, operator: text, value: text, effect: text }),
});
const daemonSetSchema = v.object({ spec: v.object({ template: v.object({ spec: podSpecSchema }) }) });
const nodeSchema = v.object({
  metadata: v.object({ name: v.string(), labels: textMap }),
  spec: v.nullish(v.object({ taints: listOf({ key: v.string(), value: text, effect: text }) }), {}),
});

type PodSpec = v.InferOutput<typeof podSpecSchema>;
type Node = v.InferOutput<typeof nodeSchema>;
type Requirement = v.InferOutput<typeof requirements>[number];

/**
 * The tolerations that the DaemonSet controller adds to a Pod on the host network. They let a running Pod stay on a node that is not
 * ready, but no new Pod is created there, because that node also has a taint with the effect NoSchedule.
 */
const addedTolerations: PodSpec["tolerations"] = Object.entries({
  NoExecute: ["not-ready", "unreachable"],
  NoSchedule: ["disk-pressure", "memory-pressure", "pid-pressure", "unschedulable", "network-unavailable"],
}).flatMap(([effect, names]) =>
  names.map((name) => ({ key: `node.kubernetes.io/${name}`, operator: "Exists", effect })),
);

/** Whether the DaemonSet runs speakers, ours or MetalLB's, and wants one on this Node. */
export function placesSpeakerOn(daemonSet: KubeObject, nodeObject: KubeObject): boolean {
  const pod = readShape(daemonSetSchema, daemonSet).spec.template.spec;
  const node = readShape(nodeSchema, nodeObject);
  return (
    !daemonSet.metadata.deletionTimestamp &&
    pod.containers.some(({ name }) => name === "speaker") &&
    selects(pod, node) &&
    node.spec.taints.every((taint) => tolerates(pod, taint))
  );
}

function selects({ nodeSelector, affinity }: PodSpec, { metadata: { name, labels } }: Node): boolean {
  if (!matchesSelector({ matchLabels: nodeSelector, matchExpressions: [] }, labels)) return false;
  const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  if (!required) return true;
  return required.nodeSelectorTerms.some(
    ({ matchExpressions, matchFields }) =>
      matchExpressions.length + matchFields.length > 0 &&
      matchExpressions.every((requirement) => isMet(requirement, labels)) &&
      matchFields.every((requirement) => isMet(requirement, { "metadata.name": name })),
  );
}

function isMet({ key, operator, values }: Requirement, labels: Readonly<Record<string, string>>): boolean {
  if (operator === "Gt") return Number(labels[key]) > Number(values[0]);
  if (operator === "Lt") return Number(labels[key]) < Number(values[0]);
  return matchesSelector({ matchLabels: {}, matchExpressions: [{ key, operator, values }] }, labels);
}

function tolerates({ tolerations }: PodSpec, taint: Node["spec"]["taints"][number]): boolean {
  if (taint.effect === "PreferNoSchedule") return true;
  return [...tolerations, ...addedTolerations].some(
    ({ key, operator, value, effect }) =>
      (!key || key === taint.key) &&
      (!effect || effect === taint.effect) &&
      (operator === "Exists" || (value ?? "") === (taint.value ?? "")),
  );
}
