import { expect, test } from "bun:test";
import { announcement, configOf, facts, TestCluster } from "#core/cluster/testing/mod.ts";
import { networkMap, serviceMap } from "./network_map.ts";
import { overview } from "./overview.ts";

const nodes = ["node1", "node2", "node3"];

function servedByAll() {
  const cluster = new TestCluster();
  for (const [index, node] of nodes.entries()) {
    const interfaces = [{ name: "eth0", connected: ["192.0.2.0/24"] }];
    cluster.node(node, { internalIPs: [`192.0.2.${101 + index}`] }).speaker(node, {
      facts: { ...facts(), interfaces, hasNetAdmin: true, passesOn: true },
      announcements: node === "node2" ? [announcement("192.0.2.1")] : [],
    });
  }
  return cluster
    .configure(
      configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1/32"] }),
      configOf("L2Advertisement", "l2", {}),
    )
    .lead()
    .service("web", { annotations: { "metallb.io/serve-from": "all-nodes" } }, nodes);
}

test("the map of a Service marks its announcer", () => {
  const boxes = serviceMap(servedByAll().state, "default/web").nodes;
  expect(boxes.filter(({ isAnnouncer }) => isAnnouncer).map(({ name }) => name)).toEqual(["node2"]);
});

test("the map of a Service names its Pods, unless a name is missing", () => {
  const cluster = servedByAll();
  const endpoints = [{ addresses: ["a"], nodeName: "node1", canServe: true, count: 2 }];
  const shown = (...pods: string[]) => {
    cluster.send({ type: "endpoints", service: "default/web", endpoints, ready: 2, pods });
    return serviceMap(cluster.state, "default/web").pods.map(({ name, podNames, amount }) => [
      name,
      podNames,
      amount,
    ]);
  };
  expect(shown("web-a node1")).toEqual([["node1", undefined, 2]]);
  // One slice for each family.
  expect(shown("web-b node1,web-a node1", "web-a node1,web-b node1")).toEqual([
    ["node1", ["web-a", "web-b"], 2],
  ]);
  expect(networkMap(cluster.state).pods[0].podNames).toBeUndefined();
});

test.each([
  [0, undefined],
  [30_000, "node1"],
])("a handover %d ms after a cut-off node's return shows as a move from %p", (ms, shown) => {
  const absences = [{ node: "node2", startedAt: 0, endedAt: 10_000 }];
  const cluster = servedByAll();
  cluster
    .speaker("node3", { members: [{ node: "node1", state: "alive" }] })
    .silence("node1")
    .pass(10_000)
    .speaker("node1", { absences })
    .pass(ms);
  const moves = [{ at: 10_000 + ms, address: "192.0.2.1", from: "node1", to: "node2" }];
  expect(networkMap(cluster.speaker("node1", { absences, moves }).state).services[0].movedFrom).toBe(shown);
});

test.each([
  [{ fault: "no-carrier" }, "failing", "network.no-carrier"],
  [{ fault: "unreachable" }, "failing", "network.unreachable"],
  [{ fault: "packet-loss" }, "failing", "network.packet-loss"],
  [{ fault: "no-gateway" }, "failing", "network.no-gateway"],
  [{ sharedFault: "no-carrier" }, "failing", "network.no-carrier"],
  [{ sharedFault: "no-gateway" }, "partial", "network.shared-fault"],
  [{ fault: "not-connected" }, "good", undefined],
])("the map, the speakers and the problems agree about a node with %j", (fault, boxState, code) => {
  const cluster = servedByAll();
  const shownWith = (networks) => {
    const { state } = cluster.speaker("node1", { facts: { ...facts(), networks } });
    const { problems, speakers } = overview(state);
    return [
      networkMap(state).nodes.find(({ name }) => name === "node1").state,
      speakers[0].networkFault?.why.code,
      problems.find(({ kind }) => kind === "network-fault")?.code,
    ];
  };
  expect(shownWith([{ subnet: "192.0.2.0/24", interface: "eth0", ...fault }])).toEqual([
    boxState,
    code,
    code,
  ]);
  expect(shownWith([])).toEqual(["good", undefined, undefined]);
});

test("no line leads from a LAN to a node that is cut off from it", () => {
  const interfaces = [{ name: "eth0", connected: ["192.0.2.0/24"] }];
  const networks = [{ subnet: "192.0.2.0/24", interface: "eth0", fault: "unreachable" }];
  const { state } = servedByAll().speaker("node1", { facts: { ...facts(), interfaces, networks } });
  const lines = networkMap(state).lines.filter(({ kind }) => kind === "lan");
  expect(lines.map(({ to }) => to)).toEqual(["node:node2", "node:node3"]);
});
