import { expect, test } from "bun:test";
import { NetworkVerdict } from "./verdict.ts";

const works = { link: "works", gateway: "answers" };
const noGateway = { link: "works", gateway: "silent" };
const cutOff = { link: "unreachable", gateway: "silent" };
const lossy = { link: "lossy", gateway: "answers" };

/** Returns a function that lets this node and one other report their results for some seconds. */
function node(hasAddress = true) {
  const verdict = new NetworkVerdict();
  let now = 0;
  return (seconds: number, own: object, other: object, cardFaults = [], isCardLossy = false) => {
    const evidence = {
      own,
      others: [other],
      cardFaults,
      isCardLossy,
      hasAddress,
      confirmMs: 5_000,
      noticeMs: 5_000,
    };
    verdict.judge(evidence, now);
    now += seconds * 1_000;
    verdict.judge(evidence, now);
    return verdict.finding;
  };
}

const faults = [
  ["no-gateway", noGateway],
  ["unreachable", cutOff],
  ["packet-loss", lossy],
];

test.each(faults)(
  "%s is the node's fault after another node has done better for a while",
  (fault, result) => {
    const pass = node();
    expect(pass(4, result, works)).toEqual({});
    expect(pass(1, result, works)).toEqual(fault === "packet-loss" ? { loadFault: fault } : { fault });
    expect(pass(0, works, works)).toEqual({});
  },
);

test.each(faults)(
  "%s is only reported if the other node notices it a little later",
  (sharedFault, result) => {
    const pass = node();
    pass(1, works, works);
    pass(4, result, works);
    expect(pass(3_600, result, result)).toEqual({ sharedFault });
    // The other node also notices the repair first.
    expect(pass(4, result, works)).toEqual({ sharedFault });
    expect(pass(5, works, works)).toEqual({});
  },
);

test("two nodes without a gateway are told apart by the same card's other subnet", () => {
  const result = { link: "lossy", gateway: "none" };
  const [faulty, healthy] = [node(), node()];
  healthy(1, works, works);
  expect(healthy(10, result, result)).toEqual({ sharedFault: "packet-loss" });
  expect(faulty(5, result, result, [], true)).toEqual({ loadFault: "packet-loss" });
  expect(healthy(5, result, { ...result, loadFault: "packet-loss" })).toEqual({});
});

test("a network in which no node ever gets an answer has no fault", () => {
  expect(node()(3_600, cutOff, cutOff)).toEqual({});
});

test("a node without an address is not connected only if it reaches nobody", () => {
  expect(node(false)(5, cutOff, works)).toEqual({ fault: "not-connected" });
  expect(node(false)(5, { link: "works", gateway: "none" }, works)).toEqual({});
});

test("each relapse doubles the time for which a node must work", () => {
  const pass = node();
  pass(5, cutOff, works);
  pass(1, works, works);
  for (const seconds of [5, 10, 20]) {
    pass(5, cutOff, works);
    expect(pass(seconds - 1, works, works)).toEqual({ fault: "unreachable" });
    expect(pass(1, works, works)).toEqual({});
  }
});

test("a subnet without a known gateway follows the gateway of the card's other subnet", () => {
  const pass = node();
  const result = { link: "works", gateway: "none" };
  expect(pass(0, result, result, ["no-gateway"])).toEqual({ fault: "no-gateway" });
  expect(pass(0, result, result)).toEqual({});
});

const busy = { load: { receivedBitsPerSecond: 1e8, sentBitsPerSecond: 0 } };

test.each(faults)("ordinary traffic does not change the verdict about %s", (_, result) => {
  expect(node()(5, { ...result, ...busy }, works)).toEqual(node()(5, result, works));
});

test("the loss of a busy card is reported even if no node does better", () => {
  expect(node()(5, { ...lossy, ...busy }, lossy)).toEqual({ loadFault: "packet-loss" });
});

test("a card that loses packets in one subnet loses them in its others", () => {
  for (const result of [works, cutOff])
    expect(node()(0, result, works, [], true)).toEqual({ loadFault: "packet-loss" });
});

test("a card that has lost its gateway keeps that fault when it also loses packets", () => {
  const pass = node();
  pass(5, noGateway, works);
  for (const gateway of ["silent", "untested"])
    expect(pass(60, { ...lossy, ...busy, gateway }, works)).toEqual({ fault: "no-gateway" });
  expect(pass(5, { ...lossy, ...busy }, works)).toEqual({ loadFault: "packet-loss" });
});

test("packet loss ends with the traffic that came with it, or after a minute without loss", () => {
  const [ended, lasting] = [node(), node()];
  for (const pass of [ended, lasting]) pass(5, { ...lossy, ...busy }, works);
  const ordinary = { load: { receivedBitsPerSecond: 2e7, sentBitsPerSecond: 0 } };
  expect(ended(0, { ...works, ...ordinary }, works)).toEqual({});
  expect(lasting(59, { ...works, ...busy }, works)).toEqual({ loadFault: "packet-loss" });
  expect(lasting(1, { ...works, ...busy }, works)).toEqual({});
});

test("two nodes without a gateway do not blame each other because their results differ by chance", () => {
  const other = { link: "lossy", gateway: "none" };
  expect(node()(60, { link: "unreachable", gateway: "none" }, other).fault).toBeUndefined();
});

test("loss in a subnet without a gateway is no fault while the same card works with its gateway", () => {
  const findingOf = (isCardWorking: boolean) => {
    const verdict = new NetworkVerdict();
    const [own, others] = [{ link: "lossy", gateway: "none" }, [works, lossy]];
    const evidence = {
      own,
      others,
      cardFaults: [],
      isCardWorking,
      hasAddress: true,
      confirmMs: 0,
      noticeMs: 0,
    };
    verdict.judge(evidence, 0);
    return verdict.finding;
  };
  expect([findingOf(true), findingOf(false)]).toEqual([{}, { loadFault: "packet-loss" }]);
});

test("a loss that has ended is no fault, although the other node's result recovers first", () => {
  const pass = node();
  expect(pass(3, lossy, lossy)).toEqual({});
  expect(pass(30, { ...lossy, hasStoppedLosing: true }, works)).toEqual({});
  // A lucky streak has not restarted the wait.
  expect(pass(0, lossy, works)).toEqual({ loadFault: "packet-loss" });
});

test("a loss on all nodes is no longer reported ten seconds after it has ended", () => {
  const pass = node();
  const ended = { ...lossy, hasStoppedLosing: true };
  pass(1, works, works);
  expect(pass(10, lossy, lossy)).toEqual({ sharedFault: "packet-loss" });
  expect(pass(9, ended, lossy)).toEqual({ sharedFault: "packet-loss" });
  expect(pass(1, ended, lossy)).toEqual({});
  expect(pass(30, ended, lossy)).toEqual({});
});
