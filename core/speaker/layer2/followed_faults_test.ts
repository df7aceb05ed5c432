import { expect, test } from "bun:test";
import { LonePart } from "../testing/mod.ts";

const [address, subnet] = ["192.168.1.200", "192.168.1.0/24"];
const lossy = { faultyNetworks: [{ subnet, fault: "packet-loss" }] };
const failing = { failsCheck: true };

/** Returns a function that gives node1 and node2 these faults, lets time pass, and returns the takeovers that node1 publishes. */
function node1() {
  const part = new LonePart("followed-faults", {});
  let nowMs = 0;
  return (seconds: number, own: object, other: object, taken?: string) => {
    const layer2 = taken
      ? [{ address: taken, before: { rank: "second", winner: "node2" }, after: { rank: "first" } }]
      : [];
    part.tick({
      nodeFacts: [
        { name: "node1", ...own },
        { name: "node2", ...other },
      ],
      decision: { layer2 },
    });
    nowMs += seconds * 1_000;
    part.tick({ now: { wallMs: nowMs, steadyMs: nowMs } });
    return part.actions.at(-1)?.facts.takeovers ?? [];
  };
}

test("a takeover because of loss is published at once, and for as long as the loss has followed", () => {
  const pass = node1();
  const takeovers = [{ from: "node2", kind: "network", scope: subnet }];
  expect(pass(10, {}, lossy, address)).toEqual(takeovers);
  expect(pass(15, lossy, lossy)).toEqual(takeovers);
  expect(pass(86_400, lossy, {})).toEqual(takeovers);
  expect(pass(0, {}, {})).toEqual([]);
});

test("a takeover is withdrawn if the old node does not recover", () => {
  const pass = node1();
  pass(10, {}, lossy, address);
  expect(pass(49, lossy, lossy)).toHaveLength(1);
  expect(pass(1, lossy, lossy)).toEqual([]);
});

test("a takeover lasts while only damping keeps the old node's fault", () => {
  const pass = node1();
  const damped = (link: string, gateway = "answers") => ({
    ...lossy,
    facts: { networks: [{ subnet, link, gateway }] },
  });
  pass(50, {}, damped("lossy"), address);
  expect(pass(300, lossy, damped("works"))).toHaveLength(1);
  expect(pass(86_400, lossy, {})).toHaveLength(1);

  for (const old of [damped("lossy"), damped("works", "silent")]) {
    const pass = node1();
    pass(100, {}, damped("works"), address);
    expect(pass(0, lossy, old)).toEqual([]);
  }
});

const forwarding = (link: string, keepsConnections = true) => ({
  facts: { keepsConnections, networks: [{ subnet, link, gateway: "answers" }] },
});

test("a takeover lasts while forwarded connections may fill both links", () => {
  const pass = node1();
  pass(10, forwarding("works"), lossy, address);
  for (const own of [forwarding("lossy"), forwarding("unreachable"), { ...lossy, ...forwarding("works") }])
    expect(pass(300, own, lossy)).toHaveLength(1);
  expect(pass(0, forwarding("works"), lossy)).toEqual([]);
});

test.each([
  ["this node had begun to lose packets before", "doubtful", true],
  ["this node forwards no connections", "works", false],
])("two lossy links are two faults if %s", (_, link, keepsConnections) => {
  const pass = node1();
  expect(pass(10, forwarding(link, keepsConnections), lossy, address)).toHaveLength(1);
  expect(pass(50, forwarding("lossy", keepsConnections), lossy)).toEqual([]);
});

test("a later fault of this node is its own", () => {
  const pass = node1();
  pass(10, {}, lossy, address);
  pass(1, {}, {});
  expect(pass(1, lossy, {})).toEqual([]);
});

test.each([
  ["this node had the fault before", lossy, lossy, address],
  ["the address is in another subnet", {}, lossy, "10.0.0.1"],
  ["the old node has no carrier", {}, { faultyNetworks: [{ subnet, fault: "no-carrier" }] }, address],
])("a move is no takeover if %s", (_, own, other, taken) => {
  expect(node1()(1, own, other, taken)).toEqual([]);
});

test("a failed delivery check must come and go with the addresses once", () => {
  const pass = node1();
  expect(pass(1, {}, failing, address)).toEqual([]);
  pass(4, failing, failing);
  expect(pass(1, failing, {})).toEqual([]);
  pass(1, {}, {});
  expect(pass(1, {}, failing, address)).toEqual([{ from: "node2", kind: "node-check" }]);
});
