/** Each rule of the chaos test must notice its violation. Otherwise a green run would prove nothing. */
import { describe, expect, test } from "bun:test";
import { faultKinds } from "./faults.ts";
import { describeRound, drawRound } from "./rounds.ts";
import * as rules from "./rules.ts";

const fault = (name, node = "node1") => ({ name, node, seconds: 4, afterSeconds: 0 });
const client = (more = {}) => ({
  faults: [fault("unreachable")],
  services: [{ name: "web", address: "192.0.2.1", protocol: "layer2", policy: "Cluster" }],
  startedAt: 1_000,
  faultsEndedAt: 5_000,
  lost: { web: [] },
  ...more,
});
const allLost = (from, to) => Array.from({ length: (to - from) / 100 }, (_, at) => from + 100 * at);
const stored = (incidents = [], periods = []) => ({ incidents, availability: { periods } });
const outage = { service: "default/web", code: "service.unannounced", startedAt: 3_000, endedAt: 20_000 };

describe("the rounds", () => {
  test("depend on the seed and their number alone", () => {
    expect(drawRound(7, 3)).toEqual(drawRound(7, 3));
    const texts = [drawRound(7, 3), drawRound(7, 4), drawRound(8, 3)].map(describeRound);
    expect(new Set(texts).size).toBe(3);
  });

  test("have two different faults, and reach every kind", () => {
    const rounds = Array.from({ length: 200 }, (_, at) => drawRound(1, at + 1));
    expect(rounds.filter(([first, second]) => first.name === second.name)).toEqual([]);
    expect(new Set(rounds.flat().map(({ name }) => name))).toEqual(new Set(Object.keys(faultKinds)));
  });
});

describe("the rules notice", () => {
  test("a request that fails long after the faults", () => {
    expect(rules.servicesRecover(client({ lost: { web: [5_000 + rules.recoveryMs] } }))).toEqual([]);
    expect(rules.servicesRecover(client({ lost: { web: [6_000 + rules.recoveryMs] } }))).toHaveLength(1);
  });

  test("a late failure with a longer limit only if Pods end while the API server is down", () => {
    const violations = (lateMs, ...names) =>
      rules.servicesRecover(
        client({ faults: names.map((name) => fault(name)), lost: { web: [5_000 + lateMs] } }),
      );
    expect(violations(120_000, "api-down", "power-cut")).toEqual([]);
    expect(violations(121_000, "api-down", "power-cut")).toHaveLength(1);
    expect(violations(61_000, "api-down", "unreachable")).toHaveLength(1);
    expect(violations(61_000, "switch-down", "power-cut")).toHaveLength(1);
  });

  test("an address with no MAC, or with two", () => {
    expect(rules.oneMacAnswers({ macs: { a: [], b: ["1"], c: ["1", "2"] } })).toHaveLength(2);
  });

  test.each([
    [["192.0.2.1"], 0],
    [["192.0.2.2"], 1],
    [[], 1],
  ])("a Service whose addresses are %j", (web, count) => {
    expect(rules.addressesStay(client(), { addresses: { web } })).toHaveLength(count);
  });

  test.each([
    ["that a fault killed", fault("speaker-killed"), 137, "Error", 0],
    ["that was killed on another node", fault("speaker-killed", "node2"), 137, "Error", 1],
    ["that was killed by no fault", fault("unreachable"), 137, "Error", 1],
    ["that threw an exception", fault("speaker-killed"), 1, "Error", 1],
    ["that ran out of memory", fault("power-cut"), 137, "OOMKilled", 1],
  ])("a container %s", (_, drawn, exitCode, reason, count) => {
    const pod = { name: "speaker", uid: "a", node: "node1", isOfProduct: true, restarts: 0 };
    const pods = { before: [pod], after: [{ ...pod, restarts: 1, lastEnd: { exitCode, reason } }] };
    expect(rules.nothingCrashes(client({ faults: [drawn] }), { pods })).toHaveLength(count);
  });

  test("a Pod that stays NotReady", () => {
    expect(rules.podsAreReady({ pods: { after: [{ isReady: true }, { isReady: false }] } })).toHaveLength(1);
  });

  test.each([
    ["node1", "move.node-lost", 0],
    ["node2", "move.node-lost", 1],
    ["node2", "move.preferred", 0],
    ["node2", "announce.node-excluded", 1],
    ["node2", "announce.no-local-endpoints", 1],
    ["not-ready", "announce.no-local-endpoints", 0],
    ["not-ready", "move.node-lost", 1],
  ])("an address that leaves %s because of %s", (from, code, count) => {
    const move = { at: 2_000, from, to: ["node3"], why: { code }, subjects: [] };
    expect(rules.addressesLeaveOnlyBrokenNodes(client(), [move], ["not-ready"])).toHaveLength(count);
  });

  test("an address that leaves a node during an update, unless a fault may have hit the stand-in", () => {
    const move = { at: 2_000, from: "node2", to: ["node3"], why: { code: "move.left" }, subjects: [] };
    const violations = (...names) =>
      rules.addressesLeaveOnlyBrokenNodes(client({ faults: names.map((name) => fault(name)) }), [move], []);
    expect(violations("speakers-restart", "api-down")).toHaveLength(1);
    expect(violations("unreachable")).toHaveLength(1);
    expect(violations("speakers-restart", "unreachable")).toEqual([]);
  });

  test("a move by the delivery check, unless most requests were failing just before it", () => {
    const why = { code: "announce.service-not-delivered" };
    const subjects = [{ is: "address", name: "192.0.2.1" }];
    const move = { at: 9_000, from: "node2", to: ["node3"], why, subjects };
    const violations = (lost) => rules.addressesLeaveOnlyBrokenNodes(client({ lost }), [move], []);
    expect(violations({ web: allLost(7_000, 8_900) })).toEqual([]);
    expect(violations({ web: [] })).toHaveLength(1);
    // One dead Pod out of three fails this many requests through every node.
    expect(violations({ web: [8_100, 8_400, 8_700] })).toHaveLength(1);
    expect(violations({ web: [...allLost(2_000, 7_000), ...allLost(9_100, 12_000)] })).toHaveLength(1);
    expect(violations({ web: [], other: allLost(7_000, 8_900) })).toHaveLength(1);
  });

  test("a status that complains although all is well", () => {
    const text = "Services of type LoadBalancer: 1, reachable 1, down 0, waiting 0";
    expect(rules.statusAgrees(client(), { exitCode: 0, text })).toEqual([]);
    expect(rules.statusAgrees(client(), { exitCode: 1, text })).toHaveLength(1);
  });

  test("an outage that is neither recorded nor admitted to be unobserved", () => {
    const down = client({ lost: { web: allLost(2_000, 20_000) } });
    expect(rules.outagesAreRecorded(down, stored())).toHaveLength(1);
    expect(rules.outagesAreRecorded(down, stored([{ outages: [outage] }]))).toEqual([]);
    expect(rules.outagesAreRecorded(down, stored([], [{ state: "unknown", from: 0, to: 9_000 }]))).toEqual(
      [],
    );
  });

  test("a recorded outage that no client had", () => {
    const record = stored([{ outages: [outage] }]);
    expect(rules.recordedOutagesAreReal(client(), record)).toHaveLength(1);
    expect(rules.recordedOutagesAreReal(client({ lost: { web: [4_000] } }), record)).toEqual([]);
  });
});
