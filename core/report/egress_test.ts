import { expect, test } from "bun:test";
import { configOf, facts, TestCluster } from "#core/cluster/testing/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { poolDetail } from "./pools.ts";
import { problems } from "./problems/views.ts";
import { serviceDetail } from "./services.ts";
import { tenantOf, visibleTo } from "./tenant.ts";

const [service, address] = ["default/mail", "192.0.2.1"];
const asking = { annotations: { "metallb.io/egress": "true" }, selector: { app: "mail" } };
const nodes = ["node1", "node2", "node3"];
const ports = { first: 1_024, last: 17_151 };
const counters = { since: 0, requests: 0, responses: 0, gratuitous: 0 };
const announcements = [
  { address, services: [service], protocol: "layer2", interfaces: [{ name: "eth0", mac: "" }], ...counters },
];

function report(cluster: TestCluster, node: string, entry?: object, more: object = {}): TestCluster {
  return cluster.speaker(node, {
    facts: { ...facts("eth0"), isTruncated: true, hasNetAdmin: true },
    announcements: node === "node1" ? announcements : [],
    egress: entry && [{ service, address, pods: 1, ...entry }],
    ...more,
  });
}

function running(view: object = asking, allows = "true"): TestCluster {
  const cluster = new TestCluster();
  for (const node of nodes) report(cluster, node);
  const pool = configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.9"] });
  const metadata = { ...pool.metadata, annotations: { "metallb.io/allow-egress": allows } };
  return cluster
    .configure({ ...pool, metadata }, configOf("L2Advertisement", "all", {}))
    .lead()
    .service("mail", view, nodes)
    .pass(60_000);
}

const codes = ({ state }: TestCluster) => problems(state).map(({ code }) => code);
const rows = ({ state }: TestCluster) => serviceDetail(state, service).egress.nodes;
const noPath = (node: string) => ({
  pods: 0,
  why: reason("egress.no-path", { service, node, announcer: "node1" }),
});

test("only a node with an answered flow counts as answered", () => {
  const cluster = running();
  report(cluster, "node1", { ports, flows: 5, answered: 4 });
  report(cluster, "node2", { flows: 2, answered: 0 }).pass(60_000);
  expect(rows(cluster)).toEqual([
    { node: "node1", address, result: "answered", pods: 1, ports, flows: 5, answered: 4 },
    { node: "node2", address, result: "unproven", pods: 1, ports: "kept", flows: 2, answered: 0 },
    { node: "node3", address, result: "unreported" },
  ]);
  expect(codes(cluster)).toEqual([]);
  expect(poolDetail(cluster.state, "lan").policies.allowsEgress).toBe(true);
  report(cluster, "node1", { pods: 0, flows: 5, answered: 4 });
  expect(rows(cluster)[0]).toEqual({ node: "node1", address, result: "unproven", pods: 0 });
});

test("a Service that does not ask has no egress", () =>
  expect(serviceDetail(running({}).state, service).egress).toBeUndefined());

test.each([
  ["egress.not-allowed", asking, "false"],
  ["egress.not-allowed", { ...asking, annotations: { "kube-vip.io/egress": "true" } }, "false"],
  ["egress.no-selector", { ...asking, selector: {} }, "true"],
])("the objects show %s, and the Service stays reachable", (code, view, allows) => {
  const cluster = running(view, allows);
  expect(codes(cluster)).toEqual([code]);
  expect(serviceDetail(cluster.state, service)).toMatchObject({
    isReachable: true,
    egress: { why: { code } },
  });
});

test("a speaker's fault is a problem when it has lasted, and one for all nodes", () => {
  const cluster = running();
  for (const node of ["node2", "node3"]) report(cluster, node, noPath(node));
  expect(rows(cluster)[1]).toMatchObject({ result: "failed", why: { code: "egress.no-path" } });
  expect(codes(report(cluster.pass(40_000), "node2", noPath("node2")))).toEqual([]);
  expect(cluster.state.nextDeadline()).toBeLessThan(106_000);
  expect(problems(cluster.pass(5_000).state)).toMatchObject([
    { code: "egress.no-path", nodes: ["node2", "node3"], why: { params: { node: "node2, node3" } } },
  ]);
  report(cluster, "node3", { ports });
  expect(codes(report(cluster, "node2", noPath("node2"), { startedAt: 1 }))).toEqual([]);
});

test("rules that fail on the announcer are the only problem", () => {
  const cluster = report(running(), "node2", noPath("node2"));
  report(cluster, "node1", undefined, { netAdmin: { keepConnectionsMs: 0, problem: "no nft" } });
  expect(codes(cluster.pass(45_000))).toEqual(["connections.rules-fail"]);
});

test("several flows without any reply are a problem until one is answered", () => {
  const cluster = report(running(), "node2", { ports, flows: 3, answered: 0 });
  expect(codes(cluster)).toEqual([]);
  expect(codes(cluster.pass(45_000))).toEqual(["egress.unanswered"]);
  expect(codes(report(cluster, "node2", { ports, flows: 4, answered: 1 }))).toEqual([]);
});

test("a node needs a speaker with NET_ADMIN, but may be without one while it is replaced", () => {
  const unable = { facts: { ...facts("eth0"), isTruncated: true } };
  expect(codes(report(running(), "node2", undefined, unable))).toEqual(["egress.no-right"]);
  const cluster = running().send({ type: "speakerPod", pod: "speaker-node2" });
  expect(codes(cluster)).toEqual([]);
  expect(codes(cluster.pass(10_000))).toEqual(["egress.no-right"]);
  expect(codes(cluster.speaker("node2"))).toEqual([]);
});

test("without a ready Pod it is announced, and down", () => {
  const endpoints = [{ addresses: ["10.1.0.2"], nodeName: "node1", canServe: false }];
  const cluster = running().send({ type: "endpoints", service, endpoints, ready: 0 });
  expect(codes(cluster)).toEqual(["announce.no-endpoints"]);
  for (const state of [cluster.state, cluster.state.after()])
    expect(serviceDetail(state, service)).toMatchObject({
      announcers: [{ node: "node1" }],
      isReachable: false,
      health: "down",
    });
});

test("a tenant sees all of it", () => {
  const why = reason("egress.two-services", { service, node: "node2", pod: "10.1.0.2", other: "default/a" });
  const { state } = report(running(), "node2", { why });
  const detail = serviceDetail(state, service);
  expect(visibleTo(tenantOf(state, ["default"]), detail).egress).toEqual(detail.egress);
});
