import { afterEach, beforeEach, expect, test } from "bun:test";
import { createApiServer } from "#sandbox/api_server/mod.ts";
import { watchForSpeaker, whenAnswered } from "./cluster.ts";
import { keptLog, ManualClock } from "./testing/mod.ts";
import { resources } from "./types.ts";

const namespace = "default";
const clock = new ManualClock();
let api: ReturnType<typeof createApiServer>;
let ended: AbortController;

const addService = (name: string) =>
  api.client.create(resources.services, {
    ...{ apiVersion: "v1", kind: "Service", metadata: { name, namespace } },
    spec: { ports: [{ port: 80 }] },
  });
const addSlice = (service: string, addresses = ["10.244.0.1"], ports = [80]) =>
  api.client.create(resources.endpointSlices, {
    ...{ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4" },
    metadata: { generateName: "slice-", namespace, labels: { "kubernetes.io/service-name": service } },
    ports: ports.map((port) => ({ name: `port-${port}`, port })),
    endpoints: addresses.map((address) => ({ addresses: [address] })),
  });
const addNode = (name: string, address: string, labels = {}) =>
  api.client.create(resources.nodes, {
    ...{ apiVersion: "v1", kind: "Node", metadata: { name, labels } },
    status: { addresses: [{ type: "InternalIP", address }] },
  });
const addSpeaker = (nodeName: string) =>
  api.client.create(resources.pods, {
    ...{ apiVersion: "v1", kind: "Pod" },
    metadata: { name: nodeName, namespace: "kube-system", labels: { component: "speaker" } },
    spec: { nodeName, containers: [{ name: "speaker", image: "metallb" }] },
  });

/** The cluster has more slices than a speaker keeps without a reason, and its API server runs on the node `server`. */
beforeEach(async () => {
  api = createApiServer({ now: () => clock.now() });
  ended = new AbortController();
  for (let at = 0; at < 150; at++) await Promise.all([addService(`app-${at}`), addSlice(`app-${at}`)]);
  await addService("kubernetes").catch(() => {});
  await addSlice("kubernetes", ["192.168.1.10"]);
  await addNode("server", "192.168.1.10");
  await addNode("worker", "192.168.1.11");
  await addSpeaker("worker");
});
afterEach(() => {
  ended.abort();
  api.close();
});

/** Returns a function that says what the speaker has of a Service that is not ours. */
async function watch(keepsPods = true) {
  const caches = watchForSpeaker({
    ...{ client: api.client, namespace: "kube-system", speakerLabels: "component=speaker" },
    ...{ keepsPods, log: keptLog(), clock, signal: ended.signal },
  });
  await whenAnswered(caches);
  return async () => {
    for (const ms of [0, 1_000, 1_000]) await clock.advance(ms);
    return {
      hasAllServices: caches.services.watched.keepsAllSlices,
      hasClusterIp: caches.services.get("default/app-7")?.clusterIPs.length === 1,
      hasEndpoints: caches.slices.values().some(({ service }) => service === "default/app-7"),
    };
  };
}

const everything = { hasAllServices: true, hasClusterIp: true, hasEndpoints: true };
const nothing = { hasAllServices: false, hasClusterIp: false, hasEndpoints: false };

test("a speaker watches the other Services' endpoints only once an API server runs on a node with a speaker", async () => {
  const kept = await watch();
  expect(await kept()).toMatchObject({ hasAllServices: false, hasEndpoints: false });
  await addSpeaker("server");
  expect(await kept()).toEqual(everything);
  await api.client.remove(resources.pods, "server", "kube-system");
  expect(await kept()).toEqual(everything);
});

test("a control plane node counts although its API server advertises another address", async () => {
  await addNode("other", "192.168.1.12", { "node-role.kubernetes.io/control-plane": "true" });
  await addSpeaker("other");
  expect(await (await watch())()).toEqual(everything);
});

test("a speaker that avoids no Pods keeps nothing of the other Services", async () => {
  await addSpeaker("server");
  expect(await (await watch(false))()).toEqual(nothing);
});

const range = (length, make) => Array.from({ length }, (_, at) => make(at));

test.each([
  ["Services", () => Promise.all(range(360, (at) => addService(`more-${at}`)))],
  [
    "endpoints",
    () =>
      addSlice(
        "app-1",
        range(200, (at) => `10.245.0.${at + 1}`),
        range(10, (at) => at + 1),
      ),
  ],
])(
  "with too many %s, a speaker drops the other Services, and a new one does not keep them",
  async (_, grow) => {
    await addSpeaker("server");
    const kept = await watch();
    expect(await kept()).toEqual(everything);
    await grow();
    expect(await kept()).toEqual(nothing);
    expect(await (await watch())()).toEqual(nothing);
  },
);
