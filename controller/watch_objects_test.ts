import { expect, onTestFinished, test } from "bun:test";
import { resources, watchForController } from "#k8s/mod.ts";
import { keptLog, ManualClock, settle } from "#k8s/testing/mod.ts";
import { createApiServer } from "#sandbox/api_server/mod.ts";
import { EventLoop } from "./event_loop.ts";
import { watchObjects } from "./watch_objects.ts";

test("the state learns when the endpoints of other Services are no longer watched", async () => {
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
  const addSlice = (name: string) =>
    client.create(resources.endpointSlices, {
      ...{ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4" },
      metadata: { name, namespace: "default", labels: { "kubernetes.io/service-name": name } },
      endpoints: [{ addresses: ["10.244.0.1"] }],
    });
  await addSlice("first");
  await settle();
  expect(loop.state.latest("watchedEndpoints")?.areAll).toBe(true);
  expect(loop.state.services.get("default/first")?.address).toBe("10.244.0.1");
  for (let index = 0; index < 120; index++) await addSlice(`other-${index}`);
  await settle();
  expect(loop.state.latest("watchedEndpoints")?.areAll).toBe(false);
});
