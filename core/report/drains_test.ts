import { expect, test } from "bun:test";
import { configOf, facts, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { LonePart, netAdmin } from "#core/speaker/testing/mod.ts";
import { forecastOf } from "./forecast/forecast.ts";
import { clusterOf } from "./nodes.ts";
import { membership, speakerRows } from "./speakers.ts";

const cordoned = { isCordoned: true };
const annotated = { annotations: { "metallb.io/drain": "true" } };
const inRack = (rack) => ({ nodeSelectors: [{ matchLabels: { rack } }] });
const route = { prefix: "192.0.2.1/32", services: ["default/web"], peers: ["tor"] };

/** Each character of `racks` is a node, with the number of its subnet, or "-" if it has no speaker. node0 is drained. */
function clusterWith({ racks, drain = cordoned, bgp = {}, layer2, hasWithdrawn }) {
  const cluster = new TestCluster();
  cluster.configure(
    configOf("IPAddressPool", "public", { addresses: ["192.0.2.1/32"] }),
    configOf("BGPPeer", "tor", { myASN: 1, peerASN: 2, peerAddress: "10.0.0.1" }),
    configOf("BGPAdvertisement", "all", bgp),
    ...(layer2 ? [configOf("L2Advertisement", "all", layer2)] : []),
  );
  cluster.lead().service("web", {}, ["node0", "node1"]);
  for (const [at, rack] of [...racks].entries()) {
    const internalIPs = [`10.0.${Number(rack) || 1}.${at + 1}`];
    cluster.node(`node${at}`, { labels: { rack }, internalIPs, ...(at === 0 && drain) });
    if (rack === "-") continue;
    cluster.speaker(`node${at}`, {
      facts: {
        ...{ ...facts(), hasNetAdmin: true, keepsConnections: true, drainsOnCordon: true },
        interfaces: [{ name: "eth0", connected: [`10.0.${rack}.0/24`] }],
        sessions: [{ peer: "tor", router: Number(rack), families: ["ipv4"] }],
      },
      takeover: { delayMs: 0, why: { code: "takeover.kept", params: {} } },
      announcements: [],
      sessions: [session()],
      routes: at === 0 && hasWithdrawn ? [] : [route],
    });
  }
  return cluster.state;
}

/** The facts that a part of node0's speaker publishes in this cluster. */
function factsBy(name, state) {
  const part = new LonePart(name, {
    settings: { nodeName: "node0", netAdmin: { ...netAdmin, drainsOnCordon: true } },
    ...{ config: state.config, nodes: state.nodes, nodeFacts: clusterOf(state).nodes },
  });
  part.tick();
  return Object.assign({}, ...part.actions.map(({ facts }) => facts));
}

// biome-ignore format: a table
test.each([
  ["a cordon in one rack", { racks: "111" }, true, "drain.moving"],
  ["a finished drain", { racks: "111", hasWithdrawn: true }, true, undefined],
  ["a cordon with two racks", { racks: "1122" }, undefined, "cordon.keeps-routes"],
  ["a cordon if only one rack announces", { racks: "1122", bgp: inRack("1") }, true, "drain.moving"],
  ["the annotation with two racks", { racks: "1122", drain: annotated }, true, "drain.moving"],
  ["the annotation on a router's only node", { racks: "122", drain: annotated }, true, "drain.last-route"],
  ["a cordon among 32 speakers", { racks: "1".repeat(32) }, true, "drain.moving"],
  ["a cordon among 33 speakers", { racks: "1".repeat(33) }, undefined, "cordon.too-many-nodes"],
  ["a cordon among 40 nodes with two speakers", { racks: "11".padEnd(40, "-") }, true, "drain.moving"],
])("whether the speaker drains, and why traffic still arrives: %s", (_, given, withdraws, code) => {
  const state = clusterWith(given);
  expect(factsBy("bgp-drain", state).withdrawsRoutes).toBe(withdraws);
  expect(speakerRows(state)[0].stillReceives?.code).toBe(code);
});

test("a cordon is no drain if a layer 2 address could move to another rack", () => {
  const factsWith = (layer2) => factsBy("takeover-delay", clusterWith({ racks: "1122", layer2 }));
  expect(factsWith({})).toStrictEqual({ drainsOnCordon: undefined });
  expect(factsWith(inRack("1"))).toStrictEqual({});
});

test("the failover's description names two nodes between which connections break", () => {
  const whyOf = (racks) => membership(clusterWith({ racks })).takeover.why;
  expect(whyOf("111").code).toBe("takeover.kept");
  expect(whyOf("1122")).toEqual({
    code: "takeover.kept-in-subnet",
    params: { node: "node0", other: "node2" },
  });
});

test("the forecast counts a drained node as the backup of the last routing node", () => {
  const { nodes } = forecastOf(clusterWith({ racks: "11", hasWithdrawn: true }));
  expect(nodes[1].costs.map(({ cause }) => cause)).toEqual(["no-bfd"]);
});
