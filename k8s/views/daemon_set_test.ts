import { expect, test } from "bun:test";
import { daemonSetView } from "./daemon_set.ts";

test.each([
  ["all Pods are new", "RollingUpdate", {}, false],
  ["no new Pod could be created", "RollingUpdate", { updatedNumberScheduled: undefined }, true],
  ["its status is older than its template", "RollingUpdate", { observedGeneration: 1 }, true],
  ["only people delete its Pods", "OnDelete", { updatedNumberScheduled: 1 }, false],
])("whether a DaemonSet rolls out: %s", (_, type, more, isRollingOut) => {
  const view = daemonSetView({
    metadata: { uid: "a", generation: 2, annotations: { "deprecated.daemonset.template.generation": "2" } },
    spec: { updateStrategy: { type } },
    status: { observedGeneration: 2, desiredNumberScheduled: 3, updatedNumberScheduled: 3, ...more },
  });
  expect(view).toEqual({ uid: "a", isRollingOut, templateGeneration: "2" });
});
