import { expect, test } from "bun:test";
import { configOf, facts, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { forecastOf } from "./forecast/forecast.ts";
import { detectedProblems } from "./problems/explained.ts";
import { serviceRow } from "./services.ts";

const now = 1_000_000;
const report = {
  facts: facts(),
  announcements: [],
  sessions: [session()],
  routes: [{ prefix: "192.0.2.1/32", services: ["default/web"], peers: ["tor"] }],
};
const container = (createdAt, exitCode) => ({
  container: {
    part: "speaker",
    createdAt,
    isRunning: true,
    lastEnd: exitCode >= 0 ? { exitCode, at: now } : undefined,
  },
});

/** The speaker of node c stops answering, and its Pod is as given. */
function afterStop({
  pod,
  enableGracefulRestart = true,
  node = {},
  isDead = true,
  state = "left",
  problem,
  sessions = report.sessions,
}) {
  const cluster = new TestCluster().pass(now);
  cluster.configure(
    configOf("IPAddressPool", "public", { addresses: ["192.0.2.1/32"] }),
    configOf("BGPPeer", "tor", { myASN: 1, peerASN: 2, peerAddress: "10.0.0.1", enableGracefulRestart }),
    configOf("BGPAdvertisement", "all", {}),
  );
  cluster
    .lead()
    .service("web", {}, ["a", "b"])
    .node("c", node)
    .speaker("c", { ...report, sessions });
  const view = { name: "speaker-c", nodeName: "c", podIP: "c", ready: true, ...pod };
  cluster.send({ type: "speakerPod", pod: view.name, view }).silence("c", problem);
  const members = [{ node: "c", state, isNodeDead: isDead || undefined }];
  for (const name of "ab") cluster.speaker(name, { ...report, members });
  return cluster;
}

const affected = ({ state }) =>
  detectedProblems(state).find(({ code }) => code === "bgp.stale-routes")?.services;

test.each([
  ["its Pod is being deleted", { endsAt: now }],
  ["its new Pod starts", container(now)],
  ["its speaker has crashed", container(0, 137)],
])("the routes to a node that dies while %s are reported for 120 s", (_, pod) => {
  const cluster = afterStop({ pod });
  expect(affected(cluster.pass(119_000))).toEqual(["default/web"]);
  expect(affected(cluster.pass(2_000))).toBeUndefined();
});

test.each([
  ["the node runs", { pod: { endsAt: now }, isDead: false }],
  ["the peer has no graceful restart", { pod: { endsAt: now }, enableGracefulRestart: false }],
  ["the node has announced its shutdown", { pod: { endsAt: now }, node: { isShuttingDown: true } }],
  ["the speaker has withdrawn its routes", { pod: container(0, 0) }],
  ["the new speaker had its session", { pod: container(now - 20_000) }],
])("no stale routes are reported if %s", (_, given) => {
  expect(affected(afterStop(given))).toBeUndefined();
});

test.each([
  ["has not read its configuration yet", []],
  ["still waits for its session", [session({ state: "Connect" })]],
])("the routes to a node that dies are reported if its new speaker %s", (_, sessions) => {
  expect(affected(afterStop({ pod: container(now - 20_000), sessions }))).toEqual(["default/web"]);
});

const killed = { pod: container(0), isDead: false, state: "dead" };

test("the routes of a speaker that was killed with its kubelet are reported after 10 s, until 120 s", () => {
  const cluster = afterStop(killed);
  expect(affected(cluster.pass(9_000))).toBeUndefined();
  expect(affected(cluster.pass(2_000))).toEqual(["default/web"]);
  expect(affected(cluster.pass(110_000))).toBeUndefined();
});

test.each([
  ["the speaker has left in order", { state: "left" }],
  ["the node does not answer at all", { problem: "no answer within 10 s" }],
  ["only a firewall refuses the controller", { state: "alive" }],
  ["the kubelet has noticed", { pod: container(0, 137) }],
])("a silent speaker does not count as killed with its kubelet if %s", (_, given) => {
  expect(affected(afterStop({ ...killed, ...given }).pass(20_000))).toBeUndefined();
});

test("the forecast has the restart time for a node whose speaker restarts", () => {
  const { nodes } = forecastOf(afterStop({ pod: { endsAt: now }, isDead: false }).state);
  expect(nodes[2].costs).toMatchObject([{ cause: "stale-routes", seconds: 120 }]);
});

const isLosing = ({ state }) => serviceRow(state, "default/web").isLosing;

test("a Service loses requests for as long as the forecast has said, after a node without BFD has died", () => {
  const cluster = afterStop({ pod: {}, state: "dead", sessions: [session({ holdTimeMs: 30_000 })] });
  expect(isLosing(cluster.pass(29_000))).toBe(true);
  expect(isLosing(cluster.pass(2_000))).toBeUndefined();
});

test("a Service loses requests while a session outlives its card's carrier", () => {
  const cluster = afterStop({ pod: {}, isDead: false, state: "alive" });
  const sessions = [session({ routes: [{ state: "sent", nextHops: ["10.0.0.3"] }] })];
  const card = { name: "eth1", addresses: ["10.0.0.3"] };
  expect(isLosing(cluster.speaker("c", { ...report, sessions, interfaces: [card] }))).toBeUndefined();
  const interfaces = [{ ...card, unusable: "no-carrier" }];
  expect(isLosing(cluster.speaker("c", { ...report, sessions, interfaces }))).toBe(true);
});

test("a Service loses requests until the router's hold timer has expired too", () => {
  const sessions = [session({ state: "Active", downSince: now, hasTimedOut: true, flaps: 1 })];
  const cluster = afterStop({ pod: {}, isDead: false, state: "alive" }).speaker("c", {
    ...report,
    sessions,
    routes: [],
  });
  expect(isLosing(cluster.pass(29_000))).toBe(true);
  expect(isLosing(cluster.pass(2_000))).toBeUndefined();
});
