import { expect, test } from "bun:test";
import { announcement, configOf, facts, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { explain } from "./explain.ts";
import { overview } from "./overview.ts";
import { eventOfNode, Prediction } from "./prediction.ts";

const nodes = ["node1", "node2", "node3"];
const pool = configOf("IPAddressPool", "lan", { addresses: ["192.0.2.0/24"] });
const avoiding = { keepConnectionsMs: 0, avoidsDeadNodes: true };
const dead = { node: "node3", address: "node3", state: "dead", since: 0, isNodeDead: true };

function running(services, report = {}, objects = [configOf("L2Advertisement", "l2", {})]) {
  const cluster = new TestCluster();
  for (const node of nodes) cluster.speaker(node, { facts: facts("eth0"), ...report });
  cluster.configure(pool, ...objects).lead();
  for (const [name, podNodes, more] of services) cluster.service(name, more, podNodes);
  return cluster;
}

/** node3 is silent, and node1 announces everything. */
function afterDeath(services, report = {}) {
  const cluster = running(services)
    .silence("node3")
    .speaker("node2", { members: report.members ?? [dead] });
  const { groups } = cluster.state;
  const announcements = [...groups.services()].map((key) => announcement(groups.addressesOf(key)[0]));
  return cluster.speaker("node1", { announcements, members: [dead], ...report }).pass(10_000);
}

const ofPods = ({ state }) => overview(state).problems.filter(({ code }) => code.startsWith("pods."));
const stepsOf = ({ state }, name) =>
  explain(state, `default/${name}`).flatMap(({ why }) => (why.code.startsWith("pods.") ? why : []));

test("many Services are one problem with the largest share, and explain has each one's", () => {
  const many = Array.from({ length: 20 }, (_, index) => [`web-${index}`, nodes]);
  const cluster = afterDeath([...many, ["half", ["node1", "node3"]], ["safe", ["node1"]]]);
  expect(ofPods(cluster)).toMatchObject([
    { subject: "node3", why: { params: { percent: 50, by: "node1" } }, effect: { losing: 21, down: 0 } },
  ]);
  expect(overview(cluster.state).services.reachable).toBe(22);
  expect(stepsOf(cluster, "web-0")).toMatchObject([{ params: { percent: 33 } }]);
  expect(stepsOf(cluster, "safe")).toEqual([]);
});

test.each([
  ["pods.avoided", avoiding],
  ["pods.avoided", { ...avoiding, lacksDup: true }],
  ["pods.on-dead-node", { keepConnectionsMs: 0 }],
  ["pods.on-dead-node", { ...avoiding, problem: "nft is not installed" }],
  ["pods.on-dead-node", { ...avoiding, ebpfProxy: "Cilium" }],
])("%s if the announcer has %j", (code, netAdmin) => {
  const cluster = afterDeath([["web", nodes]], { netAdmin });
  expect(stepsOf(cluster, "web")).toMatchObject([{ code }]);
  expect(ofPods(cluster)).toHaveLength(code === "pods.avoided" ? 0 : 1);
});

test("a Service with session affinity loses requests until the reset delay is over", () => {
  const cluster = afterDeath(
    [
      ["web", nodes],
      ["sticky", nodes, { hasSessionAffinity: true }],
    ],
    { netAdmin: { ...avoiding, resetDelayMs: 12_000 } },
  );
  expect(stepsOf(cluster, "web")).toMatchObject([{ code: "pods.avoided" }]);
  expect(stepsOf(cluster, "sticky")).toMatchObject([{ code: "pods.on-dead-node", params: { percent: 33 } }]);
  expect(ofPods(cluster)).toMatchObject([{ effect: { losing: 1 } }]);
  expect(stepsOf(cluster.pass(3_000), "sticky")).toMatchObject([{ code: "pods.avoided" }]);
  expect(ofPods(cluster)).toEqual([]);
});

test.each([
  ["node1", undefined],
  ["node3", 100],
])("the loss follows the topology hints, if the announcer is to use the Pod on %s", (preferred, percent) => {
  const cluster = afterDeath([["web", nodes]]);
  const endpoints = nodes.map((nodeName) => {
    const hints = [{ nodes: [nodeName === preferred ? "node1" : "node2"], zones: [] }];
    return { addresses: [nodeName], nodeName, canServe: true, hints };
  });
  cluster.send({ type: "endpoints", service: "default/web", endpoints, ready: 3 });
  expect(ofPods(cluster)[0]?.why.params.percent).toBe(percent);
});

test("a node is not dead if only its speaker is gone, or if its speaker answers the controller", () => {
  const services = [
    ["web", nodes],
    ["db", ["node3"]],
  ];
  const withoutEvidence = afterDeath(services, { members: [{ ...dead, isNodeDead: undefined }] });
  for (const cluster of [withoutEvidence, afterDeath(services).speaker("node3")]) {
    expect(ofPods(cluster)).toEqual([]);
    expect(overview(cluster.state).services.reachable).toBe(2);
  }
});

test("the policy Local loses nothing, and a terminating Pod gets no requests", () => {
  const cluster = afterDeath([
    ["local", nodes, { externalTrafficPolicy: "Local" }],
    ["web", nodes],
  ]);
  const endpoints = cluster.state.services
    .get("default/web")
    .endpoints.map((each) => ({ ...each, isTerminating: each.nodeName === "node3" || undefined }));
  expect(ofPods(cluster.send({ type: "endpoints", service: "default/web", endpoints, ready: 3 }))).toEqual(
    [],
  );
});

test("Services whose ready Pods are all on dead nodes are down, also with NET_ADMIN", () => {
  const many = Array.from({ length: 20 }, (_, index) => [`db-${index}`, ["node3"]]);
  const cluster = afterDeath([...many, ["web", nodes]], { netAdmin: avoiding });
  expect(ofPods(cluster)).toMatchObject([{ code: "pods.all-on-dead-node", effect: { down: 20 } }]);
  expect(overview(cluster.state).services.reachable).toBe(1);
});

test("over BGP only the part of the nodes that do not avoid the Pods fails", () => {
  const peer = configOf("BGPPeer", "tor", { myASN: 64512, peerASN: 64513, peerAddress: "198.51.100.1" });
  const cluster = running([["web", nodes]], {}, [configOf("BGPAdvertisement", "bgp", {}), peer]);
  const routes = [{ prefix: "192.0.2.0/32", services: ["default/web"], peers: ["tor"], since: 0 }];
  const report = { routes, sessions: [session()], members: [dead] };
  cluster.silence("node3").speaker("node1", report);
  cluster.speaker("node2", { ...report, netAdmin: avoiding });
  expect(ofPods(cluster)).toMatchObject([{ why: { params: { percent: 17, by: "node1" } } }]);
});

test.each([
  ["fails", undefined, [50, 33]],
  ["fails", avoiding, []],
  ["drained", undefined, []],
])("what if a node %s, with %j: %j percent are lost", (event, netAdmin, percents) => {
  const services = [
    ["third", nodes],
    ["with-half", ["node1", "node3"]],
    ["safe", ["node1"]],
    ["gone", ["node3"]],
  ];
  const { state } = running(services, { netAdmin });
  const prediction = new Prediction(state, state.after(eventOfNode(state, "node3", event)));
  while (prediction.step());
  const { losses, withoutPods } = prediction.nodeOutcome("node3");
  expect(losses.map(({ percent }) => percent)).toEqual(percents);
  expect(withoutPods).toBe(event === "fails" ? 1 : 0);
});

const finding = { service: "default/db", address: "192.0.2.0", port: 80 };
const unanswered = { delivery: { failedServices: [], unanswered: [finding] } };
const notReadyOn = (...hosts) => ({
  type: "endpoints",
  service: "default/db",
  endpoints: hosts.map((nodeName) => ({ addresses: [nodeName], nodeName, canServe: false })),
  ready: 0,
});
const reasonsOf = ({ state }) => overview(state).problems.map(({ code, why }) => why?.code ?? code);

test("a dead node explains a failed check before and after its Pod is NotReady, and after the speaker has dropped it", () => {
  const cluster = afterDeath([["db", ["node3"]]], unanswered);
  const isAppBlamed = () =>
    explain(cluster.state, "default/db").some(({ why }) => why.code.startsWith("delivery."));
  expect([reasonsOf(cluster), isAppBlamed()]).toEqual([["pods.all-on-dead-node", "node.down"], false]);
  cluster.send(notReadyOn("node3"));
  expect([reasonsOf(cluster), isAppBlamed()]).toEqual([["node.down", "endpoints.on-dead-node"], false]);
  cluster.speaker("node1", { members: [dead] }).pass(20_000);
  expect([reasonsOf(cluster), isAppBlamed()]).toEqual([["node.down", "endpoints.on-dead-node"], false]);
  expect(overview(cluster.state).services.reachable).toBe(0);
});

test("a dead node explains a failed check while some requests go to its Pods", () => {
  expect(reasonsOf(afterDeath([["db", nodes]], unanswered))).toEqual(["node.down", "pods.on-dead-node"]);
});

test("a dead node does not explain a failure of the Pods on other nodes", () => {
  const avoided = afterDeath([["db", nodes]], { ...unanswered, netAdmin: avoiding });
  expect(reasonsOf(avoided)).toEqual(["node.down", "delivery.unanswered"]);
  const unready = afterDeath([["db", nodes, { selector: { app: "db" } }]]).send(notReadyOn("node2", "node3"));
  unready.speaker("node1", { members: [dead] }).pass(20_000);
  expect(reasonsOf(unready)).toEqual(["node.down", "endpoints.not-ready"]);
});

test.each([
  [{ isCordoned: true }, "node.down-drained", true],
  [{ annotations: { "metallb.io/drain": "true" } }, "node.down-drained", true],
  [{}, "node.down", undefined],
])("a stopped node with %j has the reason %s", (view, code, isDraining) => {
  const cluster = afterDeath([]).node("node3", view);
  expect(reasonsOf(cluster)).toEqual([code]);
  expect(overview(cluster.state).speakers.at(-1).isDraining).toBe(isDraining);
});
