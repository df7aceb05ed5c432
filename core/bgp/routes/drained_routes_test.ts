import { expect, test } from "bun:test";
import { announceBgp, goesTo, withoutReplacedRoutes } from "./mod.ts";

const session = (peer, router, families = ["ipv4"]) => ({ peer, router, families });
const both = [session("a", 1), session("b", 2)];
const nodeOf = (name, sessions, { facts, ...more } = {}) => ({
  ...{ name, labels: { name }, hasSpeaker: true, ...more },
  facts: { sessions, ...facts },
});
const only = (name) => [{ matchLabels: { name }, matchExpressions: [] }];
const advertisement = (more) => ({
  ...{ name: "all", pools: new Set(["pool"]), nodeSelectors: [], serviceSelectors: [] },
  ...{ aggregationLength: 32, communities: [], peers: [], ...more },
});
const podOn = (nodeName, isTerminating) => ({
  addresses: [nodeName],
  nodeName,
  canServe: true,
  isTerminating,
});

/** The peers at which the drained node1 keeps its route, if node2 is as given. */
function keptAt({ own = both, sessions = both, other, pods, ads = [{}], successors }) {
  const view = { ingress: ["203.0.113.1"], labels: {}, externalTrafficPolicy: pods ? "Local" : "Cluster" };
  const service = { view, pool: "pool", endpoints: pods ?? [podOn("node3")] };
  const config = {
    bgpAdvertisements: ads.map(advertisement),
    peers: ["a", "b"].map((name) => ({ name, nodeSelectors: [] })),
  };
  const node = nodeOf("node1", own, { isDraining: true });
  const nodes = [node, nodeOf("node2", sessions, other)];
  const offered = announceBgp(service, config.bgpAdvertisements, node, false, nodes);
  const { routes } = withoutReplacedRoutes(offered, { node, nodes, service, config, successors });
  return ["a", "b"].filter((peer) => routes.some((route) => goesTo(route, peer))).join("");
}

// biome-ignore format: a table
test.each([
  ["announces to both routers", {}, ""],
  ["has lost one session", { sessions: [session("a", 1)] }, "b"],
  ["reaches a router through a BGPPeer of its own", { sessions: [session("c", 2)] }, "a"],
  ["reaches other routers through the same BGPPeers", { sessions: [session("a", 3), session("b", 4)] }, "ab"],
  ["has sessions before the drained node has any", { own: [] }, ""],
  ["sends only IPv6 routes", { sessions: [session("a", 1, ["ipv6"])] }, "ab"],
  ["runs a release that does not list its sessions", { sessions: null }, "ab"],
  ["has failed", { other: { hasSpeaker: false } }, "ab"],
  ["is drained too", { other: { isDraining: true } }, "ab"],
  ["has missed the end of its own drain", { other: { facts: { withdrawsRoutes: true } } }, "ab"],
  ["is shutting down", { other: { isShuttingDown: true } }, "ab"],
  ["fails the delivery check", { other: { failsCheck: true } }, "ab"],
  ["has no Pod under Local", { pods: [podOn("node1")] }, "ab"],
  ["has a terminating Pod", { pods: [podOn("node1"), podOn("node2", true)] }, "ab"],
  ["has a Pod that is too new", { pods: [podOn("node1"), podOn("node2")], successors: new Set() }, "ab"],
  ["advertises to one peer", { ads: [{ nodeSelectors: only("node1") }, { nodeSelectors: only("node2"), peers: ["b"] }] }, "a"],
  ["advertises only an aggregate", { ads: [{ nodeSelectors: only("node1") }, { nodeSelectors: only("node2"), aggregationLength: 24 }] }, "ab"],
])("the routes that a drained node keeps if the other node %s", (_, given, peers) => {
  expect(keptAt(given)).toBe(peers);
});

test.each([
  [undefined, 0],
  [true, 1],
])(
  "a node with a terminating Pod keeps its usual route only if it spares connections: %p",
  (sparesConnections, count) => {
    const view = { ingress: ["203.0.113.1"], labels: {}, externalTrafficPolicy: "Local" };
    const service = { view, pool: "pool", endpoints: [podOn("node1", true), podOn("node2")] };
    const nodes = [nodeOf("node1", both, { facts: { sparesConnections } }), nodeOf("node2", both)];
    const { routes } = announceBgp(service, [advertisement()], nodes[0], false, nodes);
    expect(routes.filter(({ steering }) => !steering?.isFallback)).toHaveLength(count);
  },
);
