import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "bun:test";
import type { SpeakerState } from "#core/cluster/mod.ts";
import { speakerAudience } from "#core/cluster/mod.ts";
import { type KubeObject, resources } from "#k8s/mod.ts";
import { createSpeakerServer, serve } from "#server/speaker/mod.ts";
import { resourceOf } from "../simulation/objects.ts";
import { eventually } from "../support/eventually.ts";
import { ownNamespace, recordVersions, TestCluster } from "./controller_support.ts";

let cluster: TestCluster;

beforeEach(async () => {
  cluster = await TestCluster.start();
  await cluster.pool("first-pool", ["192.168.1.240-192.168.1.250"]);
  await cluster.client.create(resources.l2Advertisements, {
    metadata: { name: "all", namespace: ownNamespace },
    spec: {},
  });
  await cluster.startController();
});

afterEach(() => cluster.stop());

const annotationOf = (service: KubeObject) =>
  service.metadata.annotations?.["metallb.io/ip-allocated-from-pool"];
const fromPool = (pool: string) => ({ "metallb.io/address-pool": pool });

async function assigned(name: string): Promise<string> {
  return eventually(`${name} has an address`, async () => (await cluster.addressesOf(name))[0]);
}

/** Returns when the Service has its address and its event. */
async function served(name: string): Promise<void> {
  await cluster.service(name);
  await assigned(name);
  await eventually(`the event of ${name}`, async () => (await cluster.eventsOf(name))[0]);
}

function poolWithOneAssigned(): Promise<KubeObject> {
  return eventually("the pool's status", async () => {
    const pool = await cluster.client.get(resources.ipAddressPools, "first-pool", ownNamespace);
    return pool.status?.assignedIPv4 === 1 && pool;
  });
}

function slice(service: string, ready: boolean): KubeObject {
  return {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: {
      name: `${service}-1`,
      namespace: "default",
      labels: { "kubernetes.io/service-name": service },
    },
    addressType: "IPv4",
    endpoints: [{ addresses: ["10.1.0.1"], nodeName: "node1", conditions: { ready } }],
    ports: [{ name: "http", port: 80, protocol: "TCP" }],
  };
}

describe("controller on a sandbox API", () => {
  test("a Service gets the first address: status, annotation, event, one write", async () => {
    const { resourceVersion } = await cluster.client.list(resources.services);
    const versions = recordVersions(cluster.client, resources.services, resourceVersion);
    await cluster.service("metallb-demo");
    expect(await assigned("metallb-demo")).toBe("192.168.1.240");

    const service = await cluster.getService("metallb-demo");
    expect(annotationOf(service)).toBe("first-pool");
    const [event] = await eventually("the event", async () => {
      const events = await cluster.eventsOf("metallb-demo");
      return events.length > 0 && events;
    });
    expect(event).toMatchObject({ type: "Normal", reason: "IPAllocated", count: 1 });
    expect(event?.message).toContain("192.168.1.240");
    await Bun.sleep(500);
    await versions.stop();
    expect(versions.of("metallb-demo")).toEqual(["ADDED", "MODIFIED"]);
  });

  test("the pool's status and the metrics show the addresses in use", async () => {
    await served("metallb-demo");
    const pool = await poolWithOneAssigned();
    expect(pool.status).toEqual({
      assignedIPv4: 1,
      assignedIPv6: 0,
      availableIPv4: 10,
      availableIPv6: 0,
      observedGeneration: 1,
      conditions: [
        expect.objectContaining({ type: "Exhausted", status: "False" }),
        expect.objectContaining({ type: "Ready", status: "True" }),
      ],
    });
    const label = '{pool="first-pool"}';
    expect(await cluster.metric("metallb_allocator_addresses_total")).toEqual({ [label]: 11 });
    expect(await cluster.metric("metallb_allocator_addresses_in_use_total")).toEqual({ [label]: 1 });
    expect(await cluster.metric("metallb_allocator_ip_addresses_in_use_total")).toEqual({
      '{pool="first-pool",namespace="default",service="metallb-demo"}': 1,
    });
    expect(await cluster.metric("metallb_k8s_client_config_loaded_bool")).toEqual({ "": 1 });
    expect(await cluster.metric("metallb_k8s_client_config_stale_bool")).toEqual({ "": 0 });
  });

  test("a hundred changes of endpoints write nothing", async () => {
    await served("metallb-demo");
    await cluster.client.create(resources.endpointSlices, slice("metallb-demo", true));
    await poolWithOneAssigned();
    const { resourceVersion } = await cluster.client.list(resources.services);
    const services = recordVersions(cluster.client, resources.services, resourceVersion);
    const pools = recordVersions(cluster.client, resources.ipAddressPools, resourceVersion);
    const events = recordVersions(cluster.client, resources.events, resourceVersion);
    for (let n = 0; n < 100; n++) {
      await cluster.client.patch(
        resources.endpointSlices,
        { name: "metallb-demo-1", namespace: "default" },
        "merge",
        { endpoints: slice("metallb-demo", n % 2 === 0).endpoints },
      );
      await Bun.sleep(10);
    }
    // A pool's status is written up to a second after its change.
    await Bun.sleep(1_500);
    const written = [services.all(), pools.all(), events.all()];
    await Promise.all([services.stop(), pools.stop(), events.stop()]);
    expect(written).toEqual([0, 0, 0]);
  }, 60_000);

  test("a restarted controller adopts the Services' addresses without a write, also with an older Service waiting", async () => {
    await served("metallb-demo");
    await cluster.service("second");
    const second = await assigned("second");
    await cluster.stopController();
    await cluster.service("newcomer");
    const { resourceVersion } = await cluster.client.list(resources.services);
    const versions = recordVersions(cluster.client, resources.services, resourceVersion);
    await cluster.startController();
    const newcomer = await assigned("newcomer");
    await Bun.sleep(500);
    await versions.stop();
    expect(await cluster.addressesOf("metallb-demo")).toEqual(["192.168.1.240"]);
    expect(await cluster.addressesOf("second")).toEqual([second]);
    expect(["192.168.1.240", second]).not.toContain(newcomer);
    expect(versions.of("metallb-demo")).toEqual([]);
    expect(versions.of("second")).toEqual([]);
    expect(versions.of("newcomer")).toEqual(["MODIFIED"]);
    expect(await cluster.eventsOf("metallb-demo")).toHaveLength(1);
  });

  test("a full pool is reported; a deletion or a change of type gives its address to the oldest waiting Service", async () => {
    await cluster.pool("tiny", ["192.168.7.1/32"], { autoAssign: false });
    await cluster.service("holder", fromPool("tiny"));
    expect(await assigned("holder")).toBe("192.168.7.1");
    await cluster.service("older", fromPool("tiny"));
    await Bun.sleep(1_100);
    await cluster.service("younger", fromPool("tiny"));
    const [failed] = await eventually("the event", async () => {
      const events = await cluster.eventsOf("younger");
      return events.length > 0 && events;
    });
    expect(failed).toMatchObject({ type: "Warning", reason: "AllocationFailed" });
    expect(failed?.message).toContain('pool "tiny" has no free IPv4 address: 1 of 1 are in use');
    expect((await cluster.metric("metallb_controller_services_pending"))[""]).toBe(2);

    await cluster.client.remove(resources.services, "holder", "default");
    expect(await assigned("older")).toBe("192.168.7.1");
    expect(await cluster.addressesOf("younger")).toEqual([]);

    // A change of type frees the address and removes the annotation.
    const target = { name: "older", namespace: "default" };
    await cluster.client.patch(resources.services, target, "merge", { spec: { type: "ClusterIP" } });
    expect(await assigned("younger")).toBe("192.168.7.1");
    const older = await eventually("the annotation is gone", async () => {
      const service = await cluster.getService("older");
      return annotationOf(service) === undefined && service;
    });
    expect((older.status as { loadBalancer?: { ingress?: unknown } }).loadBalancer?.ingress).toBeUndefined();
  });

  test("only the malformed range and the overlap are rejected, with reasons, until an edit corrects them", async () => {
    await cluster.pool("malformed", ["192.168.9.10-192.168.9.500"]);
    await cluster.pool("overlap", ["192.168.1.245-192.168.1.255"]);
    const wordsOf = (name: string) =>
      eventually(`the event of ${name}`, async () => (await cluster.eventsOf(name))[0]);
    const malformed = await wordsOf("malformed");
    expect(malformed).toMatchObject({ type: "Warning", reason: "ConfigurationRejected" });
    expect(malformed.message).toContain("192.168.9.500");
    const overlap = await wordsOf("overlap");
    expect(overlap.message).toContain("first-pool");
    expect((await cluster.metric("metallb_k8s_client_config_stale_bool"))[""]).toBe(1);
    expect(await cluster.metric("metallb_controller_config_rejected")).toEqual({
      '{kind="IPAddressPool"}': 2,
    });

    await cluster.service("unharmed");
    expect(await assigned("unharmed")).toStartWith("192.168.1.24");

    const target = { name: "malformed", namespace: ownNamespace };
    const spec = { addresses: ["192.168.9.10-192.168.9.50"] };
    await cluster.client.patch(resources.ipAddressPools, target, "merge", { spec });
    await cluster.service("from-mended", fromPool("malformed"));
    expect(await assigned("from-mended")).toBe("192.168.9.10");
    await cluster.client.remove(resources.ipAddressPools, "overlap", ownNamespace);
    await eventually("nothing is rejected", async () => {
      return (await cluster.metric("metallb_k8s_client_config_stale_bool"))[""] === 0;
    });
  });

  test("a Service that requests an address outside every pool gets the list of ranges", async () => {
    await cluster.service("astray", { "metallb.io/loadBalancerIPs": "10.99.99.99" });
    const [event] = await eventually("the event", async () => {
      const events = await cluster.eventsOf("astray");
      return events.length > 0 && events;
    });
    expect(event?.reason).toBe("AllocationFailed");
    expect(event?.message).toContain("10.99.99.99");
    expect(event?.message).toContain("192.168.1.240");
  });

  test("the controller reconnects to a restarted API server, and nothing is lost", async () => {
    await served("metallb-demo");
    const before = await cluster.addressesOf("metallb-demo");
    // The console caches a valid token for some seconds, which it needs while it cannot check it.
    await cluster.console("overview");
    await cluster.restartApi(async () => {
      await eventually("the console reports it", async () => {
        const { api } = await cluster.console<{ api: { connected: boolean } }>("overview");
        return !api.connected;
      }).catch(() => {
        throw new Error("the console does not say that the API is away");
      });
    });
    await cluster.service("after-restart");
    await assigned("after-restart");
    expect(await cluster.addressesOf("metallb-demo")).toEqual(before);
  }, 60_000);

  test("410: after the watch window has passed, the controller lists again and misses nothing", async () => {
    for (const name of ["unharmed", "second"]) await served(name);
    const lists = async () => {
      const calls = await cluster.metric("metallb_k8s_client_api_duration_seconds_count");
      return calls['{verb="LIST",resource="services",code="200"}'];
    };
    const before = (await lists()) ?? 0;
    await cluster.restartApi(async () => {
      const { client } = cluster.api;
      await client.remove(resources.services, "unharmed", "default");
      // More changes of Services than any watch can resume over.
      for (let n = 0; n < 31_000; n++) {
        await client.patch(resources.services, { name: "second", namespace: "default" }, "merge", {
          metadata: { labels: { n: String(n) } },
        });
      }
    });
    await eventually("the freed address is counted", async () => {
      const used = await cluster.metric("metallb_allocator_ip_addresses_in_use_total");
      return !Object.keys(used).some((labels) => labels.includes('service="unharmed"'));
    });
    expect(await lists()).toBeGreaterThan(before);
    await cluster.service("after-gone");
    await assigned("after-gone");
  }, 60_000);

  test("the console shows what a speaker announces, and that it is silent", async () => {
    await served("metallb-demo");
    const [address] = await cluster.addressesOf("metallb-demo");
    let state = speakerState(address ?? "");
    let wake = Promise.withResolvers<void>();
    const account = { name: "controller", namespace: ownNamespace };
    const object = { apiVersion: "v1", kind: "ServiceAccount", metadata: account };
    await cluster.client.create(resourceOf(object), object);
    await Bun.write(cluster.speakerTokenFile, cluster.api.accountToken(account, speakerAudience, 600));
    const everybody = { authenticate: async () => ({ username: "controller", groups: [] }) };
    const app = createSpeakerServer({
      version: () => state.version,
      state: () => state,
      waitForChange: async (_after, timeoutMs) => {
        await Promise.race([wake.promise, Bun.sleep(timeoutMs)]);
      },
      auth: { readers: everybody, probers: everybody },
      metrics: { contentType: () => "text/plain", render: async () => "" },
    });
    const speaker = await serve(app, { hostname: "127.0.7.1", port: 7472 });
    onTestFinished(() => speaker.stop());
    const { client } = cluster;
    const pod = await client.create(resources.pods, speakerPod());
    await client.patch(
      resources.pods,
      { name: pod.metadata.name, namespace: ownNamespace, subresource: "status" },
      "merge",
      { status: { podIP: "127.0.7.1", phase: "Running" } },
    );
    type Rows = { rows: { leaders: { node: string }[]; address: string }[] };
    const leaders = async () => {
      const { rows } = await cluster.console<Rows>(`layer2?search=${address}`);
      return rows.find((row) => row.address === address)?.leaders.map(({ node }) => node) ?? [];
    };
    await eventually("the leader is shown", async () => (await leaders()).length === 1);
    expect(await leaders()).toEqual(["node1"]);

    state = { ...state, version: 2, announcements: [] };
    wake.resolve();
    wake = Promise.withResolvers();
    await eventually("the withdrawal is shown", async () => (await leaders()).length === 0);

    await speaker.stop();
    type Speakers = { node: string; answers: boolean; error?: string }[];
    const row = await eventually("the silence is shown", async () => {
      const rows = await cluster.console<Speakers>("speakers");
      return rows.find(({ answers, error }) => !answers && error?.includes("refused"));
    });
    expect(row).toMatchObject({ node: "node1" });
    expect(row.error).toContain("127.0.7.1 port 7472");
    await client.remove(resources.pods, pod.metadata.name, ownNamespace, { gracePeriodSeconds: 0 });
    await eventually(
      "it is forgotten",
      async () => (await cluster.console<Speakers>("speakers")).length === 0,
    );
  }, 60_000);

  test("stopping the controller leaves every Service unchanged", async () => {
    await served("metallb-demo");
    const { items, resourceVersion } = await cluster.client.list(resources.services);
    await cluster.stopController();
    await Bun.sleep(200);
    const after = await cluster.client.list(resources.services);
    expect(after.items).toEqual(items);
    expect(Number(after.resourceVersion)).toBeGreaterThanOrEqual(Number(resourceVersion));
  });
});

function speakerPod(): KubeObject {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: "speaker-node1",
      namespace: ownNamespace,
      labels: { app: "metallb", component: "speaker" },
    },
    spec: { nodeName: "node1", containers: [{ name: "speaker", image: "metallb" }] },
  };
}

function speakerState(address: string): SpeakerState {
  return {
    version: 1,
    node: "node1",
    pod: "speaker-node1",
    build: "test",
    startedAt: Date.now(),
    recordOnly: false,
    announcements: [
      {
        address,
        services: ["default/metallb-demo"],
        protocol: "layer2",
        interfaces: [{ name: "eth0", mac: "02:00:00:00:00:01" }],
        since: Date.now(),
        requests: 0,
        responses: 0,
        gratuitous: 1,
      },
    ],
    routes: [],
    sessions: [],
    members: [],
    moves: [],
    issues: [],
  };
}
