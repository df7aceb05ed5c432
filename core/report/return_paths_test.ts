import { expect, test } from "bun:test";
import { configOf, facts, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import { explain } from "./explain.ts";
import { poolDetail } from "./pools.ts";
import { Prediction } from "./prediction.ts";
import { problems } from "./problems/views.ts";
import { sessionRows } from "./speakers.ts";

function objects(via?: string) {
  const pool = configOf("IPAddressPool", "lan", { addresses: ["203.0.113.0/24"] });
  const annotations = via ? { "metallb.io/return-via": via } : {};
  return [
    { ...pool, metadata: { ...pool.metadata, annotations } },
    configOf("BGPAdvertisement", "bgp", {}),
    configOf("BGPPeer", "tor", { myASN: 64512, peerASN: 64513, peerAddress: "192.0.2.254" }),
  ];
}

function running(via: string | undefined, report: object = {}): TestCluster {
  const cluster = new TestCluster();
  const interfaces = [{ name: "eth1", connected: ["192.0.2.0/24"] }];
  for (const node of ["node1", "node2"])
    cluster.speaker(node, { facts: { ...facts(), interfaces }, sessions: [session()], ...report });
  return cluster
    .configure(...objects(via))
    .lead()
    .service("web");
}

function predicted(before?: string, after?: string): Prediction {
  const cluster = running(before);
  return new Prediction(cluster.state, cluster.state.after(cluster.configuration(...objects(after))));
}

test("explain, the pool and the sessions say where replies go", () => {
  const gateways = [{ address: "192.0.2.254", interface: "eth1", peer: "tor", pools: ["lan"] }];
  const { state } = running("peer", { netAdmin: { keepConnectionsMs: 0 }, returnPath: { gateways } });
  const inUse = "replies leave by 192.0.2.254 (tor) on node1, node2";
  expect(
    explain(state, "default/web")
      .map(({ why }) => reasonText(why))
      .slice(-2),
  ).toEqual(['replies from pool "lan" leave by these BGPPeers while their sessions are up: tor', inUse]);
  expect(poolDetail(state, "lan")?.policies?.returnVia?.inUse.map(reasonText)).toEqual([inUse]);
  expect(sessionRows(state).map(({ returnPools }) => returnPools)).toEqual([["lan"], ["lan"]]);
});

test("a preview shows the new way back, and that the speakers lack the right", () => {
  const added = predicted(undefined, "192.0.2.1");
  expect(added.effects().replies?.map(({ code }) => code)).toEqual(["return.via-gateway"]);
  expect(added.newFindings().map(({ why }) => why)).toEqual([
    { code: "lint.return-no-right", params: { nodes: "node1, node2" } },
  ]);
  expect(
    predicted("peer")
      .effects()
      .replies?.map(({ code }) => code),
  ).toEqual(["return.by-routes"]);
  expect(predicted("peer", "peer").effects().replies).toBeUndefined();
});

test("strict rp_filter towards the router is a problem with a remedy", () => {
  const { state } = running(undefined, { returnPath: { strictInterfaces: ["eth1"] } });
  expect(problems(state).find(({ why }) => why?.code === "lint.rp-filter-bgp")?.remedy).toMatchObject({
    target: { kind: "IPAddressPool", name: "lan" },
    patch: { metadata: { annotations: { "metallb.io/return-via": "peer" } } },
  });
});
