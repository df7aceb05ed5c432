import { expect, test } from "bun:test";
import { announcement, configOf, facts, TestCluster } from "#core/cluster/testing/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import { electionOf } from "../expected.ts";
import { overview } from "../overview.ts";
import { Prediction } from "../prediction.ts";
import { serviceDetail } from "../services.ts";

const [subnet, address] = ["192.0.2.0/24", "192.0.2.1"];
const card = { subnet, interface: "eth0" };
const healthy = {
  ...facts(),
  interfaces: [{ name: "eth0", connected: [subnet] }],
  networks: [card],
  level: 1,
  keepsConnections: true,
};
const lossy = { ...healthy, networks: [{ ...card, fault: "packet-loss" }] };
const loaded = { ...healthy, networks: [{ ...card, loadFault: "packet-loss" }], busyAddresses: [] };

function site(factsByNode: Record<string, object>, announcer?: string, more = {}) {
  const cluster = new TestCluster();
  for (const [node, facts] of Object.entries(factsByNode))
    cluster.speaker(node, {
      facts,
      announcements: node === announcer ? [announcement(address)] : [],
      ...more,
    });
  return cluster
    .configure(
      configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.9"] }),
      configOf("L2Advertisement", "l2", {}),
    )
    .lead()
    .service("web", {}, Object.keys(factsByNode))
    .pass(10_000);
}

const limits = ({ state }) => overview(state).problems.filter(({ kind }) => kind === "addresses-stay");
const { ranking } = electionOf(site({ a: healthy, b: healthy, c: healthy }).state, address);
const [first, second, third] = ranking.map(({ node }) => node);
const followed = {
  [first]: healthy,
  [second]: { ...lossy, takeovers: [{ from: first, kind: "network", scope: subnet }] },
  [third]: healthy,
};

test("the problems and explain say why an address stays on the node to which its fault has followed", () => {
  const cluster = site(followed, second);
  expect(electionOf(cluster.state, address).winner).toBe(second);
  expect(limits(cluster)).toMatchObject([
    { code: "election.fault-followed", subject: second, why: { params: { from: first } } },
  ]);
  const { trace, problem, isReachable } = serviceDetail(cluster.state, "default/web");
  expect(trace.find(({ subject }) => subject === first).why.code).toBe("announce.fault-followed");
  expect([isReachable, problem.code]).toEqual([true, "network.packet-loss"]);
  expect(reasonText(problem.why)).not.toContain("only if no other node can take them");
});

test("the remedy works: a drain moves the address, and ends the problem", () => {
  const cluster = site(followed, second).node(second, { annotations: { "metallb.io/drain": "true" } });
  expect(electionOf(cluster.state, address).winner).toBe(first);
  expect(limits(cluster)).toEqual([]);
});

test("a prediction moves the address back if the node to which the fault has followed fails", () => {
  const { state } = site(followed, second);
  const after = state.after({ type: "nodeFailure", node: second });
  const prediction = new Prediction(state, after);
  while (prediction.step());
  expect(prediction.effects().unreachable).toEqual([]);
  expect(electionOf(after, address).winner).toBe(first);
});

test("one problem names the nodes that keep their addresses because half are excluded already", () => {
  expect(limits(site({ a: lossy, b: healthy, c: healthy }, "b"))).toEqual([]);
  expect(limits(site({ a: lossy, b: lossy, c: healthy }, "b"))).toMatchObject([
    { code: "election.beyond-half", why: { params: { nodes: "b", subnet } } },
  ]);
});

test("full links count toward the half only while they are reported, and not on a single node", () => {
  const overloads = [
    { interface: "eth0", subnets: [subnet], receivedBitsPerSecond: 9e7, sentBitsPerSecond: 0 },
  ];
  expect(limits(site({ a: loaded, b: loaded }, "b", { overloads }))).toHaveLength(1);
  expect(limits(site({ a: loaded, b: loaded }, "b"))).toEqual([]);
  expect(limits(site({ a: loaded }, "a", { overloads }))).toEqual([]);
});
