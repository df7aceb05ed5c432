import { expect, test } from "bun:test";
import { configOf, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { overview } from "../overview.ts";

const peer = (more = {}) =>
  configOf("BGPPeer", "tor", { myASN: 64512, peerASN: 64501, peerAddress: "10.0.0.1", ...more });
const error = "TCP connection closed by the peer before its OPEN";
const up = (since = 0) => ({ sessions: [session({ address: "10.0.0.1", since })] });
const down = (more = {}) => ({
  sessions: [session({ address: "10.0.0.1", state: "Active", lastError: { at: 0, text: error }, ...more })],
});
const started = () => new TestCluster().node("node1").configure(peer()).lead();
const problemOf = (cluster) =>
  overview(cluster.pass(10_000).state).problems.find(({ kind }) => kind === "session-down");

test("a session that never worked is reported without a history", () => {
  const problem = problemOf(started().speaker("node1", down()));
  expect([problem.code, problem.why.code, problem.text]).toEqual([
    "bgp.session-down",
    "bgp.session-failing",
    error,
  ]);
});

test("the controller remembers that a session worked, although the speaker has restarted since", () => {
  const cluster = started().speaker("node1", up()).speaker("node1", { sessions: [] });
  expect(problemOf(cluster.speaker("node1", down()))).toMatchObject({
    code: "bgp.session-down",
    why: { code: "bgp.session-lost", params: { peer: "tor", address: "10.0.0.1", error } },
    text: error,
  });
});

test("a new controller learns it from the speaker", () => {
  expect(problemOf(started().speaker("node1", down({ flaps: 1 }))).why.code).toBe("bgp.session-lost");
});

test("a session from before an edit says nothing about the new settings", () => {
  const cluster = started()
    .speaker("node1", up())
    .configure(peer({ password: "new" }));
  cluster.speaker("node1", up());
  expect(problemOf(cluster.speaker("node1", down({ flaps: 1 }))).why.code).toBe("bgp.session-failing");
  cluster.speaker("node1", up(60_000));
  expect(problemOf(cluster.speaker("node1", down())).why.code).toBe("bgp.session-lost");
});

test("a node that joins again under its old name has no history", () => {
  const cluster = started().speaker("node1", up()).send({ type: "node", name: "node1" });
  expect(problemOf(cluster.speaker("node1", down())).why.code).toBe("bgp.session-failing");
});
