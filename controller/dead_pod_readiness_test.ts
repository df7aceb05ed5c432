import { afterEach, expect, mock, spyOn, test } from "bun:test";
import { NodeDeaths } from "#core/pod_readiness/mod.ts";
import { NodeDeath } from "#core/pod_readiness/node_death.ts";
import { resources } from "#k8s/mod.ts";
import { DeadPodReadiness } from "./dead_pod_readiness.ts";
import { testContext } from "./testing/mod.ts";

afterEach(() => mock.restore());

test("a Pod gets its readiness back although the feature that set it NotReady has stopped meanwhile", async () => {
  const { context, cluster, client, clock } = await testContext();
  const run = new AbortController();
  new DeadPodReadiness(
    { ...context, signal: run.signal },
    { podName: "controller", isHostAnswering: async () => true, spawnRestore: (task) => void task(context) },
  );
  const ready = (status: string) => [{ type: "Ready", status }];
  const pod = { metadata: { name: "web", namespace: "default" }, status: { conditions: ready("False") } };
  const { metadata } = client.put(resources.pods, pod);
  const death = new NodeDeath("node1", clock.steady(), {
    startsAt: Infinity,
    resetDelayMs: 0,
    maySetNotReady: true,
  });
  death.recordWrite({
    pod: { ...metadata, conditions: ready("True") },
    resourceVersion: metadata.resourceVersion,
  });
  spyOn(NodeDeaths.prototype, "follow").mockReturnValueOnce({ begun: [death], ended: new Set() });
  cluster.node("node1");
  run.abort();
  await clock.advance(5_000);
  expect(client.all(resources.pods)[0].status.conditions).toEqual(ready("False"));
  cluster.speaker("node1");
  await clock.advance(200);
  expect(client.all(resources.pods)[0].status.conditions).toEqual(ready("True"));
});
