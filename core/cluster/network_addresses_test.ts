import { expect, test } from "bun:test";
import { configOf, facts, TestCluster } from "./testing/mod.ts";

const pool = (...addresses: string[]) => configOf("IPAddressPool", "lan", { addresses });
const lan = pool("192.0.2.1-192.0.2.3");
const on = (name: string, ...addresses: string[]) => ({
  interfaces: [{ name, mac: "", isUsable: name === "eth0", addresses }],
});
const gateway = { gateways: ["192.0.2.1"] };
const addressOf = ({ state }: TestCluster, name = "web") =>
  state.allocations.decision(`default/${name}`).addresses.join();
const leading = (...objects: object[]) => new TestCluster().configure(...objects).lead();

test.each([
  ["a gateway", gateway, "192.0.2.2"],
  ["an address on a card", on("eth0", "192.0.2.1"), "192.0.2.2"],
  ["an address on the loopback", on("lo", "192.0.2.1"), "192.0.2.2"],
  ["nothing that kube-proxy has put on kube-ipvs0", on("kube-ipvs0", "192.0.2.1"), "192.0.2.1"],
])("allocation skips %s, whether the pool, the report or the lead comes last", (_, report, expected) => {
  const clusters = [
    leading(lan).speaker("node1", report).service("web"),
    leading().speaker("node1", report).service("web").configure(lan),
    new TestCluster().configure(lan).service("web").speaker("node1", report).lead(),
  ];
  expect(clusters.map((cluster) => addressOf(cluster))).toEqual([expected, expected, expected]);
});

test("without any speaker, it skips InternalIPs and the routers that the configuration names", () => {
  const returning = configOf("IPAddressPool", "other", { addresses: ["192.0.2.64/28"] });
  returning.metadata.annotations = { "metallb.io/return-via": "192.0.2.2" };
  const peer = configOf("BGPPeer", "tor", { myASN: 1, peerASN: 2, peerAddress: "192.0.2.3" });
  const cluster = leading(pool("192.0.2.1-192.0.2.9"), returning, peer).node("node1", {
    internalIPs: ["192.0.2.1"],
  });
  expect(addressOf(cluster.service("web"))).toBe("192.0.2.4");
});

test("a prediction skips the same addresses", () => {
  const cluster = leading().speaker("node1", gateway).service("web");
  const predicted = cluster.state.after(cluster.configuration(lan));
  expect(predicted.allocations.decision("default/web").addresses).toEqual(["192.0.2.2"]);
});

test("a Service gets a node's address if it asks for it, and so does one that shares it", () => {
  const asking = (port: number) => ({
    annotations: { "metallb.io/loadBalancerIPs": "192.0.2.1", "metallb.io/allow-shared-ip": "key" },
    ports: [{ name: "", protocol: "TCP", port }],
  });
  const cluster = leading(lan).speaker("node1", on("eth0", "192.0.2.1"));
  cluster.service("web", asking(80)).service("mail", asking(25));
  expect([addressOf(cluster), addressOf(cluster, "mail")]).toEqual(["192.0.2.1", "192.0.2.1"]);
});

test.each([
  ["a node's address", on("eth0", "192.0.2.1"), "192.0.2.1"],
  ["the gateway", gateway, ""],
])("a range that has only %s", (_, report, expected) => {
  const cluster = leading(pool("192.0.2.1/32")).speaker("node1", report);
  expect(addressOf(cluster.service("web"))).toBe(expected);
});

test("a Service keeps such an address, also under a new leader, but does not get it back", () => {
  const cooling = pool("192.0.2.1-192.0.2.3");
  cooling.metadata.annotations = { "metallb.io/reuse-after": "1h" };
  const cluster = leading(cooling).service("web").speaker("node1", gateway);
  cluster.send({ type: "role", role: "standby" }).lead();
  expect(addressOf(cluster)).toBe("192.0.2.1");
  expect(cluster.state.allocations.unmetSettings("default/web")).toEqual([]);
  cluster.send({ type: "service", service: "default/web" });
  expect(addressOf(cluster.service("web"))).toBe("192.0.2.2");
});

/** kube-vip has the first address, and the Service "web" waits for one. */
function exhausted(): TestCluster {
  const cluster = leading(lan).speaker("node1", on("eth0", "192.0.2.1"));
  return cluster.service("first").service("second").service("web");
}

test("a waiting Service gets an address a minute after it has left the nodes", () => {
  const cluster = exhausted();
  expect(cluster.state.allocations.decision("default/web").pending).toMatchObject({
    code: "pool.exhausted-kept-back",
    params: { used: 2, reserved: 1 },
  });
  expect(addressOf(cluster.speaker("node1", on("eth0")).pass(59_000))).toBe("");
  expect(cluster.state.nextDeadline()).toBeLessThanOrEqual(60_000);
  expect(addressOf(cluster.pass(1_000))).toBe("192.0.2.1");
});

test("it does not get one that moves to another node, or whose speaker is away", () => {
  const moved = exhausted()
    .speaker("node1", on("eth0"))
    .pass(5_000)
    .speaker("node2", on("eth0", "192.0.2.1"));
  const silent = exhausted().silence("node1");
  const deleted = exhausted().send({ type: "speakerPod", pod: "speaker-node1" });
  expect([moved, silent, deleted].map((cluster) => addressOf(cluster.pass(600_000)))).toEqual(["", "", ""]);
});

test("the addresses of a deleted Node become free", () => {
  expect(addressOf(exhausted().send({ type: "node", name: "node1" }).pass(60_000))).toBe("192.0.2.1");
});

const inSubnet = (address: string, ...connected: string[]) => ({
  ...on("eth0", address),
  facts: { ...facts(), interfaces: [{ name: "eth0", connected }] },
});

test.each([
  ["the network address", "192.0.2.64-192.0.2.65", inSubnet("192.0.2.70", "192.0.2.64/26"), "192.0.2.65"],
  [
    "the broadcast address",
    "192.0.2.127-192.0.2.128",
    inSubnet("192.0.2.70", "192.0.2.64/26"),
    "192.0.2.128",
  ],
  ["the anycast address", "fd00:1::/125", inSubnet("fd00:1::11", "fd00:1::/64"), "fd00:1::1"],
  ["nothing in a /31", "192.0.2.0-192.0.2.2", inSubnet("192.0.2.1", "192.0.2.0/31"), "192.0.2.0"],
  ["nothing in a route to the link", "192.0.2.8/29", inSubnet("10.0.0.1", "192.0.2.8/29"), "192.0.2.8"],
])("allocation skips %s of the nodes' subnet", (_, range, report, expected) => {
  const family = range.includes(":") ? { clusterIPs: ["fd00::1"], ipFamilies: ["IPv6"] } : {};
  expect(addressOf(leading(pool(range)).speaker("node1", report).service("web", family))).toBe(expected);
});
