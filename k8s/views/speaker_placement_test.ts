import { expect, test } from "bun:test";
import { placesSpeakerOn } from "./speaker_placement.ts";

const affinity = (...nodeSelectorTerms) => ({
  affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
});
const label = (key, operator, ...values) => ({ matchExpressions: [{ key, operator, values }] });
const named = (name) => ({ matchFields: [{ key: "metadata.name", operator: "In", values: [name] }] });
const gpu = { key: "dedicated", value: "gpu", effect: "NoExecute" };

test.each([
  ["no constraint", {}, [], true],
  ["another program", { containers: [{ name: "frr" }] }, [], false],
  ["a nodeSelector that matches", { nodeSelector: { rack: "7" } }, [], true],
  ["a nodeSelector that does not match", { nodeSelector: { edge: "true" } }, [], false],
  ["one of two terms", affinity(label("edge", "Exists"), label("rack", "Gt", "6")), [], true],
  ["none of two terms", affinity(label("rack", "NotIn", "7"), label("rack", "Lt", "7")), [], false],
  ["an empty term", affinity({}), [], false],
  ["the node's name", affinity(named("node1")), [], true],
  ["another node's name", affinity(named("node2")), [], false],
  ["a cordon", {}, [{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }], true],
  ["a node that is not ready", {}, [{ key: "node.kubernetes.io/not-ready", effect: "NoSchedule" }], false],
  ["an unreachable node", {}, [{ key: "node.kubernetes.io/unreachable", effect: "NoSchedule" }], false],
  ["disk pressure", {}, [{ key: "node.kubernetes.io/disk-pressure", effect: "NoSchedule" }], true],
  ["a taint", {}, [gpu], false],
  ["a taint that is only a preference", {}, [{ ...gpu, effect: "PreferNoSchedule" }], true],
  ["a tolerated taint", { tolerations: [gpu] }, [gpu], true],
  ["a toleration of everything", { tolerations: [{ operator: "Exists" }] }, [gpu], true],
  ["a toleration of another value", { tolerations: [{ ...gpu, value: "db" }] }, [gpu], false],
  ["a toleration of another effect", { tolerations: [{ ...gpu, effect: "NoSchedule" }] }, [gpu], false],
])("whether a DaemonSet places a speaker on a node: %s", (_, pod, taints, expected) => {
  const spec = { template: { spec: { containers: [{ name: "speaker" }], ...pod } } };
  const node = { metadata: { name: "node1", labels: { rack: "7" } }, spec: { taints } };
  expect(placesSpeakerOn({ metadata: { name: "speaker" }, spec }, node)).toBe(expected);
});
