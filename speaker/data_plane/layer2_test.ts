import { describe, expect, test } from "bun:test";
import { ArpBudgets, defaultGratuitousTiming, encodeHandover, handoverKind } from "#core/l2/mod.ts";
import { Layer2 } from "./layer2.ts";
import { Problems } from "./problems.ts";

const address = "192.168.1.240";
const bytes = Uint8Array.of(192, 168, 1, 240);
const backup = [{ address, interfaces: [], behind: "node2" }];
const owned = (more: object = {}) => ({ address, interfaces: [], ...more });

/** The layer 2 part of a worker on a node without an interface. */
function worker({ isPresumedDead = false } = {}) {
  const layer2 = new Layer2({
    clock: { steady: () => 0, now: () => 0 } as never,
    report: () => {},
    problems: new Problems(() => {}),
    timing: defaultGratuitousTiming,
    budgets: new ArpBudgets(),
    messenger: { send: () => {} },
    mayCountAsFailed: () => isPresumedDead,
    hearsNothing: () => false,
    nodeWith: () => undefined,
    isLocal: () => false,
    portsChanged: () => {},
    random: () => 0,
  });
  const own = (wanted: object[], now: number, losses = 0, unwanted: string[] = []) =>
    layer2.answer({ wanted: wanted as never, unwanted, isLast: true, losses }, now);
  const offer = (from: string, now: number) =>
    layer2.receive(from, handoverKind.offer, encodeHandover([bytes])[0] as Uint8Array, now);
  const isAnswered = () => layer2.owned.find(address)?.isAnswered;
  return { layer2, own, offer, isAnswered };
}

describe("an address that was taken over by the verdict of the ring", () => {
  test("survives decisions made before the main thread received its reports", () => {
    const { layer2, own, isAnswered } = worker();
    layer2.backUp(backup, []);
    layer2.lost("node2", "dead", 0);
    own([], 10, 0);
    expect(isAnswered()).toBeTrue();
    own([owned()], 20, 1);
    own([], 30, 1);
    expect(isAnswered()).toBeTrue();
  });

  test("is given up when the decision that heeds the verdict does not want it", () => {
    const { layer2, own, isAnswered } = worker();
    layer2.lost("node7", "dead", 0);
    layer2.backUp(backup, []);
    layer2.lost("node2", "left", 0);
    own([], 10, 1);
    expect(isAnswered()).toBeTrue();
    own([], 20, 2);
    expect(isAnswered()).toBeUndefined();
  });
});

describe("a node that others may have found dead", () => {
  test("goes on answering after a pause", () => {
    const { layer2, own, isAnswered } = worker();
    own([owned()], 0);
    layer2.resume(1_000);
    expect(isAnswered()).toBeTrue();
  });

  test("probes for new addresses from the election, but not for those of a failed node", () => {
    const { layer2, own, isAnswered } = worker({ isPresumedDead: true });
    own([owned()], 0);
    expect(isAnswered()).toBeFalse();
    layer2.backUp([{ address: "192.168.1.241", interfaces: [], behind: "node2" }], []);
    layer2.lost("node2", "dead", 0);
    expect(layer2.owned.find("192.168.1.241")?.isAnswered).toBeTrue();
  });

  test.each([
    [1_999, false],
    [2_000, true],
  ])(
    "after a pause until 1,000 ms, answers at once for an address that comes at %d ms: %p",
    (at, isAtOnce) => {
      const { layer2, own, isAnswered } = worker();
      layer2.resume(1_000);
      own([owned()], at);
      expect(isAnswered()).toBe(isAtOnce);
    },
  );

  test("continues a handover", () => {
    const { layer2, own, isAnswered } = worker();
    own([owned()], 0);
    own([owned({ yieldingTo: "node2" })], 10);
    layer2.resume(1_000);
    expect(isAnswered()).toBeTrue();
  });
});

describe("an address that is probed for before its first use", () => {
  test("is taken at once when another speaker hands it over", () => {
    const { layer2, own, offer, isAnswered } = worker();
    own([owned({ needsProbe: true })], 0);
    layer2.tick(0);
    expect(isAnswered()).toBeFalse();
    offer("node2", 50);
    expect(isAnswered()).toBeTrue();
    // The new owner already answers, so another offer changes nothing.
    offer("node2", 150);
    expect(isAnswered()).toBeTrue();
  });

  test("is not taken over from a node that failed", () => {
    const { layer2, own, isAnswered } = worker();
    layer2.backUp([{ address, interfaces: [], behind: "node2", needsProbe: true }], []);
    layer2.lost("node2", "dead", 0);
    expect(isAnswered()).toBeFalse();
    own([owned({ needsProbe: true })], 10, 1);
    expect(isAnswered()).toBeFalse();
  });

  test("is probed for again when the node is elected again during the handover", () => {
    const { own, isAnswered } = worker();
    own([owned({ needsProbe: true })], 0);
    own([owned({ needsProbe: true, yieldingTo: "node2" })], 10);
    own([owned({ needsProbe: true })], 20);
    expect(isAnswered()).toBeFalse();
  });

  test("is not taken from another speaker by a node that does not want it", () => {
    const { offer, isAnswered } = worker();
    offer("node2", 0);
    expect(isAnswered()).toBeUndefined();
  });
});

test("a backup address that was removed, or is now behind another node, is not taken over", () => {
  const { layer2 } = worker();
  const other = { address: "192.168.1.241", interfaces: [], behind: "node2" };
  layer2.backUp([...backup, other], []);
  layer2.backUp([{ ...other, behind: "node3" }], [address]);
  layer2.lost("node2", "dead", 0);
  expect(layer2.owned.size).toBe(0);
  layer2.lost("node3", "dead", 0);
  expect(layer2.owned.size).toBe(1);
});
