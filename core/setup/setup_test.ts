import { describe, expect, test } from "bun:test";
import { configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { freeRange, nodeSubnet, planSetup, routerSide } from "./mod.ts";

/** Nodes with these addresses, whose speakers report these subnets. */
function clusterOn(connected: string[], ...nodes: string[][]): TestCluster {
  const cluster = new TestCluster();
  for (const [index, internalIPs] of nodes.entries()) {
    const facts = {
      interfaces: [{ name: "eth0", connected }],
      isTruncated: false,
      stableSince: 0,
      flaps: 0,
      isAnswering: true,
    };
    cluster.node(`node${index + 1}`, { internalIPs }).speaker(`node${index + 1}`, { facts });
  }
  return cluster.configure().lead();
}

describe("the suggested range", () => {
  const suggested = ({ state }: TestCluster, used: string[] = []) =>
    freeRange(nodeSubnet(state)?.candidates ?? [], used);

  test.each([
    ["192.168.1.0/24", "192.168.1.11", "192.168.1.240-192.168.1.250"],
    ["10.0.0.0/16", "10.0.7.11", "10.0.7.240-10.0.7.250"],
    ["192.168.1.0/24", "192.168.1.245", "192.168.1.234-192.168.1.244"],
    ["192.0.2.16/28", "192.0.2.20", "192.0.2.21-192.0.2.29"],
    ["fd00:1::/64", "fd00:1::a:b", "fd00:1::f0-fd00:1::fa"],
    ["192.0.2.7/32", "192.0.2.7", undefined],
  ])("in %s with a node at %s is %s", (subnet, node, range) => {
    expect(suggested(clusterOn(["10.244.0.0/24", subnet], [node]))).toBe(range);
  });

  test("is IPv4 on a dual-stack network, and avoids pools and hosts that answer", () => {
    const cluster = clusterOn(["fd00:1::/64", "192.168.1.0/24"], ["fd00:1::11", "192.168.1.11"]);
    cluster.configure(configOf("IPAddressPool", "old", { addresses: ["192.168.1.240/28"] }));
    expect(suggested(cluster, ["192.168.1.235"])).toBe("192.168.1.224-192.168.1.234");
    expect(suggested(cluster, nodeSubnet(cluster.state).candidates)).toBeUndefined();
  });
});

describe("the plan", () => {
  const request = {
    protocol: "bgp",
    pool: "first",
    addresses: "203.0.113.0/28",
    peerAddress: "192.168.1.1",
    peerASN: "64513",
    myASN: "64512",
  } as const;
  const cluster = () => clusterOn(["192.168.1.0/24"], ["192.168.1.11"]);

  test("makes the pool last, and after a failure only what is missing", () => {
    const plan = planSetup(cluster().state, request);
    expect(plan).toMatchObject({ issues: [], warnings: [], taken: [] });
    expect(plan.objects.map(({ kind }) => kind)).toEqual(["BGPPeer", "BGPAdvertisement", "IPAddressPool"]);
    const { state } = cluster().configure(...plan.objects.slice(0, 2));
    expect(planSetup(state, request)).toMatchObject({ objects: [{ kind: "IPAddressPool" }], taken: [] });
    expect(planSetup(state, { ...request, peerASN: "64777" }).taken).toMatchObject([{ kind: "BGPPeer" }]);
  });

  test("gives a new peer graceful restart, and accepts an existing peer without it", () => {
    expect(planSetup(cluster().state, request).objects[0].spec.enableGracefulRestart).toBeTrue();
    const existing = configOf("BGPPeer", "tor", { myASN: 64512, peerASN: 64513, peerAddress: "192.168.1.1" });
    const { objects, taken } = planSetup(cluster().configure(existing).state, request);
    expect([objects.map(({ kind }) => kind), taken]).toEqual([["BGPAdvertisement", "IPAddressPool"], []]);
  });

  test.each([
    ["addresses", "banana"],
    ["addresses", ""],
    ["peerAddress", "tor"],
    ["peerAddress", ""],
    ["peerASN", "x"],
    ["peerASN", ""],
    ["myASN", "4294967296"],
    ["myASN", "0"],
  ])("names the field %s for %j", (field, value) => {
    const { issues } = planSetup(cluster().state, { ...request, [field]: value });
    expect(new Set(issues.map((one) => one.field))).toEqual(new Set([field]));
  });

  test("warns of a node's address in the pool", () => {
    const { warnings } = planSetup(cluster().state, {
      ...request,
      protocol: "layer2",
      addresses: "192.168.1.10-192.168.1.20",
    });
    expect(warnings.map(({ code }) => code)).toEqual(["lint.node-address"]);
  });
});

test("the router's side has the selected nodes with their own AS numbers, and no password", () => {
  const spec = {
    myASN: 64512,
    peerASN: 64513,
    peerAddress: "192.168.1.1",
    password: "s3cret",
    nodeSelectors: [{ matchLabels: { rack: "a" } }],
  };
  const { state } = new TestCluster()
    .node("node1", {
      internalIPs: ["fd00::11", "192.168.1.11"],
      labels: { rack: "a" },
      annotations: { "metallb.io/bgp-my-asn": "64601" },
    })
    .node("node2", { internalIPs: ["192.168.1.12"] })
    .configure(configOf("BGPPeer", "tor", spec));
  const side = routerSide(state, "tor");
  expect(side.frr).toContain("neighbor 192.168.1.11 remote-as 64601");
  expect(side.bird).toContain("neighbor 192.168.1.11 as 64601;");
  expect(JSON.stringify(side)).not.toMatch(/s3cret|192\.168\.1\.12/);
  expect(routerSide(state, "other")).toBeUndefined();
});

describe("the router's neighbors", () => {
  const spec = { myASN: 64500, peerASN: 64501, peerAddress: "192.168.1.1" };
  const sideOf = (cluster: TestCluster, more: object) =>
    routerSide(cluster.configure(configOf("BGPPeer", "tor", { ...spec, ...more })).state, "tor");
  const listed = ({ bird }) =>
    Array.from(bird.matchAll(/neighbor (\S+) .*# (\S+)/g), ([, address, node]) => `${node} ${address}`);
  const twoNodes = () => clusterOn(["192.168.1.0/24"], ["192.168.1.11"], ["192.168.1.12"]);

  test.each([
    ["192.168.1.11", ["node1 192.168.1.11", "node2 192.168.1.12"]],
    ["10.9.9.9", ["sourceAddress 10.9.9.9", "node1 192.168.1.11", "node2 192.168.1.12"]],
  ])("with the sourceAddress %s for all nodes are %p", (sourceAddress, neighbors) => {
    expect(listed(sideOf(twoNodes(), { sourceAddress }))).toEqual(neighbors);
  });

  test("have the sourceAddress of a single node, although no interface shows it", () => {
    const cluster = clusterOn([], ["192.168.1.11"]);
    expect(listed(sideOf(cluster, { sourceAddress: "10.9.9.9" }))).toEqual(["node1 10.9.9.9"]);
  });

  test("have a node's address in the router's subnet", () => {
    const cluster = clusterOn(["10.0.0.0/24", "192.168.1.0/24"], ["10.0.0.11", "192.168.1.11"]);
    expect(listed(sideOf(cluster, {}))).toEqual(["node1 192.168.1.11"]);
  });

  test("are the same for RouterOS and VyOS, with the peer's settings", () => {
    const { routeros, vyos } = sideOf(twoNodes(), { password: "s3cret", ebgpMultiHop: true });
    expect(routeros).toMatch(/remote.address=192.168.1.12 remote.as=64500 .*\n.*"PASSWORD" multihop=yes/);
    expect(vyos).toMatch(/ebgp-multihop 255\n.*neighbor 192.168.1.12 remote-as 64500/s);
  });
});
