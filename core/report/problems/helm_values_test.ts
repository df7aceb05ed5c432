import { expect, test } from "bun:test";
import { configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { overview, serviceDetail } from "../mod.ts";

function ofChart(kind: string, name: string, spec: object, mark = name) {
  const object = configOf(kind, name, spec);
  object.metadata.annotations = { "meta.helm.sh/release-name": "metallb", "chart.metallb.io/name": mark };
  return object;
}

test.each([
  ["lan", "lan", ["configuration.ipAddressPools.lan"]],
  ["first-pool", "first-pool", ["configuration.layer2Addresses", "configuration.ipAddressPools.first-pool"]],
  ["a-users-copy", "lan", undefined],
])("the full pool %s and its pending Service name the Helm values", (name, mark, values) => {
  const pool = ofChart("IPAddressPool", name, { addresses: ["192.0.2.1/32"] }, mark);
  const { state } = new TestCluster()
    .configure(pool, configOf("L2Advertisement", "all", {}))
    .lead()
    .service("first")
    .service("second");
  expect(overview(state).problems.find(({ code }) => code === "pool.full").helmValues).toEqual(values);
  expect(serviceDetail(state, "default/second").problem.helmValues).toEqual(values);
});

test("a remedy that creates an object names no value, and one that patches the pool does", () => {
  const { state } = new TestCluster()
    .node("a", { internalIPs: ["192.0.2.1"] })
    .configure(ofChart("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.9"] }))
    .lead();
  const problem = (code: string) => overview(state).problems.find((each) => each.code === code);
  expect(problem("lint.pool-unadvertised").helmValues).toBeUndefined();
  expect(problem("lint.node-address").remedy.owner.helmValues).toEqual(["configuration.ipAddressPools.lan"]);
});
