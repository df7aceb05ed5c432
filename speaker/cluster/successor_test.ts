import { expect, test } from "bun:test";
import { KubeError, nodeView, podView } from "#k8s/mod.ts";
import { ManualClock } from "#k8s/testing/mod.ts";
import { whyNoSuccessor } from "./successor.ts";

const running = { metadata: { name: "speaker-1", namespace: "ours", uid: "1" }, spec: { nodeName: "node1" } };
const deleted = { ...running, metadata: { ...running.metadata, deletionTimestamp: "2030-01-01T00:00:00Z" } };
const node = (more = {}) => ({ metadata: { name: "node1" }, ...more });
const tainted = (key) => node({ spec: { taints: [{ key, effect: "NoSchedule" }] } });
const daemonSet = (nodeSelector = {}) => ({
  metadata: { name: "speaker" },
  spec: {
    template: {
      spec: { containers: [{ name: "speaker" }], tolerations: [{ operator: "Exists" }], nodeSelector },
    },
  },
});
const shuttingDown = { type: "Ready", status: "False", message: "node is shutting down" };
const refused = () => Promise.reject(new KubeError(403, "Forbidden", "forbidden"));
const unanswered = () => new Promise(() => {});

/** The API server has the objects of an update, except for the given ones. The watch has not seen the Pod's deletion yet. */
async function verdict({ watched = running, podName = "speaker-1", ...given }) {
  const lists = { pods: [deleted], nodes: [node()], daemonsets: [daemonSet()], ...given };
  const clock = new ManualClock();
  const result = whyNoSuccessor({
    options: { podName, nodeName: "node1" },
    cluster: { speakers: new Map([["", podView(watched)]]), nodes: new Map([["node1", nodeView(node())]]) },
    client: {
      list: ({ plural }) =>
        Array.isArray(lists[plural]) ? Promise.resolve({ items: lists[plural] }) : lists[plural](),
    },
    clock,
  });
  await clock.advance(1_000);
  return result;
}

test.each([
  ["an update", {}],
  ["a forced deletion of its Pod", { pods: [] }],
  ["an update, without the name of its Pod", { podName: "" }],
  ["a move to another DaemonSet", { daemonsets: [daemonSet({ old: "true" }), daemonSet()] }],
  ["a rollback to a Role without DaemonSets", { daemonsets: refused }],
  ["an update with a slow API server", { watched: deleted, pods: unanswered }],
])("a speaker expects a successor in %s", async (_, given) => {
  expect(await verdict(given)).toBeUndefined();
});

test.each([
  ["a plain reboot", { pods: [running] }, "not being replaced"],
  ["a reboot that has stopped the API server", { pods: unanswered }, "not being replaced"],
  [
    "the kubelet's shutdown",
    { nodes: [node({ status: { conditions: [shuttingDown] } })] },
    "is shutting down",
  ],
  [
    "the cluster autoscaler's taint",
    { nodes: [tainted("ToBeDeletedByClusterAutoscaler")] },
    "is shutting down",
  ],
  ["Karpenter's taint", { nodes: [tainted("karpenter.sh/disrupted")] }, "is shutting down"],
  ["the deletion of its Node", { nodes: [] }, "Node was deleted"],
  ["a change of the nodeSelector", { daemonsets: [daemonSet({ edge: "true" })] }, "no DaemonSet"],
  ["the deletion of the DaemonSet", { daemonsets: [] }, "no DaemonSet"],
  ["an uninstall", { watched: deleted, pods: refused }, "uninstall"],
])("a speaker expects no successor after %s", async (_, given, why) => {
  expect(await verdict(given)).toContain(why);
});
