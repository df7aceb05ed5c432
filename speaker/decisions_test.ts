import { afterEach, describe, expect, test } from "bun:test";
import { encodeSpeakerFacts } from "#core/cluster/mod.ts";
import {
  type KubeObject,
  ownPod,
  type ResourceType,
  resources,
  watchForSpeaker,
  whenAnswered,
} from "#k8s/mod.ts";
import { keptLog, ManualClock, MemoryApi } from "#k8s/testing/mod.ts";
import { AnnouncementDriver } from "./announcement_driver.ts";
import type { OwnedAddress } from "./data_plane/mod.ts";
import { Decisions } from "./decisions.ts";
import { SpeakerEvents } from "./events.ts";
import { followCluster } from "./follow_cluster.ts";
import { L2Statuses } from "./l2_status/mod.ts";
import { Members } from "./members.ts";
import { SpeakerMetrics } from "./metrics.ts";
import { AnnouncementRecord } from "./record.ts";

const namespace = "metallb-system";
const mac = "02:00:00:00:00:01" as never;
const ended: AbortController[] = [];
afterEach(() => {
  for (const each of ended.splice(0)) each.abort();
});

function configured(kind: string, name: string, spec: object): KubeObject {
  return { apiVersion: "metallb.io/v1beta1", kind, metadata: { name, namespace }, spec };
}

/** The deciding part of a speaker on node1, complete except for the network. */
async function speaker(nodes = ["node1", "node2", "node3"]) {
  const [api, clock, log, end] = [new MemoryApi(), new ManualClock(), keptLog(), new AbortController()];
  ended.push(end);
  const put = (resource: ResourceType, object: KubeObject) => api.put(resource, object);
  for (const name of nodes) {
    put(resources.nodes, { metadata: { name } });
    const metadata = { name: `speaker-${name}`, namespace, labels: { component: "speaker" } };
    const conditions = [{ type: "Ready", status: "True" }];
    const status = { podIP: `192.168.1.1${name.at(-1)}`, conditions };
    put(resources.pods, { metadata, spec: { nodeName: name }, status });
  }
  put(
    resources.ipAddressPools,
    configured("IPAddressPool", "pool", { addresses: ["192.0.2.0/24", "10.0.0.0/16"] }),
  );
  put(resources.l2Advertisements, configured("L2Advertisement", "l2", {}));
  const common = {
    client: api,
    namespace,
    log: { ...log, with: () => log as never },
    clock,
    signal: end.signal,
  };
  const cluster = watchForSpeaker({ ...common, speakerLabels: "component=speaker" });
  const node = "node1";
  const orders: OwnedAddress[][] = [];
  const again: string[][] = [];
  const dataPlane = {
    own: (addresses: OwnedAddress[]) => orders.push(addresses),
    announce: (addresses: string[]) => again.push(addresses),
    ...{ standby() {}, backups() {} },
  };
  const members = new Members(node);
  const record = new AnnouncementRecord(node, { isRecordOnly: false });
  const statuses = new L2Statuses({
    ...{ ...common, node, isRecordOnly: false, informer: cluster.l2Statuses },
    pod: ownPod(api, namespace, "speaker-node1"),
  });
  const recorded: string[] = [];
  const recorder = {
    record: ({ name }: { name: string }, _: string, reason: string) =>
      void recorded.push(`${reason} ${name}`),
  };
  const events = new SpeakerEvents({ recorder, node, service: (key) => cluster.services.get(key), clock });
  const metrics = new SpeakerMetrics({ node, version: "test" });
  const routes = { of: () => [], onDelivery() {}, apply() {}, setPeers() {}, setDraining() {} } as never;
  const parts = { ...common, members, record, dataPlane, routes, statuses, metrics, changed() {} };
  const neighbourMacs = () => new Map([["192.168.1.13", "02:00:00:00:00:13"]]);
  const announcements = new AnnouncementDriver({ ...parts, node, events, neighbourMacs });
  const decisions = new Decisions({
    ...{ ...parts, cluster, announcements },
    options: { nodeName: node, ignoreExcludeLabel: false, recordOnly: false },
    dhcp: { follow() {} },
    watchPeers() {},
    judged() {},
  });
  const options = { loadBalancerClass: "" };
  followCluster({ cluster, node, options, decisions, announcements }, () => {});
  // Lets all caches list and watch.
  await clock.advance(0);
  const pass = async (ms = 0) => {
    await clock.advance(ms);
    await clock.advance(0);
  };
  /** The data plane sends the first frame of every address that it should answer for. */
  const send = () => {
    for (const { address } of orders.at(-1) ?? [])
      announcements.announced({
        type: "announced",
        address,
        interfaces: [{ name: "eth0", mac }],
        at: clock.now(),
      });
  };
  return {
    ...{
      announcements,
      clock,
      decisions,
      log,
      members,
      metrics,
      again,
      orders,
      record,
      recorded,
      pass,
      send,
    },
    async start() {
      await whenAnswered(cluster);
      members.setPods(cluster.speakers.values(), clock.now());
      decisions.start();
      await pass();
    },
    /** A Service with this address, and an endpoint on the node. */
    serve(name: string, address: string, on = "node1", spec: object = {}, annotations = {}) {
      const metadata = { name, namespace: "shop", uid: name, annotations };
      decisions.setEndpoints(`shop/${name}`, [{ addresses: ["10.1.0.1"], nodeName: on, canServe: true }]);
      put(resources.services, {
        metadata,
        spec: { type: "LoadBalancer", ports: [{ port: 80 }], ...spec },
        status: { loadBalancer: { ingress: [{ ip: address }] } },
      });
    },
    configure: (name: string, spec: object) =>
      put(resources.l2Advertisements, configured("L2Advertisement", name, spec)),
    /** The ring reports that a node failed. */
    fail(failed: string) {
      members.updateFromRing(failed, "dead", clock.now() - 600, clock.now());
      decisions.speakerLost(failed);
    },
    facts: (macs: string[]) =>
      encodeSpeakerFacts({
        ...{ interfaces: [], isTruncated: false, stableSince: 1, flaps: 0, isAnswering: true },
        macs: macs as never,
      }),
    /** Sets a Service's announcer in the cluster. */
    announcedBy(name: string, announcer: string) {
      const labels = {
        ...{ "metallb.io/node": announcer, "metallb.io/service-name": name },
        "metallb.io/service-namespace": "shop",
      };
      const status = { node: announcer, serviceName: name, serviceNamespace: "shop" };
      put(resources.serviceL2Statuses, { metadata: { name: `l2-${name}`, namespace, labels }, status });
    },
  };
}

describe("Decisions", () => {
  test("decide nothing before start(), and then decide all changes of a turn together", async () => {
    const { start, serve, orders, pass, decisions } = await speaker(["node1"]);
    serve("a", "192.0.2.1");
    await pass(100);
    expect(orders).toEqual([]);
    await start();
    expect(orders.map((each) => each.map(({ address }) => address))).toEqual([["192.0.2.1"]]);
    for (let index = 2; index < 50; index++) serve(`s${index}`, `192.0.2.${index}`);
    await pass(10);
    expect(orders.length).toBe(2);
    expect(orders.at(-1)?.length).toBe(49);
    decisions.stop();
    serve("late", "192.0.2.200");
    await pass(10);
    expect(orders.length).toBe(2);
  });

  test("among 2,000 Services further ones are decided together, but a failed node at once", async () => {
    const { start, serve, orders, pass, fail } = await speaker(["node1", "node2"]);
    const add = (index: number): void => serve(`s${index}`, `10.0.${index >> 8}.${index & 255}`);
    for (let index = 0; index < 2_000; index++) add(index);
    await pass();
    await start();
    orders.length = 0;
    for (let index = 2_000; index < 2_040; index++) {
      add(index);
      await pass(1);
    }
    expect(orders.length).toBeLessThanOrEqual(1);
    fail("node2");
    await pass();
    expect(orders.at(-1)?.length).toBe(2_040);
  });

  test("1,121 addresses of a node that fails are one entry of the history, and none is missing", async () => {
    const { start, serve, pass, send, fail, record, recorded } = await speaker(["node1", "node2"]);
    const addresses = Array.from({ length: 1_121 }, (_, index) => `10.0.${index >> 8}.${index & 255}`);
    await start();
    for (const [index, address] of addresses.entries()) serve(`s${index}`, address);
    await pass(10);
    send();
    const own = new Set([...record.layer2.values()].map(({ address }) => address));
    expect(own.size).toBeGreaterThan(400);
    expect(own.size).toBeLessThan(700);
    fail("node2");
    await pass(10);
    send();
    const moved = record.history.list().filter(({ kind }) => kind === "moved");
    expect(moved).toMatchObject([{ from: "node2", to: "node1", why: { code: "move.node-lost" } }]);
    expect(moved[0]?.count).toBe(addresses.length - own.size);
    expect([...own, ...(moved[0]?.addresses ?? [])].sort()).toEqual(addresses.sort());
    // Events are limited; the history is not.
    expect(recorded.filter((event) => event.startsWith("announcerLost")).length).toBe(100);
  });

  test("if the only node that could announce fails under externalTrafficPolicy Local, one speaker reports the loss", async () => {
    const local = { externalTrafficPolicy: "Local" };
    const { start, serve, pass, fail, record, announcedBy } = await speaker();
    serve("only", "192.0.2.1", "node3", local);
    serve("everywhere", "192.0.2.2", "node3");
    announcedBy("only", "node3");
    announcedBy("everywhere", "node3");
    await start();
    fail("node3");
    await pass(10);
    const lost = () => record.history.list().filter(({ kind }) => kind === "lost");
    expect(lost()).toMatchObject([
      { from: "node3", addresses: ["192.0.2.1"], why: { code: "move.no-successor" } },
    ]);
  });

  test("a change of the interfaces blocks addresses that cannot be sent, with an event, and affects no others", async () => {
    const { start, serve, pass, send, record, configure, announcements, recorded, metrics } = await speaker([
      "node1",
    ]);
    const interfaces = [
      { name: "eth0", index: 2, mac, isUp: true, hasCarrier: true, isUsable: true, addresses: [] },
    ];
    announcements.interfaces({ type: "interfaces", interfaces });
    await start();
    serve("a", "192.0.2.1");
    await pass(10);
    send();
    metrics.follow({
      record,
      bgp: { metrics: () => [] } as never,
      bfd: { list: () => [] },
      members: new Members("node1"),
      view: { ring: undefined },
    });
    const states = () => record.state().addresses?.map(({ state, why }) => `${state} ${why.code}`);
    expect(states()).toEqual(["announced state.announced"]);
    expect(await metrics.registry.metrics()).toContain('metallb_speaker_announced{ip="192.0.2.1"');
    configure("l2", { interfaces: ["ens18"] });
    await pass(10);
    expect(states()).toEqual(["blocked state.no-such-interface"]);
    expect(record.state().announcements).toEqual([]);
    expect(await metrics.registry.metrics()).not.toContain('metallb_speaker_announced{ip="192.0.2.1"');
    expect(recorded).toEqual(["nodeAssigned a", "announceFailed a"]);
    configure("l2", {});
    await pass(10);
    send();
    expect(states()).toEqual(["announced state.announced"]);
  });

  test("announces one Service again when its annotation changes, not when it is first seen", async () => {
    const { start, serve, pass, send, again } = await speaker(["node1"]);
    const serveAgain = (at: string) =>
      serve("a", "192.0.2.1", "node1", {}, { "metallb.io/announced-again": at });
    serveAgain("2026-01-31T12:00:00Z");
    serve("b", "192.0.2.2");
    await start();
    send();
    await pass(10);
    expect(again).toEqual([]);
    serveAgain("2026-01-31T12:05:00Z");
    serve("b", "192.0.2.2", "node1", { ports: [{ port: 443 }] });
    await pass(10);
    expect(again).toEqual([["192.0.2.1"]]);
  });

  test("a rejected object is listed, and its previous version stays in force", async () => {
    const { start, serve, pass, configure, decisions, orders } = await speaker(["node1"]);
    await start();
    serve("a", "192.0.2.1");
    configure("l2", { ipAddressPools: ["pool"], nodeSelectors: [{ matchLabels: { "a b": "c" } }] });
    await pass(10);
    expect(decisions.issues).toMatchObject([{ kind: "L2Advertisement", name: "l2" }]);
    expect(orders.at(-1)).toMatchObject([{ address: "192.0.2.1" }]);
  });

  test("other speakers are no conflict, including MetalLB's; another host is one", async () => {
    const { start, serve, pass, send, announcements, record, recorded, facts } = await speaker();
    await start();
    for (let index = 1; index < 20; index++) serve(`s${index}`, `192.0.2.${index}`);
    await pass(10);
    send();
    const [{ address } = { address: "" }] = record.layer2.values();
    const conflictWith = (other: string) =>
      announcements.conflict({
        ...{ type: "conflict", address, mac: other as never, ownMac: mac, interface: "eth0" },
        ...{ phase: "owned", at: 1 },
      });
    announcements.facts({ type: "facts", node: "node2", facts: facts(["02:00:00:00:00:12"]) });
    conflictWith("02:00:00:00:00:12");
    conflictWith("02:00:00:00:00:13");
    expect(record.state().conflicts).toEqual([]);
    conflictWith("02:00:00:00:00:99");
    expect(record.state().conflicts).toMatchObject([{ mac: "02:00:00:00:00:99" }]);
    expect(recorded.filter((event) => event.startsWith("addressConflict")).length).toBe(1);
  });
});
