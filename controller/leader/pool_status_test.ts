import { describe, expect, test } from "bun:test";
import { configOf } from "#core/cluster/testing/mod.ts";
import type { PoolUse } from "#core/ipam/mod.ts";
import { resources } from "#k8s/mod.ts";
import { settle } from "#k8s/testing/mod.ts";
import { Configuration } from "../configuration.ts";
import { testContext } from "../testing/mod.ts";
import { poolStatus, writePoolStatus } from "./pool_status.ts";

function use(total: bigint, used: number): PoolUse {
  const pool = { name: "first-pool", labels: {}, ranges: [], autoAssign: true, avoidBuggyIPs: false };
  const zero = { ipv4: 0, ipv6: 0 };
  return {
    pool,
    total: { ipv4: total, ipv6: 0n },
    used: { ipv4: used, ipv6: 0 },
    reserved: zero,
    cooling: zero,
    excluded: { ipv4: 0n, ipv6: 0n },
    kept: zero,
    services: used,
    quotas: [],
  };
}

const annotation = "metallb.io/reserved-by-services";

async function start(stored: { status?: object; annotations?: Record<string, string> } = {}) {
  const { context, client, clock, recorder, cluster } = await testContext();
  const pool = configOf(
    "IPAddressPool",
    "first-pool",
    { addresses: ["192.0.2.1-192.0.2.11"] },
    stored.status,
  );
  client.put(resources.ipAddressPools, {
    ...pool,
    metadata: { ...pool.metadata, annotations: stored.annotations },
  });
  await settle();
  writePoolStatus(context, recorder);
  new Configuration(context).start("leader");
  return { client, clock, cluster: cluster.lead(), object: () => client.all(resources.ipAddressPools)[0] };
}

describe("writePoolStatus()", () => {
  test("many changes become one write of the latest counters", async () => {
    const { client, clock, cluster, object } = await start();
    cluster.service("web");
    await clock.advance(300);
    cluster.service("mail");
    await clock.advance(200);
    expect(client.writes).toEqual(["patch status first-pool"]);
    expect(object().status).toMatchObject({ assignedIPv4: 2, availableIPv4: 9 });
  });

  test("reservations are written to an annotation and removed again; other annotations stay", async () => {
    const { clock, cluster, object } = await start({ annotations: { theirs: "1" } });
    cluster.service("web", { annotations: { "metallb.io/reserve": "true" } });
    await clock.advance(500);
    expect(object().metadata.annotations).toEqual({ theirs: "1", [annotation]: "default/web=192.0.2.1" });
    cluster.service("web");
    await clock.advance(500);
    expect(object().metadata.annotations).toEqual({ theirs: "1" });
  });

  test("a user ends the reservation of a deleted Service by removing its line", async () => {
    const { client, clock, cluster, object } = await start();
    for (const name of ["game", "shop"])
      cluster.service(name, { annotations: { "metallb.io/reserve": "true" } });
    const pass = async (ms) => {
      for (let passed = 0; passed < ms; passed += 100) {
        await clock.advance(100);
        await new Promise(setImmediate);
      }
    };
    await pass(1_500);
    for (const name of ["game", "shop"]) cluster.send({ type: "service", service: `default/${name}` });
    await pass(1_500);
    const annotations = { [annotation]: "default/shop=192.0.2.2" };
    client.put(resources.ipAddressPools, { ...object(), metadata: { ...object().metadata, annotations } });
    await pass(3_000);
    expect([object().metadata.annotations, object().status.withheld]).toEqual([
      annotations,
      { reservedIPv4: 1 },
    ]);
  });

  test("stored values are not written again, and outdated ones are removed", async () => {
    const { client, clock, cluster, object } = await start({
      status: { ...poolStatus(use(11n, 0)), withheld: { coolingIPv4: 1 } },
    });
    await clock.advance(10_000);
    expect(object().status).not.toHaveProperty("withheld");
    cluster.node("node1");
    await clock.advance(10_000);
    expect(client.writes).toHaveLength(1);
  });
});

describe("poolStatus()", () => {
  test("stops at the largest number that all JSON readers support", () => {
    expect(poolStatus(use(1n << 64n, 5))).toMatchObject({
      assignedIPv4: 5,
      availableIPv4: Number.MAX_SAFE_INTEGER,
    });
  });

  test("turns Exhausted when the last address is allocated", () => {
    expect(poolStatus(use(2n, 1)).conditions).toEqual([
      { type: "Exhausted", status: "False", reason: "AddressesFree", message: "addresses are free" },
    ]);
    expect(poolStatus(use(2n, 2)).conditions).toMatchObject([
      { status: "True", message: "no IPv4 address is free" },
    ]);
  });

  test("counts reserved and excluded addresses as not available, and lists them by cause", () => {
    const counted = { ...use(11n, 4), reserved: { ipv4: 2, ipv6: 0 }, cooling: { ipv4: 5, ipv6: 0 } };
    const quotas = [
      { namespace: "shop", held: 3, limit: 3 },
      { namespace: "web", held: 1, limit: Number.POSITIVE_INFINITY },
    ];
    expect(poolStatus({ ...counted, quotas })).toMatchObject({
      availableIPv4: 0,
      conditions: [{ status: "True" }],
      withheld: { reservedIPv4: 2, coolingIPv4: 5 },
      quotas: [
        { namespace: "shop", assigned: 3, limit: 3 },
        { namespace: "web", assigned: 1 },
      ],
    });
  });
});
