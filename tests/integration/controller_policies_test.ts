import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import type { PoolDetail, ServiceDetail } from "#core/report/mod.ts";
import { resources } from "#k8s/mod.ts";
import { eventually } from "../support/eventually.ts";
import { ownNamespace, recordVersions, TestCluster } from "./controller_support.ts";

let cluster: TestCluster;

beforeEach(async () => {
  cluster = await TestCluster.start();
  await cluster.startController();
});

afterEach(() => cluster.stop());

const named = (annotations: Record<string, string>) =>
  Object.fromEntries(Object.entries(annotations).map(([key, value]) => [`metallb.io/${key}`, value]));

/** Created with its annotations, and in force when this returns: pools and Services arrive by two watches. */
async function pool(name: string, addresses: string[], annotations: Record<string, string>): Promise<void> {
  await cluster.client.create(resources.ipAddressPools, {
    apiVersion: "metallb.io/v1beta1",
    kind: "IPAddressPool",
    metadata: { name, namespace: ownNamespace, annotations: named(annotations) },
    spec: { addresses, autoAssign: false },
  });
  await eventually(`pool ${name} is in force`, () => cells(name).catch(() => undefined));
}

function annotate(name: string, annotations: Record<string, string>) {
  const body = { metadata: { annotations: named(annotations) } };
  return cluster.client.patch(resources.ipAddressPools, { name, namespace: ownNamespace }, "merge", body);
}

const service = (name: string, poolName: string, more: Record<string, string> = {}) =>
  cluster.service(name, { "metallb.io/address-pool": poolName, ...more });

const remove = (name: string) => cluster.client.remove(resources.services, name, "default");

function assigned(name: string): Promise<string> {
  return eventually(`${name} has an address`, async () => (await cluster.addressesOf(name))[0]);
}

function waitForEvent(name: string, text: string): Promise<string> {
  return eventually(`an event of ${name} says ${text}`, async () => {
    const events = await cluster.eventsOf(name);
    return events.find(({ message }) => message.includes(text))?.message;
  });
}

const detail = (name: string) => cluster.console<ServiceDetail>(`services/default/${name}`);
const cells = async (name: string) => (await cluster.console<PoolDetail>(`pools/${name}`)).cells;

async function poolAnnotation(name: string, key: string): Promise<string | undefined> {
  const { metadata } = await cluster.client.get(resources.ipAddressPools, name, ownNamespace);
  return metadata.annotations?.[`metallb.io/${key}`];
}

/** Serves Services from pools with several policies, and returns a function that reads their addresses. */
async function serveFour(): Promise<() => Promise<string[]>> {
  await pool("kept", ["10.2.0.1-10.2.0.2"], { reservations: "default/db=10.2.0.2" });
  await pool("own", ["10.3.0.1-10.3.0.2"], {});
  await pool("small", ["10.5.0.0/28"], { "quota-per-namespace": "default=1" });
  const pools = { db: "kept", other: "kept", mine: "own", limited: "small" };
  for (const [name, poolName] of Object.entries(pools)) {
    await service(name, poolName);
    await assigned(name);
  }
  return async () => (await Promise.all(Object.keys(pools).map((name) => cluster.addressesOf(name)))).flat();
}

describe("pool policies on a sandbox API", () => {
  test("cool-down: a waiting Service gets the address when the time is over, and not before", async () => {
    for (const [name, range, time] of [
      ["long", "10.1.0.2/32", "1h"],
      ["short", "10.1.0.1/32", "1500ms"],
    ]) {
      await pool(name, [range], { "reuse-after": time });
      await service(`${name}-a`, name);
      await assigned(`${name}-a`);
      await service(`${name}-b`, name);
      await waitForEvent(`${name}-b`, "has no free IPv4 address");
    }
    await remove("long-a");
    const freedAt = performance.now();
    await remove("short-a");
    expect(await assigned("short-b")).toBe("10.1.0.1");
    expect(performance.now() - freedAt).toBeGreaterThan(1_400);

    expect((await cells("long"))[0]?.state).toBe("cooling");
    expect(await cluster.metric("metallb_allocator_addresses_cooling")).toMatchObject({ '{pool="long"}': 1 });
    expect(await cluster.addressesOf("long-b")).toEqual([]);
  });

  test("a reservation survives deletion and re-creation of the Service, and a stopped controller", async () => {
    await pool("kept", ["10.2.0.1-10.2.0.2"], { reservations: "default/db=10.2.0.2" });
    await service("db", "kept");
    expect(await assigned("db")).toBe("10.2.0.2");
    await remove("db");
    await service("other", "kept");
    expect(await assigned("other")).toBe("10.2.0.1");
    await service("third", "kept");
    await waitForEvent("third", "1 are reserved for other Services");
    await cluster.stopController();
    await cluster.startController();
    await service("db", "kept");
    expect(await assigned("db")).toBe("10.2.0.2");
    expect(await cluster.addressesOf("third")).toEqual([]);
  });

  test("a Service that reserves its address keeps it by name: one write of the pool, which survives a restart", async () => {
    await pool("own", ["10.3.0.1-10.3.0.2"], {});
    const { resourceVersion } = await cluster.client.list(resources.ipAddressPools);
    const versions = recordVersions(cluster.client, resources.ipAddressPools, resourceVersion);
    await service("mine", "own", { "metallb.io/reserve": "true" });
    expect(await assigned("mine")).toBe("10.3.0.1");
    await eventually("it is written down", async () => {
      return (await poolAnnotation("own", "reserved-by-services")) === "default/mine=10.3.0.1";
    });
    await Bun.sleep(1_200);
    await versions.stop();
    // The write of the annotation, and on a slow machine separate writes of the counters before and after.
    const writes = versions.of("own").length;
    expect([2, 3]).toContain(writes);
    await cluster.stopController();
    await remove("mine");
    await service("theirs", "own");
    await cluster.startController();
    expect(await assigned("theirs")).toBe("10.3.0.2");
    expect((await cells("own"))[0]).toMatchObject({
      state: "reserved",
      reservedFor: [{ namespace: "default", name: "mine" }],
    });
    await service("mine", "own");
    expect(await assigned("mine")).toBe("10.3.0.1");
    await eventually("it is crossed out", async () => {
      return (await poolAnnotation("own", "reserved-by-services")) === undefined;
    });
  });

  test("keep: Services outside a smaller pool keep their addresses and are marked once, also after a restart", async () => {
    await pool("stays", ["10.4.1.1/32"], {});
    await pool("shrinks", ["10.4.0.1-10.4.0.2"], { "on-removal": "keep" });
    await service("first", "shrinks");
    await assigned("first");
    await service("second", "shrinks");
    expect(await assigned("second")).toBe("10.4.0.2");
    const target = { name: "shrinks", namespace: ownNamespace };
    const spec = { addresses: ["10.4.0.1/32"] };
    await cluster.client.patch(resources.ipAddressPools, target, "merge", { spec });
    await waitForEvent("second", 'is no longer in pool "shrinks"');
    expect(await cluster.addressesOf("second")).toEqual(["10.4.0.2"]);
    const { holders } = await cluster.console<PoolDetail>("pools/shrinks");
    expect(holders.map(({ address, kept }) => [address, kept])).toEqual([
      ["10.4.0.1", undefined],
      ["10.4.0.2", "outside"],
    ]);

    await cluster.stopController();
    await cluster.client.remove(resources.ipAddressPools, "shrinks", ownNamespace);
    await cluster.startController();
    await service("probe", "stays");
    await assigned("probe");
    for (const [name, address] of [
      ["first", "10.4.0.1"],
      ["second", "10.4.0.2"],
    ] as const) {
      expect(await cluster.addressesOf(name)).toEqual([address]);
      const { trace } = await detail(name);
      expect(trace.map(({ why }) => why.code)).toContain("address.kept-removed");
    }
    const keptEvents = (await cluster.eventsOf("second")).filter(({ reason }) => reason === "AddressKept");
    expect(keptEvents.map(({ count }) => count)).toEqual([1]);
  });

  test("quota: the refusal names it, and shows how many addresses each namespace holds", async () => {
    await pool("small", ["10.5.0.0/28"], { "quota-per-namespace": "default=1,*=5" });
    await service("in-quota", "small");
    await assigned("in-quota");
    await service("beyond", "small");
    expect(await waitForEvent("beyond", "quota")).toContain(
      'namespace "default" has used up its quota in pool "small": it holds 1 of at most 1 (metallb.io/quota-per-namespace)',
    );
    await remove("in-quota");
    expect(await assigned("beyond")).toBe("10.5.0.1");
  });

  test("exclusions: excluded addresses are not counted and never given, and an invalid one rejects the edit", async () => {
    await pool("holes", ["10.6.0.0/29"], { "exclude-addresses": "10.6.0.0,10.6.0.7" });
    await service("after-hole", "holes");
    expect(await assigned("after-hole")).toBe("10.6.0.1");
    await eventually("the counters", async () => {
      const object = await cluster.client.get(resources.ipAddressPools, "holes", ownNamespace);
      const status = object.status as { availableIPv4?: number } | undefined;
      return status?.availableIPv4 === 5;
    });
    await annotate("holes", { "exclude-addresses": "10.7.0.1" });
    await eventually("the rejection", async () => {
      const [event] = (await cluster.eventsOf("holes")).filter(
        ({ reason }) => reason === "ConfigurationRejected",
      );
      return event?.message.includes("has no address of the pool (10.6.0.0/29)");
    });
    expect(await cluster.addressesOf("after-hole")).toEqual(["10.6.0.1"]);
  });

  test("all pools are lost with their CRD, and every Service keeps its address until they are restored", async () => {
    const addresses = await serveFour();
    const { items } = await cluster.client.list(resources.ipAddressPools);
    const definitionName = "ipaddresspools.metallb.io";
    const definition = await cluster.client.get(resources.customResourceDefinitions, definitionName);
    const before = await addresses();
    expect(before).toHaveLength(4);
    await cluster.client.remove(resources.customResourceDefinitions, definitionName);
    await eventually("the alarm", async () => {
      return Object.values(await cluster.metric("metallb_allocator_holding_bool"))[0] === 1;
    });
    await eventually("the event", async () => {
      const events = await cluster.eventsOf(ownNamespace);
      return events.some(({ reason }) => reason === "AllPoolsVanished");
    });
    await cluster.client.create(resources.customResourceDefinitions, {
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: definitionName },
      spec: definition.spec,
    });
    await cluster.stopController();
    await cluster.startController();
    await eventually("the alarm after a restart", async () => {
      return Object.values(await cluster.metric("metallb_allocator_holding_bool"))[0] === 1;
    });
    for (const { metadata, spec, apiVersion, kind } of items) {
      const { name, annotations } = metadata;
      await cluster.client.create(resources.ipAddressPools, {
        apiVersion: String(apiVersion),
        kind: String(kind),
        metadata: { name, namespace: ownNamespace, ...(annotations && { annotations }) },
        spec,
      });
    }
    await eventually("the end of the alarm", async () => {
      return Object.values(await cluster.metric("metallb_allocator_holding_bool"))[0] === 0;
    });
    await Bun.sleep(300);
    const after = await addresses();
    expect(after).toEqual(before);
  }, 60_000);

  test("deleting a pool on purpose frees its Services' addresses, also for the last pool", async () => {
    const addresses = await serveFour();
    const { items } = await cluster.client.list(resources.ipAddressPools);
    for (const { metadata } of items) {
      await cluster.client.remove(resources.ipAddressPools, metadata.name, ownNamespace);
    }
    await eventually("no Service has an address", async () => (await addresses()).length === 0);
    expect(Object.values(await cluster.metric("metallb_allocator_holding_bool"))).toEqual([0]);
  }, 60_000);
});
