import { expect, test } from "bun:test";
import { byService, computed } from "./derived.ts";
import { configOf, serviceOf, TestCluster } from "./testing/mod.ts";

function planted(): never {
  throw new Error("a planted bug");
}

function clusterWith(range: string) {
  const cluster = new TestCluster().configure(configOf("IPAddressPool", "lan", { addresses: [range] }));
  const { allocations, skipped } = cluster.state;
  return {
    cluster,
    addressesOf: (name: string) => allocations.decision(`default/${name}`)?.addresses,
    skipped: () => [...skipped.rows.values()],
    /** Sends a version of the Service whose labels cannot be read. */
    poison(name: string, ingress: string[]) {
      const view = serviceOf({ name, uid: name, ingress });
      Object.defineProperty(view, "labels", { get: planted });
      cluster.send({ type: "service", service: `default/${name}`, view });
    },
  };
}

test("a Service that cannot be read keeps its address from others, and is decided again when it changes", () => {
  const { cluster, addressesOf, skipped, poison } = clusterWith("192.0.2.1-192.0.2.2");
  cluster.lead().service("web").service("mail").service("waiting");
  poison("web", ["192.0.2.1"]);
  expect(skipped()).toEqual([{ service: "default/web", error: "a planted bug" }]);
  expect(["web", "mail", "waiting"].map(addressesOf)).toEqual([undefined, ["192.0.2.2"], []]);
  cluster.service("web", { ingress: ["192.0.2.1"] });
  expect([skipped(), addressesOf("web"), addressesOf("waiting")]).toEqual([[], ["192.0.2.1"], []]);
});

test("after a start, the address of a skipped Service is not given out until that Service is deleted", () => {
  const { cluster, addressesOf, skipped, poison } = clusterWith("192.0.2.1/32");
  poison("web", ["192.0.2.1"]);
  cluster.service("waiting").lead();
  expect(addressesOf("waiting")).toEqual([]);
  cluster.send({ type: "service", service: "default/web" });
  expect([skipped(), addressesOf("waiting")]).toEqual([[], ["192.0.2.1"]]);
});

test.each(["before", "after"])(
  "a Service keeps the address that it shares with one that is skipped %s the start",
  (when) => {
    const { cluster, addressesOf, poison } = clusterWith("192.0.2.1-192.0.2.2");
    const annotations = { "metallb.io/allow-shared-ip": "key", "metallb.io/ip-allocated-from-pool": "lan" };
    const sharing = (port: number) => ({
      annotations,
      ingress: ["192.0.2.1"],
      ports: [{ name: "", protocol: "TCP", port }],
    });
    if (when === "after") cluster.lead().service("web", sharing(80)).service("mail", sharing(25));
    poison("web", ["192.0.2.1"]);
    if (when === "before") cluster.service("mail", sharing(25)).lead();
    expect(addressesOf("mail")).toEqual(["192.0.2.1"]);
    cluster.service("web", sharing(80));
    expect(["web", "mail"].map(addressesOf)).toEqual([["192.0.2.1"], ["192.0.2.1"]]);
  },
);

test("a row of the report that throws is left out until its Service changes or is deleted", () => {
  const { cluster, skipped } = clusterWith("192.0.2.1-192.0.2.9");
  const table = byService(({ allocations }, { key }) => (allocations.view(key).labels.bad ? planted() : key));
  const rows = () => [...table(cluster.state).values()].sort();
  const bad = { labels: { bad: "yes" } };
  cluster.lead().service("web", bad).service("mail").service("old", bad);
  expect(rows()).toEqual(["default/mail"]);
  expect(skipped()).toContainEqual({ service: "default/web", error: "a planted bug", feature: "report" });
  cluster.service("web").send({ type: "service", service: "default/old" });
  expect([rows(), skipped()]).toEqual([["default/mail", "default/web"], []]);
});

test("no Service is blamed for an exception in a result that all of them share", () => {
  const { cluster, skipped } = clusterWith("192.0.2.1/32");
  const shared = computed(planted);
  const table = byService((state) => shared(state));
  expect(() => table(cluster.lead().service("web").state).size).toThrow("a planted bug");
  expect(skipped()).toEqual([]);
});
