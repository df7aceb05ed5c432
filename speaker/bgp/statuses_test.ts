import { afterEach, describe, expect, test } from "bun:test";
import type { BgpSessionRow } from "#core/cluster/mod.ts";
import { resources } from "#k8s/mod.ts";
import { keptLog, ManualClock, MemoryApi } from "#k8s/testing/mod.ts";
import { optionalDrivers } from "../drivers.ts";
import { BgpStatuses } from "./statuses.ts";

const namespace = "metallb-system";
const services = resources.serviceBgpStatuses;
const sessions = resources.bgpSessionStates;

const ended: AbortController[] = [];
afterEach(() => {
  for (const each of ended.splice(0)) each.abort();
});

async function open(existing: { name: string; status: object }[] = []) {
  const [api, clock, end] = [new MemoryApi(), new ManualClock(), new AbortController()];
  ended.push(end);
  api.put(resources.pods, { metadata: { name: "speaker-1", namespace, uid: "pod-1" } });
  for (const { name, status } of existing) {
    const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: "speaker-1", uid: "pod-1" }];
    api.put(services, { metadata: { name, namespace, labels: webLabels, ownerReferences }, status });
  }
  const options = { nodeName: "node1", podName: "speaker-1" };
  const parts = { options, client: api, namespace, log: keptLog(), signal: end.signal, clock };
  const statuses = new BgpStatuses(parts);
  await clock.advance(0);
  return { api, clock, parts, statuses };
}

function row(change: Partial<BgpSessionRow> = {}): Omit<BgpSessionRow, "node"> {
  return {
    peer: "tor",
    address: "10.0.0.1",
    port: 179,
    myASN: 64512,
    state: "Established",
    since: 0,
    prefixesSent: 0,
    prefixesReceived: 0,
    flaps: 0,
    capabilities: [],
    ...change,
  };
}

const web = { node: "node1", serviceName: "web", serviceNamespace: "shop", peers: ["tor-a", "tor-b"] };
const webLabels = {
  "metallb.io/node": "node1",
  "metallb.io/service-name": "web",
  "metallb.io/service-namespace": "shop",
};

describe("ServiceBGPStatus", () => {
  test("names the peers that have the Service's routes, carries MetalLB's labels and belongs to the Pod", async () => {
    const { api, clock, statuses } = await open();
    statuses.servicePeers("shop/web", ["tor-b", "tor-a"]);
    statuses.start();
    await clock.advance(1_000);
    const [{ metadata, status } = expect.unreachable()] = api.all(services);
    expect(status).toEqual(web);
    expect(metadata.name).toMatch(/^bgp-/);
    expect(metadata.labels).toEqual(webLabels);
    expect(metadata.ownerReferences).toMatchObject([{ kind: "Pod", uid: "pod-1" }]);
    statuses.servicePeers("shop/web", ["tor-a"]);
    await clock.advance(6_000);
    expect(api.all(services).map((object) => object.status)).toEqual([{ ...web, peers: ["tor-a"] }]);
    for (let second = 0; second < 6; second++) {
      statuses.servicePeers("shop/web", []);
      await clock.advance(1_000);
    }
    expect(api.all(services)).toEqual([]);
  });

  test("is not written for a session that is back within seconds", async () => {
    const { api, clock, statuses } = await open();
    statuses.servicePeers("shop/web", ["tor-a", "tor-b"]);
    statuses.start();
    await clock.advance(1_000);
    const before = api.all(services);
    for (const peers of [["tor-a"], [], ["tor-b"], ["tor-a", "tor-b"]]) {
      statuses.servicePeers("shop/web", peers);
      await clock.advance(1_000);
    }
    await clock.advance(60_000);
    expect(api.all(services)).toEqual(before);
  });

  test("of a session that flaps on is written after seconds", async () => {
    const { api, clock, statuses } = await open();
    statuses.servicePeers("shop/web", ["tor-a", "tor-b"]);
    statuses.start();
    await clock.advance(1_000);
    for (const peers of [["tor-a"], [], ["tor-a"], [], ["tor-a"]]) {
      statuses.servicePeers("shop/web", peers);
      await clock.advance(1_500);
    }
    expect(api.all(services).map((object) => object.status)).toEqual([{ ...web, peers: ["tor-a"] }]);
  });

  test("from an earlier run is deleted after the first decision, not before", async () => {
    const { api, clock, statuses } = await open([{ name: "bgp-1", status: web }]);
    await clock.advance(10_000);
    expect(api.all(services).length).toBe(1);
    statuses.start();
    await clock.advance(1_000);
    expect(api.all(services)).toEqual([]);
  });
});

describe("BGPSessionState", () => {
  test("has frr-k8s's fields, and does not follow each attempt of a session that is down", async () => {
    const { api, clock, statuses } = await open();
    const shown = () => api.all(sessions).map(({ status }) => status);
    statuses.sessions([row({ bfd: "up", vrf: "red" })]);
    statuses.start();
    await clock.advance(1_000);
    const up = {
      node: "node1",
      peer: "10.0.0.1",
      bgpPeer: "tor",
      vrf: "red",
      bgpStatus: "Established",
      bfdStatus: "Up",
    };
    expect(shown()).toEqual([up]);
    const versions = new Set<unknown>();
    for (const state of ["Idle", "Connect", "OpenSent", "Active", "Idle"] as const) {
      statuses.sessions([row({ bfd: "down", vrf: "red", state })]);
      await clock.advance(1_000);
      versions.add(api.all(sessions)[0]?.metadata.resourceVersion);
    }
    expect(shown()).toEqual([{ ...up, bgpStatus: "Active", bfdStatus: "Down" }]);
    expect(versions.size).toBe(1);
  });

  test("of a removed peer is deleted, and that of an unnumbered peer names the interface", async () => {
    const { api, clock, statuses } = await open();
    statuses.sessions([row({ vrf: "red" })]);
    statuses.start();
    await clock.advance(1_000);
    statuses.sessions([row({ address: "eth0", isWaiting: true, state: "Idle" })]);
    await clock.advance(1_000);
    expect(api.all(sessions).map(({ status }) => status)).toEqual([
      { node: "node1", peer: "eth0", bgpPeer: "tor", bgpStatus: "Idle", bfdStatus: "N/A" },
    ]);
    statuses.sessions([]);
    await clock.advance(1_000);
    expect(api.all(sessions)).toEqual([]);
  });
});

test("a speaker that only records writes nothing", () => {
  const { isEnabled } = optionalDrivers["bgp-statuses"];
  expect([true, false].map((recordOnly) => isEnabled({ recordOnly }))).toEqual([false, true]);
});
