import { afterEach, describe, expect, mock, spyOn, test } from "bun:test";
import { encodeSpeakerFacts } from "#core/cluster/mod.ts";
import type { DataPlaneAction, DataPlaneEvent, OwnedAddress, SpeakerEvent } from "#core/speaker/mod.ts";
import { testSpeaker } from "#core/speaker/testing/mod.ts";
import { EventRecorder, type KubeObject, type ResourceType, resources, watchForSpeaker } from "#k8s/mod.ts";
import { keptLog, ManualClock, MemoryApi } from "#k8s/testing/mod.ts";
import { carryOut } from "./actions.ts";
import { SpeakerConfiguration } from "./cluster/configuration.ts";
import { sendClusterEvents } from "./cluster/events.ts";
import type { Connection } from "./connection.ts";
import { Inbox, runLoop } from "./loop.ts";
import { SpeakerMetrics } from "./metrics.ts";
import { openOutputs } from "./outputs.ts";
import { Version } from "./status.ts";

const namespace = "metallb-system";
const mac = "02:00:00:00:00:01" as never;
const ended: AbortController[] = [];
afterEach(() => {
  for (const each of ended.splice(0)) each.abort();
  mock.restore();
});

function configured(kind: string, name: string, spec: object): KubeObject {
  return { apiVersion: "metallb.io/v1beta1", kind, metadata: { name, namespace }, spec };
}

/** A speaker on node1, complete except for the network. */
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
    send(action: DataPlaneAction) {
      if (action.do === "answer") orders.push(action.addresses);
      if (action.do === "announce-again") again.push(action.addresses);
    },
    onEvent() {},
  };
  const recorded: string[] = [];
  spyOn(EventRecorder.prototype, "record").mockImplementation(
    ({ name }, _, reason) => void recorded.push(`${reason} ${name}`),
  );
  const metrics = new SpeakerMetrics({ node, version: "test" });
  const options = { nodeName: node, podName: "speaker-node1", recordOnly: false };
  const connection = {
    ...common,
    options,
    cluster,
    metrics,
    version: new Version(clock),
  } as unknown as Connection;
  const core = testSpeaker({}, { neighbourMacs: () => new Map([["192.168.1.13", "02:00:00:00:00:13"]]) });
  const inbox = new Inbox();
  end.signal.addEventListener("abort", () => inbox.close());
  const outputs = openOutputs(
    connection,
    { dataPlane: dataPlane as never, finished: end.signal },
    core,
    inbox.send,
  );
  const configuration = new SpeakerConfiguration(connection, inbox.send);
  metrics.watch(core, outputs.bgp);
  void runLoop(core, inbox, clock, (action) => carryOut(action, outputs));
  // The test chooses when the caches count as complete.
  const unlessSynced = (event: SpeakerEvent) => event.type !== "synced" && inbox.send(event);
  void sendClusterEvents(cluster, outputs.incumbents, configuration, unlessSynced);
  // Lets all caches list and watch.
  await clock.advance(0);
  const pass = async (ms = 0) => {
    await clock.advance(ms);
    await clock.advance(0);
  };
  /** The data plane sends the first frame of every address that it should answer for. */
  const send = async () => {
    for (const { address } of orders.at(-1) ?? [])
      inbox.send({ type: "announced", address, interfaces: [{ name: "eth0", mac }], at: clock.now() });
    await pass();
  };
  return {
    ...{ clock, core, configuration, inbox, metrics, again, orders, recorded, pass, send },
    async report(event: DataPlaneEvent) {
      inbox.send(event);
      await pass();
    },
    async start() {
      await pass();
      inbox.send({ type: "synced" });
      await pass();
    },
    /** A Service with this address, and an endpoint on the node. */
    serve(name: string, address: string, on = "node1", spec: object = {}, annotations = {}) {
      const metadata = { name, namespace: "shop", uid: name, annotations };
      inbox.send({
        type: "endpoints",
        service: `shop/${name}`,
        endpoints: [{ addresses: ["10.1.0.1"], nodeName: on, canServe: true }],
      });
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
      inbox.send({
        type: "member",
        node: failed,
        state: "dead",
        lastHeardAt: clock.now() - 600,
        at: clock.now(),
      });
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

describe("the loop", () => {
  test("decides nothing before the caches are complete, and then all changes of a turn together", async () => {
    const { start, serve, orders, pass, inbox } = await speaker(["node1"]);
    serve("a", "192.0.2.1");
    await pass(100);
    expect(orders).toEqual([]);
    await start();
    expect(orders.map((each) => each.map(({ address }) => address))).toEqual([["192.0.2.1"]]);
    for (let index = 2; index < 50; index++) serve(`s${index}`, `192.0.2.${index}`);
    await pass(10);
    expect(orders.length).toBe(2);
    expect(orders.at(-1)?.length).toBe(49);
    inbox.send({ type: "stop" });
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

  test("1,121 addresses of a node that fails share entries of the history, and none is missing", async () => {
    const { start, serve, pass, send, fail, core, recorded } = await speaker(["node1", "node2"]);
    const addresses = Array.from({ length: 1_121 }, (_, index) => `10.0.${index >> 8}.${index & 255}`);
    await start();
    for (const [index, address] of addresses.entries()) serve(`s${index}`, address);
    await pass(10);
    await send();
    const own = new Set([...core.view.layer2.values()].map(({ address }) => address));
    expect(own.size).toBeGreaterThan(400);
    expect(own.size).toBeLessThan(700);
    fail("node2");
    await pass(10);
    await send();
    const moved = core.state().history.filter(({ kind }) => kind === "moved");
    const failover = { from: "node2", to: "node1", why: { code: "move.node-lost" } };
    expect(moved).toMatchObject([failover, failover]);
    expect([...own, ...moved.flatMap((entry) => entry.addresses)].sort()).toEqual(addresses.sort());
    // Events are limited; the history is not.
    expect(recorded.filter((event) => event.startsWith("announcerLost")).length).toBe(100);
  });

  test("if the only node that could announce fails under externalTrafficPolicy Local, one speaker reports the loss", async () => {
    const local = { externalTrafficPolicy: "Local" };
    const { start, serve, pass, fail, core, announcedBy } = await speaker();
    serve("only", "192.0.2.1", "node3", local);
    serve("everywhere", "192.0.2.2", "node3");
    announcedBy("only", "node3");
    announcedBy("everywhere", "node3");
    await start();
    fail("node3");
    await pass(10);
    const lost = () => core.state().history.filter(({ kind }) => kind === "lost");
    expect(lost()).toMatchObject([
      { from: "node3", addresses: ["192.0.2.1"], why: { code: "move.no-successor" } },
    ]);
  });

  test("a change of the interfaces blocks addresses that cannot be sent, with an event, and affects no others", async () => {
    const { start, serve, pass, send, core, configure, report, recorded, metrics } = await speaker(["node1"]);
    const interfaces = [
      { name: "eth0", index: 2, mac, isUp: true, hasCarrier: true, isUsable: true, addresses: [] },
    ];
    await report({ type: "interfaces", interfaces });
    await start();
    serve("a", "192.0.2.1");
    await pass(10);
    await send();
    const states = () => core.state().addresses?.map(({ state, why }) => `${state} ${why.code}`);
    expect(states()).toEqual(["announced state.announced"]);
    expect(await metrics.registry.metrics()).toContain('metallb_speaker_announced{ip="192.0.2.1"');
    configure("l2", { interfaces: ["ens18"] });
    await pass(10);
    expect(states()).toEqual(["blocked state.no-such-interface"]);
    expect(core.state().announcements).toEqual([]);
    expect(await metrics.registry.metrics()).not.toContain('metallb_speaker_announced{ip="192.0.2.1"');
    expect(recorded).toEqual(["nodeAssigned a", "announceFailed a"]);
    configure("l2", {});
    await pass(10);
    await send();
    expect(states()).toEqual(["announced state.announced"]);
  });

  test("announces one Service again when its annotation changes, not when it is first seen", async () => {
    const { start, serve, pass, send, again } = await speaker(["node1"]);
    const serveAgain = (at: string) =>
      serve("a", "192.0.2.1", "node1", {}, { "metallb.io/announced-again": at });
    serveAgain("2026-01-31T12:00:00Z");
    serve("b", "192.0.2.2");
    await start();
    await send();
    await pass(10);
    expect(again).toEqual([]);
    serveAgain("2026-01-31T12:05:00Z");
    serve("b", "192.0.2.2", "node1", { ports: [{ port: 443 }] });
    await pass(10);
    expect(again).toEqual([["192.0.2.1"]]);
  });

  test("a rejected object is listed, and its previous version stays in force", async () => {
    const { start, serve, pass, configure, configuration, orders } = await speaker(["node1"]);
    await start();
    serve("a", "192.0.2.1");
    configure("l2", { ipAddressPools: ["pool"], nodeSelectors: [{ matchLabels: { "a b": "c" } }] });
    await pass(10);
    expect(configuration.issues).toMatchObject([{ kind: "L2Advertisement", name: "l2" }]);
    expect(orders.at(-1)).toMatchObject([{ address: "192.0.2.1" }]);
  });

  test("other speakers are no conflict, including MetalLB's; another host is one", async () => {
    const { start, serve, pass, send, report, core, recorded, facts, clock } = await speaker();
    await start();
    for (let index = 1; index < 20; index++) serve(`s${index}`, `192.0.2.${index}`);
    await pass(10);
    await send();
    const [{ address } = { address: "" }] = core.view.layer2.values();
    const conflictWith = (other: string) =>
      report({
        ...{ type: "conflict", address, mac: other as never, ownMac: mac, interface: "eth0" },
        ...{ phase: "owned", at: clock.now() },
      });
    await report({ type: "facts", node: "node2", facts: facts(["02:00:00:00:00:12"]) });
    await conflictWith("02:00:00:00:00:12");
    await conflictWith("02:00:00:00:00:13");
    expect(core.state().conflicts).toEqual([]);
    await conflictWith("02:00:00:00:00:99");
    expect(core.state().conflicts).toMatchObject([{ mac: "02:00:00:00:00:99" }]);
    expect(recorded.filter((event) => event.startsWith("addressConflict")).length).toBe(1);
  });
});
