import { expect, onTestFinished, test } from "bun:test";
import { resources, watchForController } from "#k8s/mod.ts";
import { keptLog, ManualClock, settle } from "#k8s/testing/mod.ts";
import { createApiServer } from "#sandbox/api_server/mod.ts";
import { EventLoop } from "./event_loop.ts";
import { watchObjects } from "./watch_objects.ts";

function watched() {
  const [clock, ended] = [new ManualClock(), new AbortController()];
  const server = createApiServer({ now: () => clock.now() });
  onTestFinished(() => {
    ended.abort();
    server.close();
  });
  const { client } = server;
  const api = { client, clock, log: keptLog(), signal: ended.signal, namespace: "metallb-system" };
  const loop = new EventLoop(api, { loadBalancerClass: "" });
  watchObjects({ ...api, loop, caches: watchForController(api) });
  const addSlice = (name, namespace = "default", endpoints = [{ addresses: ["10.244.0.1"] }]) =>
    client.create(resources.endpointSlices, {
      ...{ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4" },
      metadata: { name, namespace, labels: { "kubernetes.io/service-name": name } },
      endpoints,
    });
  return { client, loop, addSlice };
}

test("a controller that was evicted from a dead node does not count as a replica", async () => {
  const { client, loop, addSlice } = watched();
  await client.create(resources.namespaces, { metadata: { name: "metallb-system" } });
  const on = (nodeName, conditions) => ({ addresses: [`10.244.${nodeName.at(-1)}.1`], nodeName, conditions });
  await addSlice("metallb-webhook-service", "metallb-system", [
    on("node1", { ready: true }),
    on("node2", { ready: false }),
    on("node3", { ready: false, terminating: true }),
  ]);
  await settle();
  expect(loop.state.latest("controllers")).toMatchObject({ nodes: ["node1"], unready: ["node2"] });
});

test("the state learns when the endpoints of other Services are no longer watched", async () => {
  const { loop, addSlice } = watched();
  await addSlice("first");
  await settle();
  expect(loop.state.latest("watchedEndpoints")?.areAll).toBe(true);
  expect(loop.state.services.get("default/first")?.address).toBe("10.244.0.1");
  for (let index = 0; index < 120; index++) await addSlice(`other-${index}`);
  await settle();
  expect(loop.state.latest("watchedEndpoints")?.areAll).toBe(false);
});
