import { describe, expect, test } from "bun:test";
import { isSessionAwaited, nextEstablishedOn } from "./rollout.ts";
import { TestCluster } from "./testing/mod.ts";

const tor = { peer: "tor", address: "192.0.2.1" };

describe("the nodes that have had a session", () => {
  const peer = { kind: "BGPPeer", metadata: { name: "tor" }, spec: {} };
  const report = (state, isDone, flaps = 0) => ({
    sessions: [{ ...tor, state, flaps }],
    rollout: { isDone, awaitedPeers: [] },
  });
  const up = report("Established", true);
  const withNode1 = () => new TestCluster().speaker("node1", up);

  test.each([
    ["keep a node whose new speaker is not ready", report("Active", false), true],
    ["keep a node whose speaker has lost the session", report("Active", true, 1), true],
    ["keep a node whose speaker has closed its sessions to stop", { ...up, sessions: [] }, true],
    ["lose a node whose speaker became ready without the session", report("Active", true), false],
  ])("%s", (_, second, isListed) => {
    const { state } = withNode1().speaker("node2", second);
    expect(nextEstablishedOn(state, peer, ["node2"])).toEqual(isListed ? ["node1", "node2"] : ["node1"]);
  });

  test("keep a node that has no speaker at the moment, and lose a deleted one", () => {
    const { state } = new TestCluster().node("node1");
    expect(nextEstablishedOn(state, peer, ["node1", "node2"])).toEqual(["node1"]);
  });

  test("lose a node whose own router has failed, unless its speaker is still waiting", () => {
    const listedWith = (speaker) =>
      nextEstablishedOn(new TestCluster().speaker("node1", speaker).state, peer, ["node1"]);
    expect(listedWith(report("Active", true, 1))).toEqual([]);
    expect(listedWith(report("Active", false, 1))).toEqual(["node1"]);
  });

  test("lose a node that the peer no longer selects", () => {
    const selective = { ...peer, spec: { nodeSelectors: [{ matchLabels: { rack: "b" } }] } };
    expect(nextEstablishedOn(withNode1().state, selective, ["node1"])).toEqual([]);
  });

  test("do not include a starting speaker in a first installation", () => {
    const cluster = new TestCluster().speaker("node2", report("Active", false));
    expect(nextEstablishedOn(cluster.state, peer, undefined)).toBeUndefined();
    cluster.speaker("node1", up);
    expect(nextEstablishedOn(cluster.state, peer, undefined)).toEqual(["node1"]);
  });
});

test.each([
  ["waits for a session that its predecessor had", { waitedMs: 86_400_000 }, true],
  ["waits if each node has a BGPPeer of its own", { sessionsElsewhere: [{ ...tor, peer: "other" }] }, true],
  ["waits if each node has a router of its own", { sessionsElsewhere: [{ ...tor, address: "::1" }] }, true],
  ["waits for the controller's first list", { establishedOn: undefined }, true],
  ["stops waiting for that list after a minute", { establishedOn: undefined, waitedMs: 60_000 }, false],
  ["does not wait on a node that never had the session", { establishedOn: ["node2"] }, false],
  [
    "does not wait while no node has the session",
    { sessionsElsewhere: [{ peer: "b", address: "::1" }], peersDownElsewhere: [tor] },
    false,
  ],
])("a new speaker %s", (_, change, isAwaited) => {
  const usual = {
    node: "node1",
    session: tor,
    establishedOn: ["node1"],
    sessionsElsewhere: [tor],
    peersDownElsewhere: [],
    waitedMs: 0,
  };
  expect(isSessionAwaited({ ...usual, ...change })).toBe(isAwaited);
});

describe("if each node has its own BGPPeer and router address, a new speaker", () => {
  const [second, third, fourth] = [2, 3, 4].map((n) => ({
    node: `node${n}`,
    peer: `tor${n}`,
    address: `192.0.2.${n}`,
  }));
  const late = { waitedMs: 600_000 };

  test.each([
    ["waits for the session that its predecessor had", {}, true],
    ["does not wait on a new node, or for a router that had failed before", { establishedOn: [] }, false],
    ["does not wait if no other node has a session", { sessionsElsewhere: [] }, false],
    ["lets the update try the next node after ten minutes", late, false],
    [
      "keeps waiting if another node has lost its router too",
      { ...late, peersDownElsewhere: [fourth] },
      true,
    ],
    ["keeps waiting if the next node has the last session", { ...late, sessionsElsewhere: [second] }, true],
    [
      "does not take two unnumbered peers for one router",
      { session: { ...tor, address: "" }, peersDownElsewhere: [{ ...fourth, address: "" }] },
      true,
    ],
  ])("%s", (_, change, isAwaited) => {
    const usual = {
      node: "node1",
      session: tor,
      establishedOn: ["node1"],
      sessionsElsewhere: [second, third],
      peersDownElsewhere: [],
      waitedMs: 599_999,
    };
    expect(isSessionAwaited({ ...usual, ...change })).toBe(isAwaited);
  });
});
