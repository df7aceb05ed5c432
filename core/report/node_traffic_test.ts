import { expect, test } from "bun:test";
import { configOf, facts, TestCluster } from "#core/cluster/testing/mod.ts";
import { clusterTraffic } from "./node_traffic.ts";

const pinned = (address) => ({ "metallb.io/loadBalancerIPs": address, "metallb.io/allow-shared-ip": "key" });

/** The Service `sN` has the address 192.0.2.N. */
function clusterWithServices(): TestCluster {
  const cluster = new TestCluster();
  cluster.configure(configOf("IPAddressPool", "public", { addresses: ["192.0.2.0/24"] })).lead();
  for (const n of [1, 2, 3, 4]) cluster.service(`s${n}`, { annotations: pinned(`192.0.2.${n}`) });
  return cluster;
}

/** The speaker's reading at `second`. The address 192.0.2.N has had the rates `[received, sent]` in bit/s since second 0. */
function read(cluster, node, second, rates, more = {}): void {
  const traffic = Object.entries(rates).map(([n, [received, sent]]) => ({
    ...{ address: `192.0.2.${n}`, bytesReceived: (received * second) / 8, bytesSent: (sent * second) / 8 },
    ...{ packetsReceived: 0, packetsSent: 0, connections: 0, packetsPassedOn: 0 },
  }));
  cluster.speaker(node, { traffic, trafficAt: second * 1_000, ...more });
}

function count(cluster, node, rates, more = {}): void {
  for (const second of [0, 16]) read(cluster, node, second, rates, more);
}

const nodesOf = ({ state }) => clusterTraffic(state).nodes;

test("a node has the sum of all its addresses, and names the three busiest with their direction", () => {
  const cluster = clusterWithServices();
  count(cluster, "node1", { 1: [1, 2], 2: [900, 20], 3: [10, 30], 4: [5, 70] });
  const [row] = nodesOf(cluster);
  expect(row).toMatchObject({ node: "node1", receivedBitsPerSecond: 916, sentBitsPerSecond: 122 });
  expect(row.addresses.map(({ services }) => services)).toEqual([
    ["default/s2"],
    ["default/s4"],
    ["default/s3"],
  ]);
  expect(row.addresses.slice(0, 2)).toMatchObject([
    { address: "192.0.2.2", receivedBitsPerSecond: 900, sentBitsPerSecond: 20, direction: "received" },
    { address: "192.0.2.4", receivedBitsPerSecond: 5, sentBitsPerSecond: 70, direction: "sent" },
  ]);
});

test("nodes are sorted by their busier direction, which also sets the scale", () => {
  const cluster = clusterWithServices();
  count(cluster, "node10", {});
  count(cluster, "node1", { 1: [600, 600] });
  count(cluster, "node2", { 2: [10, 900] });
  count(cluster, "node3", {});
  expect(nodesOf(cluster).map(({ node }) => node)).toEqual(["node2", "node1", "node3", "node10"]);
  expect(clusterTraffic(cluster.state).highestBitsPerSecond).toBe(900);
});

test("the rates stay between two readings, and fall to zero when the traffic ends", () => {
  const cluster = clusterWithServices();
  count(cluster, "node1", { 1: [800, 8] });
  read(cluster, "node1", 16, { 1: [800, 8] });
  expect(nodesOf(cluster)).toMatchObject([{ receivedBitsPerSecond: 800 }]);
  read(cluster, "node1", 32, { 1: [400, 4] });
  expect(nodesOf(cluster)).toMatchObject([{ receivedBitsPerSecond: 0, sentBitsPerSecond: 0, addresses: [] }]);
});

test("a node has no rates without NET_ADMIN, before its second reading, and after its speaker has restarted", () => {
  const cluster = clusterWithServices().speaker("node1");
  read(cluster, "node2", 16, { 1: [800, 8] });
  count(cluster, "node3", { 2: [800, 8] });
  read(cluster, "node3", 32, { 2: [8, 8] }, { startedAt: 20_000 });
  expect(clusterTraffic(cluster.state)).toEqual({ nodes: [], highestBitsPerSecond: 0, uncountedNodes: 3 });
});

test("a node whose speaker stops answering keeps its last rates, and says how old they are", () => {
  const cluster = clusterWithServices().pass(16_000);
  count(cluster, "node1", { 1: [800, 8] });
  expect(nodesOf(cluster)[0].staleSince).toBeUndefined();
  cluster.pass(5_000).silence("node1");
  expect(nodesOf(cluster)).toMatchObject([{ receivedBitsPerSecond: 800, staleSince: 16_000 }]);
});

test("a dead node is left out", () => {
  const cluster = clusterWithServices();
  const member = (node, more) => ({ node, address: node, state: "alive", since: 0, ...more });
  const members = [member("node1", { state: "dead", isNodeDead: true }), member("node2"), member("node3")];
  count(cluster, "node1", { 1: [800, 8] });
  cluster.silence("node1");
  for (const node of ["node2", "node3"]) count(cluster, node, {}, { members });
  expect(clusterTraffic(cluster.state)).toMatchObject({
    nodes: [{ node: "node2" }, { node: "node3" }],
    uncountedNodes: 0,
  });
});

test("a shared address is listed once, with all its Services", () => {
  const cluster = clusterWithServices();
  const ports = [{ name: "", protocol: "TCP", port: 443 }];
  cluster.service("a", { annotations: pinned("192.0.2.1"), ports });
  count(cluster, "node1", { 1: [800, 8] });
  expect(nodesOf(cluster)[0].addresses).toMatchObject([{ services: ["default/a", "default/s1"] }]);
});

test("the next holder of an address is not named for the traffic of the former one", () => {
  const cluster = clusterWithServices();
  count(cluster, "node1", { 1: [800, 8] });
  cluster
    .send({ type: "service", service: "default/s1" })
    .service("next", { annotations: pinned("192.0.2.1") });
  expect(nodesOf(cluster)).toMatchObject([{ receivedBitsPerSecond: 800, addresses: [] }]);
  read(cluster, "node1", 32, { 1: [800, 8] });
  expect(nodesOf(cluster)).toMatchObject([{ receivedBitsPerSecond: 800, addresses: [] }]);
});

test("a node's network fault is part of its row", () => {
  const cluster = clusterWithServices();
  const networks = [{ subnet: "192.0.2.0/24", interface: "eth1", fault: "no-carrier" }];
  count(cluster, "node1", { 1: [800, 8] }, { facts: { ...facts(), networks } });
  count(cluster, "node2", {}, { facts: facts() });
  const codes = nodesOf(cluster).map(({ networkFault }) => networkFault?.why.code);
  expect(codes).toEqual(["network.no-carrier", undefined]);
});
