import { expect, test } from "bun:test";
import { announcement, configOf, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { forecastOf } from "./forecast/forecast.ts";
import { overview } from "./overview.ts";
import { needsAttention } from "./problems/views.ts";

const ignoring = (codes: string) => ({ annotations: { "metallb.io/ignore-findings": codes } });
const allowedOff = ignoring("speaker.silent");
const cIsDead = [{ node: "c", state: "dead", isNodeDead: true }];
const codesOf = ({ state }) => overview(state).problems.map(({ code, subject }) => `${code} ${subject}`);

/** The nodes a, b and c, of which a announces `web`. The speaker on c has stopped answering. */
function clusterWith({ nodeC = {}, members = [], pods = "ab" }) {
  const cluster = new TestCluster().node("a").node("b").node("c", nodeC);
  cluster.configure(
    configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.9"] }),
    configOf("L2Advertisement", "all", {}),
    configOf("BGPPeer", "tor", { myASN: 1, peerASN: 2, peerAddress: "10.0.0.1" }),
  );
  cluster.lead().service("web", {}, [...pods]);
  const report = { sessions: [session()], members };
  cluster.speaker("c").silence("c");
  cluster.speaker("a", { ...report, announcements: [announcement("192.0.2.1")] }).speaker("b", report);
  return cluster.pass(10_000);
}

test.each([
  ["the speakers", { nodeC: allowedOff, members: cIsDead }],
  ["Kubernetes", { nodeC: { ...allowedOff, isUnreachable: true } }],
])(
  "an annotated node that %s cannot reach is no problem, and has no sessions and no forecast",
  (_, setup) => {
    const cluster = clusterWith(setup);
    const { sessions, speakers } = overview(cluster.state);
    expect(codesOf(cluster)).toEqual([]);
    expect(sessions.map(({ state }) => state)).toEqual(["Established", "Established"]);
    expect(speakers.map(({ isOff }) => isOff)).toEqual([undefined, undefined, true]);
    expect(forecastOf(cluster.state).nodes.map(({ node }) => node)).toEqual(["a", "b"]);
  },
);

test("a node without the annotation, and a silent speaker on a running node, are problems", () => {
  expect(codesOf(clusterWith({ members: cIsDead }))).toEqual(["speaker.silent c"]);
  expect(codesOf(clusterWith({ nodeC: allowedOff }))).toEqual(["speaker.silent c"]);
});

test("a Service that suffers, and a fault of another node, are still reported", () => {
  const off = { nodeC: { ...allowedOff, isUnreachable: true }, members: cIsDead };
  expect(codesOf(clusterWith({ ...off, pods: "c" }))).toEqual(["pods.all-on-dead-node c"]);
  expect(codesOf(clusterWith(off).silence("b").pass(10_000))).toEqual(["speaker.silent b"]);
});

test("a node that is back gets a warning about its annotation, which can be silenced too", () => {
  const cluster = clusterWith({ nodeC: allowedOff }).speaker("c", { sessions: [session()] });
  expect(codesOf(cluster)).toEqual(["node.not-off c"]);
  expect(overview(cluster.state).problems.some(needsAttention)).toBe(false);
  expect(codesOf(cluster.node("c", ignoring("speaker.silent,node.not-off")))).toEqual([]);
});

test("the Pod that a deleted Node leaves behind is no problem", () => {
  const cluster = clusterWith({ members: cIsDead });
  cluster.send({ type: "node", name: "c" });
  expect(codesOf(cluster)).toEqual([]);
});
