import { expect, test } from "bun:test";
import { announcement, configOf, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { editOf } from "#core/history/mod.ts";
import { effectsOfConfiguration, effectsOfService } from "./aftermath.ts";
import { incidentEntries } from "./incident_entries.ts";
import { HistoryStore } from "./store.ts";

const used = configOf("IPAddressPool", "used", { addresses: ["192.0.2.1/32"] });
const spare = configOf("IPAddressPool", "spare", { addresses: ["192.0.2.9/32"], autoAssign: false });
const peerOf = (peerASN: number) =>
  configOf("BGPPeer", "tor", { myASN: 1, peerASN, peerAddress: "198.51.100.1" });
const predicted = ({ state }: TestCluster, kind: string, name: string, object?: object) =>
  effectsOfConfiguration(state, { kind, name, object }, () => true);

function overLayer2(): TestCluster {
  const cluster = new TestCluster().configure(used, spare, configOf("L2Advertisement", "lan", {})).lead();
  return cluster
    .service("web", {}, ["node1"])
    .speaker("node1", { announcements: [announcement("192.0.2.1")] });
}

test("the deletion of a pool or an advertisement names a Service only if the Service needs it", () => {
  const cluster = overLayer2();
  expect(predicted(cluster, "IPAddressPool", "spare")).toEqual([]);
  expect(predicted(cluster, "IPAddressPool", "used")).toEqual(["service default/web"]);
  expect(predicted(cluster, "L2Advertisement", "lan")).toEqual(["service default/web"]);
});

test("a wrong AS names the sessions and their Services", () => {
  const cluster = new TestCluster()
    .configure(used, peerOf(2), configOf("BGPAdvertisement", "bgp", {}))
    .lead();
  cluster.service("web", {}, ["node1"]).speaker("node1", { sessions: [session({ peerASN: 2 })] });
  expect(predicted(cluster, "BGPPeer", "tor", peerOf(3))).toEqual(["service default/web", "peer node1/tor"]);
});

test.each([
  [{ annotations: { "metallb.io/reserve": "true" } }, []],
  [{ annotations: { "metallb.io/address-pool": "spare" } }, ["service default/web"]],
  [{ selector: { app: "other" } }, ["pods default/web"]],
])("the edit %j of a Service names %j", (change, effects) => {
  const cluster = overLayer2();
  const before = cluster.state.allocations.view("default/web");
  const view = { ...before, ...change, annotations: { ...before.annotations, ...change.annotations } };
  cluster.state.apply({ type: "service", service: "default/web", view }, cluster.state.now);
  const edit = editOf({ apiVersion: "v1", kind: "Service", name: "web" }, before, view);
  expect(effectsOfService(cluster.state, view, edit)).toEqual(effects);
});

test("an edit has only the outages that its prediction has named, and none that a node has caused", () => {
  const store = new HistoryStore(undefined);
  const deleted = (name: string, affects?: string[]) => ({
    ...{ key: name, kind: "deleted", at: 10_000, startedAt: 10_000, count: 1, affects },
    subjects: [{ is: "object", name: `IPAddressPool/${name}` }],
    edit: editOf({ apiVersion: "v", kind: "IPAddressPool", name }, { spec: {} }, undefined),
  });
  const outage = (name: string, startedAt: number, causes?: string[]) => {
    return { service: `shop/${name}`, startedAt, endedAt: 900_000, code: "service.pending", causes };
  };
  const ofPool = ["IPAddressPool/"];
  const outages = [
    outage("a", 11_000, ofPool),
    outage("other", 11_000, ofPool),
    outage("b", 12_000),
    outage("c", 200_000, ofPool),
  ];
  store.add([
    deleted("spare"),
    deleted(
      "used",
      ["a", "b", "c"].map((name) => `service shop/${name}`),
    ),
  ]);
  store.setDerived(incidentEntries({ observed: [], faults: [], outages }));
  const { rows } = store.query({ search: "", group: "configuration", page: 1, pageSize: 5 });
  expect(rows.map((row) => row.outages)).toMatchObject([
    [{ kind: "down", count: 1, subjects: [{ name: "shop/a" }] }],
    undefined,
  ]);
});

test("the time between two observations is a gap, and so is the time since the last one", () => {
  const observed = [
    { startedAt: 0, endedAt: 5_000 },
    { startedAt: 65_000, endedAt: 70_000 },
  ];
  expect(incidentEntries({ observed, faults: [], outages: [] })).toMatchObject([
    { kind: "unobserved", at: 5_000, tookMs: 60_000 },
    { kind: "unobserved", at: 70_000, tookMs: undefined },
  ]);
});
