import { describe, expect, test } from "bun:test";
import { announcement, configOf, facts, TestCluster } from "#core/cluster/testing/mod.ts";
import { Observer } from "#core/incidents/mod.ts";
import { explain } from "./explain.ts";
import { forecastOf } from "./forecast/forecast.ts";
import { overview } from "./overview.ts";
import { serviceRow } from "./services.ts";

const pool = configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.9"] });
const onLan = { ...facts(), interfaces: [{ name: "eth0", connected: ["192.0.2.0/24"] }] };
const outside = { keepConnectionsMs: 1, avoidsDeadNodes: true };
const inside = { ...outside, avoidsInsideCluster: true };
const traefik = { "app.kubernetes.io/name": "traefik" };
const marking = [{ type: "settingNotReady" }, { type: "controllers", nodes: ["a", "b"] }];
const onlyOurs = { type: "watchedEndpoints", areAll: false, ownNamespace: "metallb-system" };
const podsOf = (service, ready, more = {}) => ({
  type: "endpoints",
  service: `default/${service}`,
  endpoints: [..."abc"].map((nodeName) => ({
    addresses: ["x"],
    nodeName,
    canServe: ready.includes(nodeName),
  })),
  ready: ready.length,
  ...more,
});

/** The nodes a, b and c each run a Pod of an ingress, and a announces it. The Service `app` has only a cluster IP. */
function running({ netAdmin = undefined, app = {}, pods = "abc", labels = traefik, events = [] }) {
  const cluster = new TestCluster();
  const report = (node, more = {}) =>
    cluster.speaker(node, {
      ...{ facts: onLan, netAdmin, absences: [] },
      announcements: node === "a" ? [announcement("192.0.2.1")] : [],
      ...more,
    });
  for (const name of "abc") cluster.node(name, { internalIPs: [name] });
  for (const name of "abc") report(name);
  cluster.configure(pool, configOf("L2Advertisement", "all", {})).lead();
  cluster.send({ ...onlyOurs, areAll: true });
  cluster.service("web", { labels, selector: labels, externalTrafficPolicy: "Local" }, [..."abc"]);
  cluster.service("app", { type: "ClusterIP", selector: { app: "app" }, ...app }, [...pods]);
  for (const event of events) cluster.send(event);
  const kill = (startedAt = 0) => {
    const members = [{ node: "c", address: "c", state: "dead", since: startedAt, isNodeDead: true }];
    for (const name of "ab")
      report(name, { members, absences: [{ node: "c", startedAt, isNodeDead: true }] });
    return cluster.silence("c");
  };
  return Object.assign(cluster, { kill, report });
}

const problemOf = ({ state }) =>
  overview(state).problems.find(({ code }) => code === "ingress.dead-backends");
const costOfC = ({ state }) => {
  const { cause, seconds = "∞" } =
    forecastOf(state, ["default"]).nodes.find(({ node }) => node === "c")?.costs[0] ?? {};
  return cause && `${cause} ${seconds}`;
};

// biome-ignore format: a table
test.each([
  ["the default settings", {}, "dead-backends 55", true],
  ["the only API server on that node", { events: [{ type: "apiServers", addresses: ["c"] }] }, "dead-backends ∞", true],
  ["speakers that avoid only for their addresses", { netAdmin: outside, events: marking }, "dead-backends 3", true],
  ["speakers that avoid inside the cluster", { netAdmin: inside }, "failover 1", false],
  ["the same, and a headless Service", { netAdmin: inside, app: { clusterIPs: [] } }, "dead-backends 55", true],
  ["the same, and session affinity", { netAdmin: inside, app: { hasSessionAffinity: true } }, "dead-backends 55", true],
  ["the same, and Pods on the host network", { netAdmin: inside, events: [podsOf("app", "abc", { address: "a" })] }, "dead-backends 55", true],
  ["the same, and the application's only Pod", { netAdmin: inside, pods: "c" }, undefined, true],
  ["the same, and the only Pod of a LoadBalancer Service", { netAdmin: inside, pods: "c", app: { type: "LoadBalancer" } }, undefined, false],
  ["no backend on that node", { pods: "ab" }, undefined, false],
  ["a Service of the ingress's own Pods", { app: { selector: traefik } }, undefined, false],
  ["a Service of our own", { app: { namespace: "metallb-system" } }, undefined, false],
  ["a Service that is no ingress", { labels: { app: "web" } }, undefined, false],
  ["unknown endpoints", { pods: "", events: [onlyOurs] }, "dead-backends 55", true],
])("an ingress with %s", (_, setup, forecast, mayLose) => {
  const cluster = running(setup);
  expect(costOfC(cluster)).toBe(forecast);
  expect(problemOf(cluster)).toBeUndefined();
  expect(problemOf(cluster.kill()) !== undefined).toBe(mayLose);
});

test("the ingress may lose requests until the Pods are NotReady, and every view says so", () => {
  const cluster = running({}).kill();
  const why = { code: "ingress.dead-backends", params: { nodes: "c", service: "default/app" } };
  expect(problemOf(cluster)).toMatchObject({ why, effect: { mayLose: 1, services: ["default/web"] } });
  expect(overview(cluster.state).services).toMatchObject({ reachable: 1, losing: 1, mayLose: 1 });
  expect(serviceRow(cluster.state, "default/web")).toMatchObject({ mayLose: true, problem: { why } });
  expect(explain(cluster.state, "default/web").map((step) => step.why)).toContainEqual(why);
  expect(problemOf(cluster.send(podsOf("app", "ab")))).toBeUndefined();
});

describe("if the other Services' endpoints are not watched", () => {
  test("the ingress may lose requests until Kubernetes has given the node up", () => {
    const cluster = running({ pods: "", events: [onlyOurs, podsOf("web", "ab")] }).kill();
    expect(problemOf(cluster).why.code).toBe("ingress.unknown-backends");
    expect(problemOf(cluster.node("c", { isUnreachable: true }))).toBeUndefined();
  });

  test("it may do so until the watched endpoints have followed, where the controller sets Pods NotReady", () => {
    const cluster = running({ pods: "", events: [onlyOurs, ...marking] }).kill();
    expect(problemOf(cluster)).toBeDefined();
    expect(problemOf(cluster.send(podsOf("web", "ab")))).toBeUndefined();
  });
});

describe("the incident", () => {
  function observing(cluster) {
    const observer = new Observer();
    const observe = (seconds) => {
      for (let count = 0; count < seconds; count++)
        observer.observe(cluster.pass(1_000).state, cluster.state.now.wallMs);
      return observer.record.outages.map(({ code, startedAt, endedAt, isPartial }) => [
        code,
        startedAt,
        endedAt,
        isPartial,
      ]);
    };
    return observe;
  }

  test("lasts from the node's last heartbeat until its Pods are NotReady", () => {
    const cluster = running({});
    const observe = observing(cluster);
    observe(20);
    cluster.kill(19_500);
    observe(30);
    cluster.send(podsOf("app", "ab"));
    expect(observe(5)).toEqual([["ingress.dead-backends", 19_500, 51_000, true]]);
  });

  test.each([
    [
      "lasts as long as the only API server was away",
      { events: [{ type: "apiServers", addresses: ["c"] }] },
      200_000,
    ],
    ["lasts until Kubernetes has given the node up", {}, 75_000],
    ["has no outage if the speakers avoid the Pods", { netAdmin: inside }, undefined],
  ])("that no controller has seen %s", (_, setup, endedAt) => {
    const cluster = running(setup).pass(210_000);
    for (const name of "ab")
      cluster.report(name, {
        absences: [{ node: "c", startedAt: 20_000, endedAt: 200_000, isNodeDead: true }],
      });
    expect(observing(cluster)(10)).toEqual(endedAt ? [["ingress.dead-backends", 20_000, endedAt, true]] : []);
  });
});
