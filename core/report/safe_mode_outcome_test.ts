import { describe, expect, test } from "bun:test";
import { configOf, facts, TestCluster } from "#core/cluster/testing/mod.ts";
import { electionOf, expectedAnswer } from "./expected.ts";
import { eventOfNode, Prediction } from "./prediction.ts";
import { safeModeOutcome } from "./safe_mode_outcome.ts";

const nodes = ["node1", "node2", "node3"];
const keepConnectionsMs = 3_600_000;
const healthy = {
  facts: {
    ...facts("eth0"),
    ...{ failingAddresses: [], hasNetAdmin: true },
    ...{ keepsConnections: true, drainsOnCordon: true },
  },
  netAdmin: { keepConnectionsMs },
};

/** One Service, whose address MetalLB's order gives to the node `first`, and then to `second`. */
function running(report = healthy) {
  const cluster = new TestCluster();
  for (const node of nodes) cluster.speaker(node, report);
  cluster
    .configure(
      configOf("IPAddressPool", "lan", { addresses: ["192.0.2.10/32"] }),
      configOf("L2Advertisement", "l2", {}),
    )
    .lead()
    .service("web");
  const { state } = cluster;
  const first = expectedAnswer(state, "192.0.2.10").node;
  const second = electionOf(state, "192.0.2.10").winnerWithout(first);
  return { cluster, first, second };
}

function predict({ state }, event) {
  const prediction = new Prediction(state, state.after(event));
  while (prediction.step());
  return prediction;
}

const outcomeOf = (cluster, isOn) => safeModeOutcome(predict(cluster, { type: "safeMode", isOn }));
const connectionCodes = ({ effects }) => effects.connections.map(({ why }) => why.code);

describe("entering safe mode", () => {
  test("changes nothing in a healthy cluster", () => {
    expect(outcomeOf(running().cluster, true)).toMatchObject({
      moves: [],
      effects: { announcers: [], connections: [], unknown: [], unreachable: [] },
    });
  });

  test.each([
    ["announce.not-delivering", { failsCheck: true }, {}],
    ["announce.service-not-delivered", { failingAddresses: ["192.0.2.10"] }, {}],
    ["announce.not-answering", { isAnswering: false }, {}],
    ["announce.draining", {}, { isCordoned: true }],
  ])("returns an address to a node that is avoided because of %s", (code, fault, view) => {
    const { cluster, first, second } = running();
    cluster.node(first, view).speaker(first, { ...healthy, facts: { ...healthy.facts, ...fault } });
    const { moves, effects } = outcomeOf(cluster, true);
    expect(moves).toMatchObject([
      { address: "192.0.2.10", service: "default/web", from: second, to: first, whyAvoided: { code } },
    ]);
    expect(effects.announcers).toEqual([]);
    expect(effects.connections).toMatchObject([{ areKept: false, why: { code: "connections.safe-mode" } }]);
    expect(expectedAnswer(cluster.state, "192.0.2.10").node).toBe(second);
  });

  test("keeps a node drained that has the annotation, but breaks the connections that it still serves", () => {
    const { cluster, first } = running();
    cluster
      .node(first, { annotations: { "metallb.io/drain": "true" } })
      .speaker(first, { ...healthy, netAdmin: { keepConnectionsMs, connections: 12 } });
    expect(outcomeOf(cluster, true)).toMatchObject({
      moves: [],
      effects: {
        connections: [
          { areKept: false, why: { code: "connections.drained-node", params: { node: first, count: 12 } } },
        ],
      },
    });
  });

  test("warns of the connections of an earlier move only while they may be forwarded", () => {
    const { cluster, first, second } = running();
    const why = { code: "move.node-lost", params: { from: second } };
    cluster.speaker(first, {
      ...healthy,
      moves: [{ at: 0, address: "192.0.2.10", from: second, to: first, why }],
    });
    expect(connectionCodes(outcomeOf(cluster.pass(60_000), true))).toEqual(["connections.earlier-node"]);
    expect(connectionCodes(outcomeOf(cluster.pass(keepConnectionsMs), true))).toEqual([]);
  });

  test("says that a speaker of another release may not follow", () => {
    const cluster = running().cluster.speaker("node1", { ...healthy, build: "0.0.1" });
    expect(outcomeOf(cluster, true).effects.unknown).toMatchObject([{ code: "predict.older-speakers" }]);
  });
});

describe("in safe mode", () => {
  function inSafeMode() {
    const started = running({ ...healthy, facts: facts("eth0"), safeMode: [] });
    started.cluster.send({ type: "safeMode", isOn: true });
    return started;
  }

  test("the preview of leaving says that the checks and the cordons may move addresses", () => {
    const { cluster, first } = inSafeMode();
    const { moves, effects } = outcomeOf(cluster.node(first, { isCordoned: true }), false);
    expect(moves).toEqual([]);
    expect(effects.unknown).toMatchObject([
      { code: "predict.checks-restart" },
      { code: "predict.cordons-count", params: { nodes: first } },
    ]);
  });

  test("the preview of a drain says that connections break", () => {
    const { cluster, first } = inSafeMode();
    const { connections } = predict(cluster, eventOfNode(cluster.state, first, "drained")).effects();
    expect(connections).toMatchObject([{ areKept: false, why: { code: "connections.safe-mode" } }]);
  });
});
