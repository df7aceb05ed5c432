import { describe, expect, test } from "bun:test";
import { configOf } from "#core/cluster/testing/mod.ts";
import { configResources, resources } from "#k8s/mod.ts";
import { settle } from "#k8s/testing/mod.ts";
import { Configuration } from "./configuration.ts";
import { ConfigurationEvents } from "./leader/configuration_events.ts";
import { writeConfigurationStatus } from "./leader/configuration_status.ts";
import { testContext } from "./testing/mod.ts";

const mark = "metallb.io/rejected-change";

/** A leader that has listed these pools. */
async function start(pools = {}) {
  const test = await testContext();
  const { context, client, clock, recorder, loop } = test;
  const put = async (list, kind, name, spec, more = {}) => {
    const stored = client.all(configResources[list]).find(({ metadata }) => metadata.name === name);
    const object = configOf(kind, name, spec, more.status);
    const generation = (stored?.metadata.generation ?? 0) + Number(!Bun.deepEquals(stored?.spec, spec));
    const annotations = more.annotations ?? stored?.metadata.annotations;
    const apiVersion = kind === "BGPPeer" ? "metallb.io/v1beta2" : object.apiVersion;
    client.put(configResources[list], {
      ...object,
      apiVersion,
      metadata: { ...object.metadata, generation, annotations },
    });
    await settle();
  };
  const pool = (name, range, more) => put("pools", "IPAddressPool", name, { addresses: [range] }, more);
  for (const [name, range] of Object.entries(pools)) await pool(name, range);
  const configuration = new Configuration(context);
  const beforeStart = loop.state.configuration;
  let validations = 0;
  loop.subscribe(({ event }) => event.type === "configuration" && validations++);
  new ConfigurationEvents(context, recorder);
  writeConfigurationStatus(context, configuration);
  configuration.start("leader");
  const markOf = async (name) => {
    await clock.advance(1_000);
    return (await client.get(resources.ipAddressPools, name, "metallb-system")).metadata.annotations?.[mark];
  };
  const inForce = () => [
    loop.state.config.pools.map(({ name }) => name),
    [...loop.state.configuration.heldPools],
  ];
  return { ...test, put, pool, markOf, inForce, beforeStart, validations: () => validations };
}

describe("Configuration", () => {
  test("validates nothing before it is started, then everything at once", async () => {
    const { beforeStart, inForce, validations } = await start({ a: "192.0.2.0/28", b: "192.0.2.16/28" });
    expect([beforeStart, inForce(), validations()]).toEqual([undefined, [["a", "b"], []], 1]);
  });

  test("only the malformed pool is rejected and held, with one event that has the reason, until it is corrected", async () => {
    const { events, inForce, pool } = await start({ good: "192.0.2.0/28", bad: "192.0.2.500-192.0.2.510" });
    expect(inForce()).toEqual([["good"], ["bad"]]);
    expect(events).toEqual([
      expect.stringMatching(
        /^Warning ConfigurationRejected IPAddressPool\/bad spec.addresses\[0\]: .*192.0.2.500/,
      ),
    ]);
    await pool("bad", "192.0.2.16/28");
    expect(inForce()).toEqual([["bad", "good"], []]);
  });

  test("a status write is not validated, and an edit that stays invalid is reported again", async () => {
    const { events, pool, validations } = await start({ bad: "nonsense" });
    await pool("bad", "nonsense", { status: { assignedIPv4: 1 } });
    expect([events.length, validations()]).toEqual([1, 1]);
    await pool("bad", "still nonsense");
    expect(events.at(-1)).toContain("still nonsense");
  });

  test("a rejected change is marked with the version in force, until the object is accepted", async () => {
    const { pool, markOf, client } = await start({ a: "10.0.0.0/24", b: "10.0.1.0/24" });
    expect([await markOf("b"), client.writes]).toEqual([undefined, []]);
    await pool("b", "10.0.0.0-10.0.1.255");
    expect(await markOf("b")).toContain("10.0.1.0");
    await markOf("b");
    expect(client.writes).toEqual(["patch b"]);
    await pool("b", "10.0.2.0/24");
    expect(await markOf("b")).toBeUndefined();
  });

  test("an old mark that comes back with a manifest is removed", async () => {
    const { pool, markOf } = await start({ a: "192.0.2.0/28" });
    await pool("a", "192.0.2.0/28", { annotations: { [mark]: '{"generation":0}' } });
    expect(await markOf("a")).toBeUndefined();
  });
});

describe("ConfigurationEvents", () => {
  const peer = { myASN: 1, peerASN: 2, peerAddress: "192.0.2.254" };
  const reasons = (events) => events.map((event) => event.split(" ").slice(1, 3).join(" "));

  test("a missing reference is reported only if it does not arrive within two seconds", async () => {
    const { put, clock, events } = await start();
    await put("peers", "BGPPeer", "tor", { ...peer, bfdProfile: "fast" });
    await clock.advance(1_000);
    await put("bfdProfiles", "BFDProfile", "fast", {});
    await put("peers", "BGPPeer", "tor", { ...peer, bfdProfile: "other" });
    await clock.advance(1_999);
    expect(events).toEqual([]);
    await clock.advance(1);
    expect(reasons(events)).toEqual(["ConfigurationRejected BGPPeer/tor"]);
  });

  test("a misspelt annotation, and an issue that only speakers find, are reported once", async () => {
    const { put, cluster, events } = await start();
    await put("peers", "BGPPeer", "tor", peer, { annotations: { "metallb.io/ttl-securty": "true" } });
    const issues = [
      { kind: "BGPPeer", name: "tor", path: "spec.passwordSecret.name", code: "x", message: "no Secret" },
    ];
    cluster.speaker("node1", { issues }).speaker("node2", { issues });
    expect(reasons(events)).toEqual(["UnknownAnnotation BGPPeer/tor", "ConfigurationRejected BGPPeer/tor"]);
  });

  test("a finding that ends soon gets no event, one that lasts gets one, and another when it returns", async () => {
    const { put, cluster, clock, events } = await start({ lan: "192.0.2.0/24" });
    cluster.lead();
    await clock.advance(9_000);
    await put("l2Advertisements", "L2Advertisement", "l2", {});
    const nodeAt = async (address, forMs) => {
      cluster.node("node1", { internalIPs: [address] });
      await clock.advance(forMs);
    };
    await nodeAt("192.0.2.9", 1_000);
    await nodeAt("198.51.100.9", 60_000);
    expect(events).toEqual([]);
    await nodeAt("192.0.2.9", 60_000);
    expect([reasons(events), events[0].endsWith("(docs/problems.md#lint.node-address)")]).toEqual([
      ["ConfigurationWarning IPAddressPool/lan"],
      true,
    ]);
    await nodeAt("198.51.100.9", 1_000);
    await nodeAt("192.0.2.9", 3_000);
    expect(events).toHaveLength(2);
  });

  test("Services that cannot be reached get the event too, also later ones, but only twenty", async () => {
    const { client, cluster, clock, events, put } = await start({ lan: "192.0.2.0/24" });
    await put("l2Advertisements", "L2Advertisement", "l2", {});
    cluster.node("node1", { labels: { "node.kubernetes.io/exclude-from-external-load-balancers": "" } });
    const add = (index) =>
      client.put(resources.services, {
        metadata: { name: `web${index}`, namespace: "default" },
        spec: { type: "LoadBalancer", clusterIPs: ["10.96.0.1"], ports: [{ port: 80 }] },
      });
    add(0);
    cluster.lead();
    await clock.advance(11_000);
    expect(reasons(events)).toEqual([
      "ConfigurationWarning IPAddressPool/lan",
      "ConfigurationWarning Service/web0",
    ]);
    for (let index = 1; index < 100; index++) add(index);
    await clock.advance(10_000);
    expect([events.length, new Set(events).size]).toEqual([21, 21]);
  });
});
