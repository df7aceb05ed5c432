import { expect, test } from "bun:test";
import { announcement, configOf, facts, TestCluster } from "#core/cluster/testing/mod.ts";
import { detectedProblems } from "./explained.ts";

const eth0 = { name: "eth0", connected: ["192.0.2.0/24", "2001:db8::/64"] };
const ipv4 = "192.0.2.1/32";

function found(code, { ofNode1, addresses = [ipv4], view = {}, podNodes = ["node2"] }) {
  const cluster = new TestCluster()
    .speaker("node1", {
      facts: { ...facts(), interfaces: [eth0] },
      announcements: [announcement("192.0.2.1")],
      ...ofNode1,
    })
    .speaker("node2", { facts: { ...facts(), interfaces: [eth0] } })
    .configure(configOf("IPAddressPool", "lan", { addresses }), configOf("L2Advertisement", "l2", {}))
    .lead()
    .service("web", view, podNodes)
    .pass(10_000);
  return detectedProblems(cluster.state).filter((problem) => problem.code === code);
}

test("a missing link-local address is reported only for an IPv6 pool", () => {
  const ofNode1 = { facts: { ...facts(), interfaces: [{ ...eth0, lacksNdp: true }] } };
  const addresses = [ipv4, "2001:db8::f0/124"];
  expect(found("network.no-link-local", { ofNode1, addresses })).toMatchObject([
    { why: { params: { node: "node1", pool: "lan" } } },
  ]);
  expect(found("network.no-link-local", { ofNode1 })).toEqual([]);
  expect(found("network.no-link-local", { addresses })).toEqual([]);
});

test("a filtering bridge is reported only for Services whose requests go on to other nodes", () => {
  const ofNode1 = { returnPath: { filteringBridges: ["br0"] } };
  const code = "network.filtering-bridge";
  expect(found(code, { ofNode1 })).toMatchObject([
    { why: { params: { interface: "br0" } }, services: ["default/web"] },
  ]);
  expect(found(code, { ofNode1, podNodes: ["node1"] })).toEqual([]);
  expect(
    found(code, { ofNode1, view: { externalTrafficPolicy: "Local" }, podNodes: ["node1", "node2"] }),
  ).toEqual([]);
});
