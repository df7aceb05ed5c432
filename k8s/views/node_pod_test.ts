import { expect, test } from "bun:test";
import { nodePodView } from "./node_pod.ts";

const hostPath = { hostPath: { path: "/var/lib" } };

test.each([
  ["Longhorn's manager", { securityContext: { privileged: true } }, {}, [true, false]],
  ["a daemon of Rook, with its logs on the node", { volumeMounts: [{ name: "a" }] }, hostPath, [true, false]],
  [
    "an ingress that reads the node's time zone",
    { volumeMounts: [{ name: "a", readOnly: true }] },
    hostPath,
    [false, false],
  ],
  ["a claim", {}, { persistentVolumeClaim: { claimName: "a" } }, [false, true]],
  ["an ephemeral claim", {}, { ephemeral: {} }, [false, true]],
])("whether a Pod changes its node, and has a volume claim: %s", (_, container, volume, expected) => {
  const metadata = { namespace: "default", name: "a", uid: "1", resourceVersion: "1" };
  const pod = nodePodView({
    metadata,
    spec: { containers: [container], volumes: [{ name: "a", ...volume }] },
  });
  expect([pod.changesNode, pod.hasVolumeClaim]).toEqual(expected);
});
