import { describe, expect, test } from "bun:test";
import { encodeSpeakerFacts } from "#core/cluster/mod.ts";
import { parseConfig } from "#core/config/mod.ts";
import { annotated, none, pools } from "#core/config/testing/mod.ts";
import { view } from "#core/ipam/testing/mod.ts";
import { TestRing } from "#core/membership/ring/testing/mod.ts";
import type { SpeakerAction, SpeakerEvent } from "./events.ts";
import type { GossipMember } from "./members/members.ts";
import { testSpeaker } from "./testing/mod.ts";

const address = "10.0.0.1";
const service = "default/web";
const { config } = parseConfig({ ...none, pools, l2Advertisements: [annotated("L2Advertisement", {}, {})] });
const now = { wallMs: 1_000_000, steadyMs: 1_000 };
const settled = { type: "ring-ready", at: 0 } as const;

/** node1 with one Service; node2 has a speaker but may not announce. */
function listed() {
  const speaker = testSpeaker({ hasDataPlane: true });
  const play = (...events: SpeakerEvent[]) => events.flatMap((event) => speaker.apply(event, now));
  const node = (name: string): SpeakerEvent => ({
    type: "node",
    name,
    view: { name, labels: {}, networkUnavailable: name === "node2", internalIPs: [] },
  });
  play(
    { type: "service", service, view: view("web", { ingress: [address] }) },
    { type: "endpoints", service, endpoints: [{ addresses: ["10.244.0.2"], canServe: true }] },
    node("node1"),
    node("node2"),
    { type: "pods", pods: [{ nodeName: "node2", podIP: "192.168.1.12", ready: true }] },
    { type: "config", config },
  );
  return { speaker, play };
}

function announcing() {
  const { speaker, play } = listed();
  const interfaces = [{ name: "eth0", mac: "02:00:00:00:00:01" }];
  play({ type: "synced" }, settled, { type: "announced", address, interfaces, at: 0 }, { type: "tick" });
  return { speaker, play };
}

const only = (name: SpeakerAction["do"], actions: SpeakerAction[]) =>
  actions.filter((each) => each.do === name);
const ring = (state: "alive" | "dead" | "left"): SpeakerEvent => ({
  type: "member",
  node: "node2",
  state,
  lastHeardAt: 0,
  at: 0,
});
const gossip = (state: GossipMember["state"]): SpeakerEvent => ({
  type: "gossip",
  member: {
    node: "node2",
    address: "192.168.1.12",
    port: 7946,
    state,
    since: 0,
    incarnation: 1,
    protocol: [],
  },
});

describe("Speaker", () => {
  test("answers for nothing until the caches are complete and the live speakers are known", () => {
    const { speaker, play } = listed();
    expect(only("answer", play({ type: "synced" }, { type: "tick" }))).toEqual([]);
    expect(speaker.nextDeadline(now)).toBe(Infinity);
    expect(only("answer", play(settled))).toMatchObject([{ addresses: [{ address, needsProbe: true }] }]);
  });

  test.each<[string, SpeakerEvent]>([
    ["its status names it", { type: "l2-status", service, addresses: [address] }],
    ["MetalLB's status names its Service", { type: "l2-status", service, addresses: undefined }],
    ["MetalLB's speakers run and write no status", gossip("alive")],
  ])("does not probe for an address at the start if %s", (_, event) => {
    expect(only("answer", listed().play(event, { type: "synced" }, settled))).toEqual([
      { do: "answer", addresses: [{ address, interfaces: [] }], losses: 0 },
    ]);
  });

  test.each([
    ["before the caches are complete", false],
    ["while the speaker waits for the other speakers", true],
  ])("a local endpoint that becomes ready %s waits for kube-proxy: %p", (_, waits) => {
    const { play } = listed();
    const local = view("web", { ingress: [address], externalTrafficPolicy: "Local" });
    const endpoints = [{ addresses: ["10.244.0.2"], nodeName: "node1", canServe: true }];
    const events: SpeakerEvent[] = [{ type: "endpoints", service, endpoints }, { type: "synced" }];
    play({ type: "service", service, view: local }, ...(waits ? events.toReversed() : events));

    const answers = (event: SpeakerEvent) =>
      only("answer", play(event, { type: "tick" })).some(({ addresses }) => addresses.length > 0);
    expect(answers(settled)).toBe(!waits);
    expect(answers({ type: "proxy-check", service, result: "serves" })).toBe(waits);
  });

  test("has no deadline at rest, and none after it was stopped", () => {
    const { speaker, play } = announcing();
    expect(speaker.nextDeadline(now)).toBe(Infinity);
    play(ring("dead"));
    expect(speaker.nextDeadline(now)).toBe(now.steadyMs);
    play({ type: "stop" });
    expect([speaker.nextDeadline(now), play({ type: "tick" })]).toEqual([Infinity, []]);
  });

  test.each([ring, gossip])("announces again when a dead speaker is back", (source) => {
    const { play } = announcing();
    expect(only("announce-again", play(source("dead"), { type: "tick" }))).toEqual([]);
    expect(only("announce-again", play(source("alive"), { type: "tick" }))).toMatchObject([
      { addresses: [address] },
    ]);
  });

  test("announces again when it learns that the others had declared it dead", () => {
    const { play } = announcing();
    const stableSince = (seconds) => ({
      ...{ type: "facts", node: "node1" },
      facts: encodeSpeakerFacts({
        interfaces: [],
        isTruncated: true,
        stableSince: seconds,
        flaps: 0,
        isAnswering: true,
      }),
    });
    expect(only("announce-again", play(stableSince(1), stableSince(1), { type: "tick" }))).toEqual([]);
    expect(only("announce-again", play(stableSince(2), { type: "tick" }))).toMatchObject([
      { addresses: [address] },
    ]);
  });

  test("tells memberlist what the ring knows", () => {
    const { play } = announcing();
    expect(only("confirm-alive", play(ring("alive"), gossip("suspect")))).toMatchObject([{ node: "node2" }]);
    expect(only("declare-dead", play(ring("left")))).toEqual([]);
    expect(only("declare-dead", play(ring("dead")))).toMatchObject([{ node: "node2" }]);
  });

  test("tells the ring which speakers memberlist has lost", () => {
    const actions = announcing().play(ring("alive"), gossip("suspect"), gossip("dead"), gossip("alive"));
    expect(only("set-gone", actions)).toMatchObject([{ nodes: [] }, { nodes: ["node2"] }, { nodes: [] }]);
  });

  test("memberlist probes at its full rate while the ring misses heartbeats", () => {
    const { play } = announcing();
    play(ring("alive"));
    const healthy = TestRing.among(2).ring.state(1_000);
    const actions = [true, false].flatMap((hasSilentTarget) =>
      play({ type: "ring", ring: { ...healthy, hasSilentTarget }, isRefresh: false }),
    );
    expect(only("probe-rarely", actions)).toMatchObject([{ isRare: false }, { isRare: true }]);
  });

  test("facts that cannot be read change nothing", () => {
    const { speaker, play } = announcing();
    const facts = { interfaces: [], isTruncated: false, stableSince: 1, flaps: 2, isAnswering: true };
    play({ type: "facts", node: "node1", facts: encodeSpeakerFacts(facts) }, { type: "tick" });
    expect(play({ type: "facts", node: "node1", facts: new Uint8Array([9]) })).toMatchObject([
      { do: "log", level: "warn", fields: { fault: "version" } },
    ]);
    expect([speaker.state().facts?.flaps, speaker.nextDeadline(now)]).toEqual([2, Infinity]);
  });
});
