import { describe, expect, test } from "bun:test";
import { ringGraceMs } from "#core/time/mod.ts";
import { momentOf, testEpochMs } from "#core/time/testing/mod.ts";
import type { PodView } from "#k8s/mod.ts";
import { type GossipMember, Members } from "./members.ts";

const gossip = (
  node: string,
  state: GossipMember["state"],
  overrides: Partial<GossipMember> = {},
): GossipMember => ({
  node,
  address: `192.168.1.1${node.at(-1)}`,
  port: 7946,
  state,
  since: testEpochMs + 50,
  incarnation: 1,
  protocol: [1, 5, 2],
  ...overrides,
});

const pod = (nodeName: string, overrides: Partial<PodView> = {}): PodView => ({
  namespace: "metallb-system",
  name: `speaker-${nodeName}`,
  uid: nodeName,
  nodeName,
  podIP: `192.168.1.1${nodeName.at(-1)}`,
  ready: true,
  ...overrides,
});

describe("Members", () => {
  test("all are in the ring only if it knows every Pod and every member of memberlist to be alive", () => {
    const members = new Members("node1");
    const steps: [() => unknown, boolean][] = [
      [() => members.setPods([pod("node2")], 0), false],
      [() => members.updateFromRing("node2", "alive", 0, momentOf(0)), true],
      [() => members.updateFromMemberlist(gossip("node3", "alive"), momentOf(0)), false],
      [() => members.updateFromMemberlist(gossip("node3", "left"), momentOf(0)), true],
      [() => members.updateFromRing("node2", "dead", 0, momentOf(0)), false],
    ];
    for (const [change, expected] of steps) {
      change();
      expect(members.areAllInRing).toBe(expected);
    }
  });

  test("is itself always alive, and lists only the others", () => {
    const members = new Members("node1");
    members.setPods([pod("node1"), pod("node2")], 0);
    expect(members.isAlive("node1")).toBe(true);
    expect(members.list().map((member) => member.node)).toEqual(["node2"]);
  });

  test("an unknown speaker counts as alive while its Pod is ready", () => {
    const members = new Members("node1");
    members.setPods([pod("node2"), pod("node3", { ready: false })], 0);
    expect([members.isAlive("node2"), members.isAlive("node3"), members.isAlive("node4")]).toEqual([
      true,
      false,
      false,
    ]);
  });

  test("once all had time to send a heartbeat, a ready Pod without one is alive only if none was received", () => {
    const members = new Members("node1");
    members.setPods([pod("node2"), pod("node3")], 0);
    members.settle();
    expect([members.isAlive("node2"), members.isAlive("node3")]).toEqual([true, true]);
    members.updateFromRing("node2", "alive", 1, momentOf(1));
    expect([members.isAlive("node2"), members.isAlive("node3")]).toEqual([true, false]);
  });

  test("believes heartbeats rather than the Pod, in both directions", () => {
    const members = new Members("node1");
    members.setPods([pod("node2"), pod("node3", { ready: false })], 0);
    members.updateFromRing("node2", "dead", 900, momentOf(1500));
    members.updateFromRing("node3", "alive", 1500, momentOf(1500));
    expect([members.isAlive("node2"), members.isAlive("node3")]).toEqual([false, true]);
    expect(members.get("node2")).toMatchObject({
      state: "dead",
      lastHeardAt: 900,
      since: testEpochMs + 1500,
    });
  });

  test("reports that a dead node is alive again", () => {
    const members = new Members("node1");
    members.setPods([pod("node2")], 0);
    expect(members.updateFromRing("node2", "alive", 1, momentOf(1))).toBe(false);
    expect(members.updateFromRing("node2", "dead", 1, momentOf(2))).toBe(false);
    expect(members.updateFromRing("node2", "alive", 3, momentOf(3))).toBe(true);
    members.updateFromRing("node2", "left", 4, momentOf(4));
    expect(members.updateFromRing("node2", "alive", 5, momentOf(5))).toBe(false);
  });

  test("drops the verdict about a Pod that is gone or has another address", () => {
    const members = new Members("node1");
    members.setPods([pod("node2")], 0);
    members.updateFromRing("node2", "dead", 1, momentOf(2));
    members.setPods([pod("node2", { podIP: "192.168.1.99" })], 3);
    expect(members.isAlive("node2")).toBe(true);
    members.setPods([], 4);
    expect(members.isAlive("node2")).toBe(false);
    expect(members.list()).toEqual([]);
  });

  test("a speaker stays in the ring if its Pod's replacement is seen only after the new one has joined", () => {
    const members = new Members("node1");
    members.setPods([pod("node2")], 0);
    members.updateFromMemberlist(gossip("node2", "alive", { capability: 1 }), momentOf(0));
    members.updateFromRing("node2", "alive", 0, momentOf(0));
    members.setPods([], 1_000);
    members.setPods([pod("node2")], 1_000);
    members.review(1_000);
    expect([members.review(1_000 + ringGraceMs), members.get("node2")]).toMatchObject([
      [],
      { by: "ring", isCapable: true },
    ]);
  });

  test("the ready one of two Pods on a node counts", () => {
    const members = new Members("node1");
    const old = pod("node2", { name: "speaker-old", ready: false, podIP: "192.168.1.12" });
    members.setPods([pod("node2"), old], 0);
    expect(members.isAlive("node2")).toBe(true);
    members.setPods([old, pod("node2")], 1);
    expect(members.isAlive("node2")).toBe(true);
  });

  test("memberlist comes before the Pod for a speaker unknown to the ring", () => {
    const members = new Members("node1");
    members.setPods([pod("node2"), pod("node3", { ready: false }), pod("node4")], 0);
    members.updateFromMemberlist(gossip("node2", "dead"), momentOf(0));
    members.updateFromMemberlist(gossip("node3", "suspect"), momentOf(0));
    members.updateFromMemberlist(gossip("node4", "left"), momentOf(0));
    expect(members.list().map(({ state, by }) => `${state} by ${by}`)).toEqual([
      "dead by memberlist",
      "alive by memberlist",
      "left by memberlist",
    ]);
  });

  test("the ring's verdict comes before memberlist's state, both ways", () => {
    const members = new Members("node1");
    members.setPods([pod("node2"), pod("node3")], 0);
    const ours = { capability: 1, fastPort: 7947 };
    members.updateFromMemberlist(gossip("node2", "alive", ours), momentOf(0));
    members.updateFromMemberlist(gossip("node3", "dead", ours), momentOf(0));
    members.updateFromRing("node2", "dead", 1, momentOf(2));
    members.updateFromRing("node3", "alive", 1, momentOf(2));
    expect([members.isAlive("node2"), members.isAlive("node3")]).toEqual([false, true]);
    expect(members.updateFromMemberlist(gossip("node2", "alive", ours), momentOf(0))).toBe(false);
    expect(members.get("node2")).toMatchObject({ by: "ring", state: "dead" });
  });

  test("the ring's last word is over when MetalLB's speaker runs there now, or ours is back after its goodbye", () => {
    const members = new Members("node1");
    members.setPods([pod("node2"), pod("node3")], 0);
    members.updateFromRing("node2", "dead", 1, momentOf(100));
    members.updateFromRing("node3", "left", 1, momentOf(100));
    members.updateFromMemberlist(
      gossip("node3", "alive", { capability: 1, fastPort: 7947, since: testEpochMs + 90 }),
      momentOf(0),
    );
    expect(members.get("node3")).toMatchObject({ state: "left", by: "ring" });
    members.updateFromMemberlist(gossip("node2", "alive"), momentOf(0));
    members.updateFromMemberlist(
      gossip("node3", "alive", { capability: 1, fastPort: 7947, since: testEpochMs + 110 }),
      momentOf(0),
    );
    expect(members.list().map(({ state, by }) => `${state} by ${by}`)).toEqual([
      "alive by memberlist",
      "alive by memberlist",
    ]);
  });

  test("a goodbye counts although the wall clock was set back since the speaker joined", () => {
    const members = new Members("node1");
    members.updateFromMemberlist(gossip("node2", "alive", { capability: 1 }), momentOf(50));
    members.updateFromRing("node2", "left", 1, momentOf(100, -3_600_000));
    expect(members.get("node2")).toMatchObject({ state: "left", by: "ring" });
  });

  test("a ready Pod without a sign of life is dead once others are alive, also by memberlist", () => {
    const members = new Members("node1");
    members.setPods([pod("node2"), pod("node3")], 0);
    members.updateFromMemberlist(gossip("node2", "alive"), momentOf(0));
    expect(members.isAlive("node3")).toBe(true);
    members.settle();
    expect([members.isAlive("node2"), members.isAlive("node3")]).toEqual([true, false]);
  });

  test("a member of memberlist needs no Pod, and is dropped without one when it is dead", () => {
    const members = new Members("node1");
    members.updateFromMemberlist(gossip("node9", "alive"), momentOf(0));
    members.updateFromMemberlist(gossip("node1", "alive"), momentOf(0));
    expect(members.list()).toMatchObject([{ node: "node9", address: "192.168.1.19", state: "alive" }]);
    members.updateFromMemberlist(gossip("node9", "dead"), momentOf(0));
    expect(members.list()).toEqual([]);
    expect(members.isAlive("node9")).toBe(false);
  });

  test("reports that a node is alive again according to memberlist", () => {
    const members = new Members("node1");
    members.setPods([pod("node2")], 0);
    expect(members.updateFromMemberlist(gossip("node2", "alive"), momentOf(0))).toBe(false);
    expect(members.updateFromMemberlist(gossip("node2", "suspect"), momentOf(0))).toBe(false);
    expect(members.updateFromMemberlist(gossip("node2", "dead"), momentOf(0))).toBe(false);
    expect(members.updateFromMemberlist(gossip("node2", "alive"), momentOf(0))).toBe(true);
  });

  test("a speaker of ours is known by the ring's hearing or by memberlist's metadata", () => {
    const members = new Members("node1");
    members.setPods([pod("node2"), pod("node3"), pod("node4")], 0);
    members.updateFromMemberlist(gossip("node2", "alive", { capability: 1, fastPort: 7947 }), momentOf(0));
    members.updateFromRing("node3", "alive", 1, momentOf(1));
    members.updateFromMemberlist(gossip("node4", "alive"), momentOf(0));
    expect(["node1", "node2", "node3", "node4"].map((node) => members.isCapable(node))).toEqual([
      true,
      true,
      true,
      false,
    ]);
  });

  test("a Pod with a new address drops memberlist's state of the old one, not of the new one", () => {
    const members = new Members("node1");
    members.setPods([pod("node2"), pod("node3")], 0);
    members.updateFromMemberlist(gossip("node2", "dead"), momentOf(0));
    members.updateFromMemberlist(gossip("node3", "dead", { address: "192.168.1.98" }), momentOf(0));
    members.setPods([pod("node2", { podIP: "192.168.1.99" }), pod("node3", { podIP: "192.168.1.98" })], 1);
    expect([members.isAlive("node2"), members.isAlive("node3")]).toEqual([true, false]);
  });

  test("disabled as in MetalLB: every node counts as having a speaker", () => {
    const members = new Members("node1", { isDisabled: true });
    members.setPods([pod("node2", { ready: false })], 0);
    expect([members.isAlive("node2"), members.isAlive("node7")]).toEqual([true, true]);
  });
});

describe("a speaker of ours that the ring does not hear", () => {
  const ours = { capability: 1, fastPort: 7947 };

  /** The ring found node2 dead, and node2 refuted it in memberlist at 0 ms. */
  function refuted(): Members {
    const members = new Members("node1");
    members.setPods([pod("node2")], 0);
    members.updateFromRing("node2", "dead", 0, momentOf(0));
    members.updateFromMemberlist(gossip("node2", "alive", ours), momentOf(0));
    members.review(0);
    return members;
  }

  test("is left to memberlist after the grace, until the ring hears it again", () => {
    const members = refuted();
    expect([members.nextDeadline(), members.review(ringGraceMs - 1)]).toEqual([ringGraceMs, []]);
    expect(members.get("node2")).toMatchObject({ state: "dead", by: "ring", isCapable: true });
    expect([members.review(ringGraceMs), members.nextDeadline()]).toEqual([["node2"], Infinity]);
    for (const state of ["alive", "dead", "alive"] as const) {
      members.updateFromMemberlist(gossip("node2", state, ours), momentOf(0));
      expect(members.get("node2")).toMatchObject({ state, by: "memberlist", isCapable: false });
    }
    members.updateFromRing("node2", "alive", 0, momentOf(0));
    expect(members.get("node2")).toMatchObject({ state: "alive", by: "ring", isCapable: true });
  });

  test.each<[string, (members: Members) => unknown]>([
    [
      "the ring hears it in time, as after a restart",
      (members) => members.updateFromRing("node2", "alive", 0, momentOf(0)),
    ],
    [
      "memberlist suspects it",
      (members) => members.updateFromMemberlist(gossip("node2", "suspect", ours), momentOf(0)),
    ],
    ["it said goodbye to the ring", (members) => members.updateFromRing("node2", "left", 100, momentOf(100))],
  ])("is still decided by the ring if %s", (_, change) => {
    const members = refuted();
    change(members);
    expect([members.review(ringGraceMs), members.nextDeadline()]).toEqual([[], Infinity]);
    expect(members.get("node2")).toMatchObject({ by: "ring", isCapable: true });
  });

  test("is outside the ring even if it has to refute a suspicion every second", () => {
    const members = refuted();
    const found = [1_000, 2_000, 3_000].flatMap((atMs) =>
      (["suspect", "alive"] as const).flatMap((state) => {
        members.updateFromMemberlist(gossip("node2", state, ours), momentOf(atMs));
        return members.review(atMs);
      }),
    );
    expect(found).toEqual(["node2"]);
    expect(members.get("node2")).toMatchObject({ state: "alive", by: "memberlist" });
  });

  test("gets more time if this thread was stalled, because the ring's report may be unread", () => {
    const members = refuted();
    expect([members.review(10_000), members.nextDeadline()]).toEqual([[], 10_500]);
    expect(members.review(10_500)).toEqual(["node2"]);
  });

  test("takes no part in handovers if it was never heard; MetalLB's speakers are not awaited", () => {
    const members = new Members("node1");
    members.updateFromMemberlist(gossip("node2", "alive", ours), momentOf(0));
    members.updateFromMemberlist(gossip("node3", "alive"), momentOf(0));
    expect([members.review(0), members.isCapable("node2")]).toEqual([[], true]);
    expect([members.review(ringGraceMs), members.isCapable("node2")]).toEqual([["node2"], false]);
  });
});

test("another key is noted for a speaker until memberlist hears it", () => {
  const members = new Members("node1");
  const address = "10.0.0.2";
  members.setPods([{ nodeName: "node2", podIP: address, ready: false }], 0);
  expect(["10.0.0.9", address, address].map((from) => members.noteOtherKey(from))).toEqual([
    false,
    true,
    false,
  ]);
  members.setPods([{ nodeName: "node2", podIP: address, ready: true }], 0);
  expect(members.get("node2").hasOtherKey).toBe(true);
  members.updateFromMemberlist(
    { node: "node2", address, state: "alive", since: 0 },
    { wallMs: 0, steadyMs: 0 },
  );
  members.noteOtherKey(address);
  expect(members.get("node2").hasOtherKey).toBeUndefined();
});

test.each(["left", "dead"])("a speaker of MetalLB gets no handover where one of ours is %s", (state) => {
  const members = new Members("node1");
  const now = { wallMs: 0, steadyMs: 0 };
  members.setPods([{ nodeName: "node2", podIP: "10.0.0.2", ready: true }], 0);
  members.updateFromRing("node2", state, 0, now);
  members.updateFromMemberlist({ node: "node2", address: "10.0.0.2", state: "alive", since: 0 }, now);
  expect(members.get("node2")).toMatchObject({ state: "alive", isCapable: false });
});
