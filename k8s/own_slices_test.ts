import { afterEach, beforeEach, expect, test } from "bun:test";
import { createApiServer } from "#sandbox/api_server/mod.ts";
import { watchForController, watchForSpeaker } from "./cluster.ts";
import { listSlices } from "./own_slices.ts";
import { keptLog, ManualClock } from "./testing/mod.ts";
import { resources } from "./types.ts";

const namespace = "default";
const clock = new ManualClock();
let api: ReturnType<typeof createApiServer>;
let ended: AbortController;
/** Runs between a list of one Service's slices and its answer. */
let meanwhile: () => Promise<unknown>;
let lists: number;
/** The names of the slices that the watch has brought. */
let watched: string[];

const addService = (name: string, type: string) =>
  api.client.create(resources.services, {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, namespace },
    spec: { type, ports: [{ port: 80 }] },
  });
const addSlice = (name: string) =>
  api.client.create(resources.endpointSlices, {
    ...{ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4" },
    metadata: { name, namespace, labels: { "kubernetes.io/service-name": name } },
    endpoints: [{ addresses: ["10.244.0.1"] }],
  });
const patch = (resource, body) => api.client.patch(resource, { name: "other", namespace }, "merge", body);
const expose = () => patch(resources.services, { spec: { type: "LoadBalancer" } });

beforeEach(async () => {
  api = createApiServer({ now: () => clock.now() });
  ended = new AbortController();
  meanwhile = async () => {};
  lists = 0;
  watched = [];
  await addService("other", "ClusterIP");
  await addSlice("other");
  await addService("first", "LoadBalancer");
  await addSlice("first");
});
afterEach(() => {
  ended.abort();
  api.close();
});

/** Returns a function that gives the address in a Service's slice, as it is kept. */
async function watch({ others = 120 } = {}) {
  for (let at = 0; at < others; at++) await addSlice(`other-${at}`);
  const client = {
    pages: (...request) => api.client.pages(...request),
    async *watch(...request) {
      for await (const event of api.client.watch(...request)) {
        if (event.object.endpoints) watched.push(event.object.metadata.name);
        yield event;
      }
    },
    async list(...request) {
      const found = await api.client.list(...request);
      lists++;
      await meanwhile();
      await new Promise((resolve) => clock.after(100, resolve));
      return found;
    },
  };
  const { slices } = watchForController({
    client,
    namespace: "metallb-system",
    log: keptLog(),
    clock,
    signal: ended.signal,
  });
  await slices.whenSynced();
  await clock.advance(1_000);
  return async (name = "other") => {
    for (const ms of [0, 1_000]) await clock.advance(ms);
    return slices.get(`default/${name}`)?.servingAddresses;
  };
}

const moveTo = (address: string) =>
  patch(resources.endpointSlices, { endpoints: [{ addresses: [address] }] });

test("in a small cluster a new Service needs no list", async () => {
  const kept = await watch({ others: 0 });
  await addSlice("web");
  await kept();
  await addService("web", "LoadBalancer");
  expect([await kept("web"), lists]).toEqual(["10.244.0.1", 0]);
});

test("in a large cluster, another Service's slice is not watched, and can be listed", async () => {
  const kept = await watch();
  await moveTo("10.244.0.2");
  expect([await kept("first"), await kept(), watched]).toEqual(["10.244.0.1", undefined, []]);
  expect(await listSlices(api.client, new Set(["default/other"]))).toMatchObject([
    { servingAddresses: "10.244.0.2" },
  ]);
});

test("the slices of a Service that comes, goes and returns are never stale", async () => {
  const kept = await watch();
  await expose();
  await kept();
  await moveTo("10.244.0.2");
  expect(await kept()).toBe("10.244.0.2");
  await api.client.remove(resources.services, "other", namespace);
  await addService("web", "LoadBalancer");
  await kept();
  await api.client.remove(resources.endpointSlices, "other", namespace);
  await addService("other", "LoadBalancer");
  expect(await kept()).toBeUndefined();
});

test("when ours become the majority, with more names than a selector holds, none is missed and the lists end", async () => {
  const kept = await watch();
  const names = Array.from({ length: 150 }, (_, at) => `${"w".repeat(59)}-${at}`);
  for (const [at, name] of names.entries()) {
    if (at % 2 === 0) await addSlice(name);
    await addService(name, "LoadBalancer");
    if (at % 2 === 1) await addSlice(name);
    if (at % 7 === 0) expect(await kept(name)).toBe("10.244.0.1");
  }
  for (const name of names) expect(await kept(name)).toBe("10.244.0.1");
  expect(lists).toBeLessThan(110);
});

test("a speaker keeps only the block of another Service's cluster IP", async () => {
  const options = {
    client: api.client,
    namespace: "metallb-system",
    log: keptLog(),
    clock,
    signal: ended.signal,
  };
  const { services } = watchForSpeaker(options);
  await services.whenSynced();
  const blocks = [];
  services.onBlock((block) => blocks.push(block));
  const { spec } = await api.client.get(resources.services, "other", namespace);
  expect([services.get("default/other"), blocks]).toEqual([undefined, [spec.clusterIP.replace(/\d+$/, "0")]]);
  await expose();
  await clock.advance(0);
  expect(services.get("default/other")?.type).toBe("LoadBalancer");
});

test.each([
  ["nothing happens", async () => {}, "10.244.0.1"],
  ["the slice changes", () => moveTo("10.244.0.2"), "10.244.0.2"],
  ["the slice is deleted", () => api.client.remove(resources.endpointSlices, "other", namespace), undefined],
  ["the list fails", () => Promise.reject(new Error("away")), "10.244.0.1"],
])("a Service that becomes ours gets its slices, if meanwhile %s", async (_, event, address) => {
  const kept = await watch();
  meanwhile = event;
  await expose();
  expect([await kept(), lists]).toEqual([address, 1]);
});

test("a written slice is found again when its Service is replaced by one of ours", async () => {
  const kept = await watch();
  await api.client.remove(resources.services, "other", namespace);
  await addService("other", "LoadBalancer");
  expect(await kept()).toBe("10.244.0.1");
});
