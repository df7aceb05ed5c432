import { describe, expect, test } from "bun:test";
import { createHash } from "node:crypto";
import { configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import type { ServiceL2StatusView } from "#k8s/mod.ts";
import { compareElections } from "./elections.ts";

const pool = configOf("IPAddressPool", "first", { addresses: ["192.168.1.0/24"] });
const address = "192.168.1.240";
const nodes = ["iris1", "iris2", "iris3"];
/** MetalLB's rule, implemented again: the lowest sha256(node + "#" + ip) wins. */
const hash = (node: string) => createHash("sha256").update(`${node}#${address}`).digest("hex");
const byHash = nodes.toSorted((a, b) => (hash(a) < hash(b) ? -1 : 1));
const [winner = "", second = ""] = byHash;

const status = (node: string): ServiceL2StatusView => ({
  name: `l2-${node}`,
  service: "default/web",
  owner: node,
  node,
  isStuck: false,
  interfaces: [],
  createdAt: 0,
});

function compare(
  statuses,
  { speakers = nodes, pods = ["iris1"], advertisements = [configOf("L2Advertisement", "all", {})] } = {},
) {
  const cluster = new TestCluster();
  for (const node of nodes) cluster.node(node);
  for (const node of speakers) cluster.speaker(node);
  cluster.configure(pool, ...advertisements).send({ type: "role", role: "standby" });
  const { state } = cluster.service(
    "web",
    { ingress: [address], annotations: { "metallb.io/ip-allocated-from-pool": "first" } },
    pods,
  );
  return compareElections(state, state.after().allocations, statuses);
}

describe("compareElections()", () => {
  test("agrees with the winner of MetalLB's own rule", () => {
    expect(compare([status(winner)])).toEqual({ compared: 1, others: [] });
  });

  test("reports a different announcer, several, or none, each with the winner of the election", () => {
    expect(compare([status(second)]).others).toMatchObject([
      { service: "default/web", has: [second], wants: winner },
    ]);
    expect(compare([status(winner), status(second)]).others).toMatchObject([
      { has: [winner, second].sort(), wants: winner },
    ]);
    expect(compare([]).others).toMatchObject([{ has: [], wants: winner }]);
  });

  test("only nodes with a ready speaker take part", () => {
    const without = nodes.filter((node) => node !== winner);
    expect(compare([status(second)], { speakers: without }).others).toEqual([]);
  });

  test("reports no difference if no node can announce", () => {
    expect(compare([], { pods: [] })).toEqual({ compared: 1, others: [] });
    expect(compare([status(winner)], { pods: [] }).others).toMatchObject([{ has: [winner] }]);
  });

  test("does not compare Services of pools that no L2Advertisement covers", () => {
    expect(compare([], { advertisements: [] }).compared).toBe(0);
  });
});
