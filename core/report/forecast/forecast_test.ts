import { expect, test } from "bun:test";
import { announcement, configOf, facts, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { withPreventable } from "#core/incidents/mod.ts";
import { countWork } from "#core/table/testing/mod.ts";
import { overview } from "../overview.ts";
import { forecastOf } from "./forecast.ts";

const pool = configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.9"] });
const profile = { netAdmin: { keepConnectionsMs: 1, resetDelayMs: 5_000, avoidsDeadNodes: true } };
const avoidingInside = { netAdmin: { ...profile.netAdmin, avoidsInsideCluster: true } };
const apiOn = (...addresses: string[]) => ({ type: "apiServers", addresses });
const marks = [{ type: "settingNotReady" }, { type: "controllers", nodes: ["b", "c"] }];
const local = { externalTrafficPolicy: "Local" };
const podNamed = (name: string, service = "default/web") => ({
  type: "endpoints",
  service,
  endpoints: [{ addresses: ["x"], nodeName: "b", canServe: true }],
  ready: 1,
  pods: [`${name} b`],
});
const statefulPods = {
  ...podNamed("web-0"),
  endpoints: [..."bc"].map((nodeName) => ({ addresses: ["x"], nodeName, canServe: true })),
  ready: 2,
  pods: ["web-0 b,web-1 c"],
};
const otherProxy = { "service.kubernetes.io/service-proxy-name": "other" };
const stateless = (deployment: object, service = "default/web") => ({
  type: "workloads",
  byService: { [service]: { hasStorage: false, deployment: { replicas: 1, ...deployment } } },
});
const k3s = { "node.kubernetes.io/instance-type": "k3s" };
const bgp = (bfd?: string) => ({
  objects: [
    configOf("BGPAdvertisement", "all", {}),
    configOf("BFDProfile", "fast", {}),
    configOf("BGPPeer", "tor", {
      myASN: 1,
      peerASN: 2,
      peerAddress: "10.0.0.1",
      holdTime: "45s",
      bfdProfile: "fast",
    }),
  ],
  report: {
    ...profile,
    announcements: [],
    sessions: [session({ bfd })],
    routes: [{ prefix: "192.0.2.1/32", services: ["default/web"], peers: ["tor"] }],
  },
});

/** The nodes a, b and c, of which a announces `web`. */
function clusterWith({
  pods = "bc",
  report = profile,
  service = {},
  ad = {},
  objects = undefined,
  events = [],
  labels = {},
}) {
  const cluster = new TestCluster();
  for (const name of "abc") cluster.node(name, { labels: { name, ...labels }, internalIPs: [name] });
  cluster.configure(pool, ...(objects ?? [configOf("L2Advertisement", "all", ad)])).lead();
  cluster.service("web", { selector: { app: "web" }, ...service }, [...pods]);
  for (const name of "abc") {
    const own = { ...facts(), interfaces: [{ name: `eth-${name}`, connected: ["192.0.2.0/24"] }] };
    cluster.speaker(name, {
      facts: own,
      announcements: name === "a" ? [announcement("192.0.2.1")] : [],
      ...report,
    });
  }
  for (const event of events) cluster.send(event);
  return cluster;
}

const brief = ({ costs }) =>
  costs.map(({ cause, seconds = "∞", isDns }) => `${isDns ? "DNS " : ""}${cause} ${seconds}`).join(", ");

// biome-ignore format: a table
test.each([
  ["the profile", {}, "failover 1", "failover 1"],
  ["no Pod and no address", { pods: "ac" }, "failover 1", ""],
  ["the default rights", { report: {} }, "failover 1", "dead-pods 55"],
  ["the same with Local", { report: {}, pods: "ab", service: local }, "failover 1", ""],
  ["session affinity", { service: { hasSessionAffinity: true } }, "failover 1", "failover 6"],
  ["session affinity and marks", { service: { hasSessionAffinity: true }, events: marks }, "failover 1", "failover 3"],
  ["marks", { report: {}, events: marks }, "failover 1", "failover 3"],
  ["safe mode", { report: { ...profile, safeMode: [] }, events: marks }, "failover 1", "dead-pods 55"],
  ["marks by one controller", { report: {}, events: [marks[0], { type: "controllers", nodes: ["b"] }] }, "failover 1", "only-controller 355, dead-pods 55"],
  ["a takeover delay", { report: { ...profile, takeover: { delayMs: 5_000, why: {} } } }, "takeover-waits 6", "takeover-waits 6"],
  ["one Pod", { pods: "b" }, "failover 1", "only-pods 355"],
  ["one Pod with Local", { pods: "a", service: local }, "only-pods 355", ""],
  ["a StatefulSet's Pod", { events: [podNamed("web-0")] }, "failover 1", "only-pods ∞"],
  ["a node selector", { ad: { nodeSelectors: [{ matchLabels: { name: "a" } }] } }, "only-announcer ∞", "failover 1"],
  ["an interface of one node", { ad: { interfaces: ["eth-a"] } }, "only-announcer ∞", "failover 1"],
  ["BFD", bgp("up"), "failover 1", "failover 1"],
  ["BFD that the router does not speak", bgp(), "no-bfd 45", "no-bfd 45"],
  ["one DNS Pod", { events: [podNamed("coredns-5d78c9869d-x2x4z", "kube-system/kube-dns")] }, "failover 1", "DNS only-pods 355, failover 1"],
  ["one API server", { pods: "b", events: [apiOn("b")] }, "failover 1", "only-pods ∞, only-api-server ∞"],
  ["two", { events: [apiOn("a", "b")] }, "one-of-two ∞, failover 1", "one-of-two ∞, failover 1"],
  ["two K3s servers with etcd", { labels: { ...k3s, "node-role.kubernetes.io/etcd": "true" }, events: [apiOn("a", "b")] }, "one-of-two ∞, failover 1", "one-of-two ∞, failover 1"],
  ["two K3s servers with an external database", { labels: k3s, events: [...marks, apiOn("a", "b")] }, "api-server 30, failover 1", "api-server 30, failover 1"],
  ["three", { events: [...marks, apiOn("a", "b", "c")] }, "api-server 30, failover 1", "api-server 30, failover 1"],
  ["three, with speakers that avoid dead Pods inside the cluster", { report: avoidingInside, events: [...marks, apiOn("a", "b", "c")] }, "failover 1", "failover 1"],
])("%s", (_, setup, ofA, ofB) => {
  expect(forecastOf(clusterWith(setup).state).nodes.slice(0, 2).map(brief)).toEqual([ofA, ofB]);
});

const excludeLabel = { "node.kubernetes.io/exclude-from-external-load-balancers": "" };
const onlyA = { nodeSelectors: [{ matchLabels: { name: "a" } }] };
const exclusionsOf = ({ state }) =>
  forecastOf(state).nodes[0].costs[0].excluded.map(({ code, nodes }) => `${code}: ${nodes}`);

test("a Service without a backup has the election's reason for each other node", () => {
  expect(exclusionsOf(clusterWith({ ad: onlyA }))).toEqual(["announce.node-not-selected: b, c"]);
  expect(exclusionsOf(clusterWith({ ad: { interfaces: ["eth-a"] } }))).toEqual([
    "announce.no-matching-interface: b, c",
  ]);
  const cluster = clusterWith({}).node("b", { labels: excludeLabel }).node("c", { networkUnavailable: true });
  expect(exclusionsOf(cluster)).toEqual([
    "announce.node-excluded: b",
    "announce.node-network-unavailable: c",
  ]);
  const withLocal = clusterWith({ pods: "ab", service: local }).node("b", { labels: excludeLabel }).node("d");
  expect(exclusionsOf(withLocal)).toEqual(["announce.no-local-endpoints: c, d", "announce.node-excluded: b"]);
  expect(exclusionsOf(clusterWith({ ad: { interfaces: ["eth-a"] } }).node("d"))).toContain(
    "announce.speaker-absent: d",
  );
});

test("a drained node is still a backup", () => {
  const cluster = clusterWith({});
  for (const name of "bc") cluster.node(name, { annotations: { "metallb.io/drain": "true" } });
  expect(brief(forecastOf(cluster.state).nodes[0])).toBe("failover 1");
});

test("over BGP the reasons include the sessions", () => {
  const { report } = bgp("up");
  const cluster = clusterWith(bgp("up")).node("b", { labels: excludeLabel });
  cluster.speaker("b", { ...report, routes: [] });
  cluster.speaker("c", { ...report, sessions: [session({ state: "Active" })] });
  expect(exclusionsOf(cluster)).toEqual(["announce.node-excluded: b", "bgp.session-down: c"]);
});

test("it is no problem, and an accepted Service gets no remedy", () => {
  const events = [podNamed("web-5d78c9869d-x2x4z"), stateless({ name: "web" })];
  const { state } = clusterWith({ events });
  expect(overview(state).problems).toEqual([]);
  expect(forecastOf(state).nodes[1].costs[0].commands[0]).toMatch(
    /^kubectl -n default patch deployment web .*"replicas":2.*"app":"web"/,
  );
  const accepted = clusterWith({ events, service: { annotations: { "metallb.io/accept-outage": "true" } } });
  const [, row] = forecastOf(accepted.state).nodes;
  expect([row.length, row.costs[0].isAccepted, row.costs[0].commands]).toEqual(["nothing", true, undefined]);
});

test("a Pod gets no command until it is read, and is not expected to move if it has storage", () => {
  const cluster = clusterWith({ events: [podNamed("web-5d78c9869d-x2x4z")] });
  const cost = () => forecastOf(cluster.state).nodes[1].costs[0];
  expect(cost()).toMatchObject({ storage: "unknown", seconds: 355, commands: [] });
  cluster.send({ type: "workloads", byService: { "default/web": { hasStorage: true } } });
  expect(cost()).toMatchObject({ storage: "persistent", length: "until-back", commands: [] });
});

test.each([
  ["traefik", []],
  ["coredns", ["kubectl -n kube-system scale deployment coredns --replicas=2"]],
])("on K3s, the commands for %s are %j", (name, commands) => {
  const service = "kube-system/web";
  const events = [
    podNamed(`${name}-5d78c9869d-x2x4z`, service),
    stateless({ name, isManaged: true }, service),
  ];
  const { state } = clusterWith({ events, labels: k3s, service: { namespace: "kube-system" } });
  expect(forecastOf(state).nodes[1].costs[0].commands).toEqual(commands);
});

test("it does not expect Pods to be set NotReady while the safety limit would prevent that", () => {
  const off = [..."de"];
  const members = off.map((node) => ({ node, state: "dead", isNodeDead: true }));
  const cluster = clusterWith({ report: { members }, events: marks });
  const costOfB = () => forecastOf(cluster.state).nodes[1].costs[0].cause;
  for (const node of off) cluster.node(node).speaker(node).silence(node);
  expect(costOfB()).toBe("dead-pods");
  for (const node of off) cluster.node(node, { isUnreachable: true });
  expect(costOfB()).toBe("failover");
});

test("it does not expect the Pods of a StatefulSet to be set NotReady", () => {
  const { state } = clusterWith({ report: {}, events: [...marks, statefulPods] });
  expect(brief(forecastOf(state).nodes[1])).toBe("dead-pods 55");
});

test("a tenant sees only its own Services", () => {
  const { state } = clusterWith({ events: [apiOn("b")] });
  expect(forecastOf(state, ["other"]).nodes).toEqual([]);
  expect(forecastOf(state, ["default"]).nodes.map(brief)).toEqual(Array(3).fill("failover 1"));
});

test("it follows the DNS without recomputing a Service", () => {
  const cluster = clusterWith({});
  forecastOf(cluster.state);
  cluster.send(podNamed("coredns-0", "kube-system/kube-dns"));
  expect(countWork(() => expect(forecastOf(cluster.state).nodes[1].length).toBe("until-back")).rows).toBe(0);
});

test("an incident advises only what is still missing", () => {
  const incident = {
    isUnobserved: true,
    outages: [{ service: "default/web", code: "pods.all-on-dead-node" }],
  };
  const advice = (setup) => withPreventable(incident, clusterWith(setup).state).preventable;
  expect(advice({ pods: "b", events: [{ type: "controllers", nodes: ["b"] }] })).toEqual([
    "only-pods",
    "only-controller",
  ]);
  expect(advice({ events: marks })).toEqual([]);
});

const lostC = { ...profile, members: [{ node: "c", state: "dead", isNodeDead: true }] };
const advised = ({ state }) => [
  ...new Set(
    forecastOf(state).nodes.flatMap(({ costs }) =>
      costs.flatMap(({ cause, isRemedyInUse }) => (isRemedyInUse || cause === "failover" ? [] : cause)),
    ),
  ),
];
const causes = ({ state }) =>
  new Set(forecastOf(state).nodes.flatMap(({ costs }) => costs.map(({ cause }) => cause)));

test.each([
  ["is still listed", apiOn("a", "b", "c")],
  ["has left the endpoints", apiOn("a", "b")],
])("while one of three servers is down and %s, nothing that the cluster has is advised", (_, servers) => {
  const events = [...marks, servers, { type: "controllers", nodes: ["b"], unready: ["c"] }];
  const cluster = clusterWith({ report: lostC, events }).silence("c");
  expect([...causes(cluster)].sort()).toEqual(["failover", "one-of-two", "only-controller", "only-pods"]);
  expect(advised(cluster)).toEqual([]);
  expect(withPreventable({ isUnobserved: true, outages: [] }, cluster.state).preventable).toEqual([]);
});

test("a Pod that Kubernetes has evicted from a dead node does not count as a second Pod", () => {
  const endpoints = [
    { addresses: ["x"], nodeName: "b", canServe: true },
    { addresses: ["y"], nodeName: "c", canServe: false, isDeleted: true },
  ];
  const cluster = clusterWith({ report: lostC, events: [{ ...podNamed("web"), endpoints }] }).silence("c");
  expect(advised(cluster)).toEqual(["only-pods"]);
});

test("a dead worker does not hide that the cluster has one server and one controller", () => {
  const events = [apiOn("b"), { type: "controllers", nodes: ["b"] }];
  const cluster = clusterWith({ pods: "ab", report: lostC, events }).silence("c");
  cluster.node("b", { internalIPs: ["b"], labels: { "node-role.kubernetes.io/control-plane": "" } });
  expect(advised(cluster).sort()).toEqual(["only-api-server", "only-controller"]);
});

test.each([
  ["the default settings", { report: {} }, ["dead-pods"]],
  ["only NET_ADMIN", { service: { labels: otherProxy } }, ["dead-pods"]],
  ["the recommended settings", { service: { labels: otherProxy }, events: [...marks, statefulPods] }, []],
])("with %s, the recommended settings are advised only if they are missing", (_, setup, expected) => {
  const cluster = clusterWith(setup);
  expect(causes(cluster)).toContain("dead-pods");
  expect(advised(cluster)).toEqual(expected);
});

test.each([
  [profile, undefined, "DNS dead-pods ∞, only-api-server ∞, failover 1"],
  [avoidingInside, true, "only-api-server ∞, failover 1, DNS failover 1"],
])(
  "the death of the only server costs the cluster's DNS its Pods only if they are not avoided",
  (report, avoids, costs) => {
    const cluster = clusterWith({ report, events: [apiOn("b")] });
    cluster.service("kube-dns", { namespace: "kube-system", type: "ClusterIP" }, [..."bc"]);
    const [, row] = forecastOf(cluster.state).nodes;
    expect(brief(row)).toBe(costs);
    expect(row.costs.find(({ cause }) => cause === "only-api-server").avoidsDeadPods).toBe(avoids);
  },
);
