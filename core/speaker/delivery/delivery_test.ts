import { describe, expect, test } from "bun:test";
import { encodeSpeakerFacts, type SpeakerFacts } from "#core/cluster/mod.ts";
import { parseConfig } from "#core/config/mod.ts";
import { annotated, none, pools } from "#core/config/testing/fixtures.ts";
import type { NodeView, ServiceView } from "#core/ipam/mod.ts";
import { view } from "#core/ipam/testing/services.ts";
import { parsePrefix } from "#core/net/mod.ts";
import type { SpeakerAction, SpeakerEvent } from "../events.ts";
import { testSpeaker } from "../testing/mod.ts";

const names = ["node1", "node2", "node3"];
const macOf = (node: string) => `02:00:00:00:00:0${node.at(-1)}`;
const ports = [{ name: "", protocol: "TCP", port: 80, nodePort: 30_080 }];
const passed = {
  type: "delivery",
  state: { failure: undefined, failedServices: [], unanswered: [], unchecked: [] },
} as const;

/** node1 among three nodes. The preferred one wins at layer 2, before node1. */
function cluster({
  preferred = "node1",
  subnets = {} as Record<string, string>,
  protocol = "layer2",
  annotations = {},
} = {}) {
  const speaker = testSpeaker({ hasDataPlane: true, checksDelivery: true, standInMs: 60_000 });
  const actions: SpeakerAction[] = [];
  let steadyMs = 0;
  const play = (...events: SpeakerEvent[]) => {
    for (const event of [...events, ...Array(3).fill({ type: "tick" })]) {
      steadyMs += event.type === "tick" ? 300 : 0;
      actions.push(...speaker.apply(event, { wallMs: 1e9 + steadyMs, steadyMs }));
    }
  };
  const subnetOf = (node: string) => subnets[node] ?? "192.168.1";
  const addressOf = (node: string) => `${subnetOf(node)}.1${node.at(-1)}`;
  const node = (name: string, more: Partial<NodeView> = {}): SpeakerEvent => ({
    ...{ type: "node", name },
    view: { name, labels: { name }, networkUnavailable: false, internalIPs: [addressOf(name)], ...more },
  });
  const facts = (name: string, more: Partial<SpeakerFacts> = {}): SpeakerEvent => ({
    ...{ type: "facts", node: name },
    facts: encodeSpeakerFacts({
      interfaces: [{ name: `eth${name.at(-1)}`, connected: [parsePrefix(`${subnetOf(name)}.0/24`)] }],
      ...{ macs: [macOf(name)], isTruncated: false, stableSince: 1, flaps: 0, isAnswering: true },
      ...{ ranksReadiness: true, knowsDelivery: true, failingAddresses: [], ...more },
    }),
  });
  const member = (name: string, state: "alive" | "left"): SpeakerEvent => ({
    type: "member",
    node: name,
    state,
    lastHeardAt: 0,
    at: 0,
  });
  const service = (
    number: number,
    more: Partial<ServiceView> = {},
    on = ["node2", "node3"],
  ): SpeakerEvent[] => [
    {
      type: "service",
      service: `${more.namespace ?? "default"}/s${number}`,
      view: view(`s${number}`, { ingress: [`10.0.0.${number}`], ports, ...more }),
    },
    {
      type: "endpoints",
      service: `${more.namespace ?? "default"}/s${number}`,
      endpoints: on.map((nodeName) => ({ addresses: ["x"], canServe: true, nodeName })),
    },
  ];
  const preferredNodeSelectors = [
    [preferred, 50],
    ["node1", 10],
  ].map(([name, weight]) => ({ weight, preference: { matchLabels: { name } } }));
  const advertisements =
    protocol === "bgp"
      ? { bgpAdvertisements: [annotated("BGPAdvertisement", {}, {})] }
      : {
          l2Advertisements: [
            annotated("L2Advertisement", annotations, preferred ? { preferredNodeSelectors } : {}),
          ],
        };
  const start = (...events: SpeakerEvent[]) =>
    play(
      ...names.flatMap((name) => [node(name), facts(name)]),
      {
        type: "pods",
        pods: names.map((nodeName) => ({ nodeName, podIP: addressOf(nodeName), ready: true })),
      },
      ...names.slice(1).map((name) => member(name, "alive")),
      { type: "config", config: parseConfig({ ...none, pools, ...advertisements }).config },
      ...events,
      ...([{ type: "synced" }, { type: "settled", at: 0 }] as const),
    );
  const last = (name: SpeakerAction["do"]) => actions.findLast((each) => each.do === name);
  const announce = () =>
    play({
      type: "announced",
      address: "10.0.0.1",
      interfaces: [{ name: "eth1", mac: macOf("node1") }],
      at: 0,
    });
  return { speaker, actions, play, start, last, node, facts, member, service, announce };
}

const isTakingOver = ({ parts, view }) => parts.startup.isTakingOver(view);
const standInOf = ({ parts, view }) => parts.delivery.standIn(view);

describe("the sample", () => {
  test("goes to the node's MAC, and is compared with the other nodes; nothing is announced before its result", () => {
    const { speaker, start, play, last, service } = cluster();
    start(...service(1));
    const target = (from: string, to: string) => ({ address: "10.0.0.1", port: 80, from, macs: [macOf(to)] });
    expect(last("check-delivery").checks).toMatchObject([
      {
        askers: [
          { node: "node2", target: target("eth2", "node1"), nodePort: { address: "192.168.1.11" } },
          { node: "node3" },
        ],
        references: [{ target: target("eth1", "node2") }, { target: target("eth1", "node3") }],
      },
    ]);
    expect([last("answer"), last("set-peers"), isTakingOver(speaker)]).toEqual([undefined, undefined, true]);
    play(passed);
    expect([last("answer").addresses.length, isTakingOver(speaker)]).toEqual([1, false]);
  });

  test("uses the node port between subnets", () => {
    const { start, last, service } = cluster({ subnets: { node1: "192.168.2" } });
    start(...service(1));
    const [{ askers }] = last("check-delivery").checks;
    expect(askers[0].target).toEqual({
      address: "192.168.2.11",
      port: 30_080,
      from: "192.168.1.12",
      macs: [],
    });
  });

  test.each<[string, Partial<ServiceView>]>([
    ["UDP only", { ports: [{ name: "", protocol: "UDP", port: 53 }] }],
    ["source ranges", { sourceRanges: ["192.0.2.0/24"] }],
    ["session affinity and two Pods", { hasSessionAffinity: true }],
    ["the annotation", { annotations: { "metallb.io/delivery-check": "false" } }],
    ["no endpoint on this node under Local", { externalTrafficPolicy: "Local" }],
  ])("leaves out a Service with %s, and does not wait", (_, more) => {
    const { speaker, start, last, service } = cluster();
    start(...service(1, more));
    expect([last("check-delivery").checks, isTakingOver(speaker)]).toEqual([[], false]);
  });

  test("stays small, keeps its first Service, takes in one that changed, and reaches all in time", () => {
    const { start, play, last, actions, service } = cluster();
    const sampled = () => last("check-delivery").checks.map((check) => check.service);
    start(...Array.from({ length: 40 }, (_, index) => service(index + 1)).flat());
    const [first] = sampled();
    play(passed, ...service(30));
    expect(sampled()).toContain("default/s30");
    for (let count = 0; count < 130; count++) play();
    expect([sampled().length, sampled()[0]]).toEqual([16, first]);
    const all = actions.flatMap((each) => (each.do === "check-delivery" ? each.checks : []));
    expect(new Set(all.map((check) => check.service)).size).toBe(40);
  });

  test("that is full takes new Services in every five seconds, but follows its own Services at once", () => {
    const { start, play, last, actions, service } = cluster();
    start(...Array.from({ length: 20 }, (_, index) => service(index + 1)).flat());
    play(passed);
    /** Ten changes in nine seconds. */
    const samplesFor = (change: (turn: number) => SpeakerEvent[]) => {
      actions.length = 0;
      for (let turn = 0; turn < 10; turn++) play(...change(turn));
      return actions.filter((each) => each.do === "check-delivery").length;
    };
    expect(samplesFor((turn) => service(21 + turn))).toBeWithin(1, 3);
    for (let count = 0; count < 6; count++) play();
    expect(last("check-delivery").checks.map((check) => check.service)).toContain("default/s30");
    expect(samplesFor(() => service(30))).toBeGreaterThanOrEqual(10);
  });

  test("keeps the Services of a small namespace while a large one changes all of its own", () => {
    const { start, play, actions, service } = cluster();
    const large = Array.from({ length: 100 }, (_, index) => service(index + 10, { namespace: "tenant" }));
    start(...large.flat(), ...[1, 2, 3, 4, 5, 6].flatMap((number) => service(number)));
    play(passed);
    for (const events of large) play(...events);
    const samples = actions.flatMap((each) => (each.do === "check-delivery" ? [each.checks] : []));
    const counts = samples
      .slice(1)
      .map((checks) => checks.filter(({ tenant }) => tenant === "default").length);
    expect([counts.length > 15, new Set(counts)]).toEqual([true, new Set([6])]);
  });

  test("takes in a Service that fails on another node, and keeps one that fails on this one", () => {
    const { start, play, last, facts, service } = cluster();
    const sampled = () => last("check-delivery").checks.map((check) => check.service);
    start(...Array.from({ length: 100 }, (_, index) => service(index + 1)).flat());
    play(passed);
    expect(sampled()).not.toContain("default/s50");
    play(facts("node2", { failingAddresses: ["10.0.0.50"] }));
    const { references } = last("check-delivery").checks.find((check) => check.service === "default/s50");
    expect(references.map(({ node }) => node)).toEqual(["node3", "node2"]);
    const failure = {
      service: "default/s50",
      address: "10.0.0.50",
      port: 80,
      by: "node2",
      reference: "node3",
    };
    play({ ...passed, state: { ...passed.state, failedServices: [failure] } });
    expect(last("report-not-delivering")).toMatchObject({
      service: "default/s50",
      why: { code: "delivery.service-failed" },
    });
    for (let count = 0; count < 100; count++) play();
    expect([sampled().length, sampled().includes("default/s50")]).toEqual([17, true]);
  });

  test("drops a failing Service at once when it loses its address, and waits after its other changes", () => {
    const { speaker, start, play, service } = cluster();
    start(...service(1), ...service(2));
    const failure = { service: "default/s1", serviceAddress: "10.0.0.1", address: "10.0.0.1", port: 80 };
    play({ ...passed, state: { ...passed.state, failedServices: [failure] } });
    /** The samples that follow within the same millisecond. */
    const samplesAfter = (events: SpeakerEvent[], steadyMs: number) =>
      [...events, ...Array(3).fill({ type: "tick" })]
        .flatMap((event) => speaker.apply(event, { wallMs: 1e9 + steadyMs, steadyMs }))
        .flatMap((each) => (each.do === "check-delivery" ? [each.checks.map((check) => check.service)] : []));
    expect(samplesAfter(service(2), 10_000)).toHaveLength(1);
    expect(samplesAfter(service(1), 10_001)).toEqual([]);
    const deleted = { type: "service", service: "default/s1", view: undefined };
    expect(samplesAfter([deleted, ...service(2)], 10_002)).toEqual([["default/s2"]]);
  });

  test("begins with the cluster IPs of the families in use, which also serve a stand-in", () => {
    const { speaker, start, play, last, service, announce } = cluster();
    const system = { type: "ClusterIP", ingress: [], ports: [{ name: "", protocol: "TCP", port: 443 }] };
    start(
      ...service(1, { ports: [{ name: "", protocol: "UDP", port: 53 }] }),
      ...[
        ["default/kubernetes", "10.96.0.1"],
        ["metallb-system/metallb-webhook-service", "10.96.0.2", "fd00::2"],
      ].flatMap(([key, ...clusterIPs]) =>
        service(0, { ...system, clusterIPs }).map((event) => ({ ...event, service: key })),
      ),
    );
    expect(last("check-delivery").checks).toMatchObject([
      { address: "10.96.0.2", isClusterIp: true, askers: [{ target: { macs: [macOf("node1")] } }, {}] },
      { address: "10.96.0.1", isClusterIp: true },
    ]);
    play(passed);
    announce();
    expect(standInOf(speaker)?.targets).toHaveLength(2);
  });

  test("names the namespaces that have one announcer, also through the other family of a Service", () => {
    const { start, last, service } = cluster();
    const tenant = (number, ingress) => service(number, { namespace: "tenant", ingress });
    start(...service(1), ...tenant(2, ["10.0.0.1", "10.0.0.2"]), ...tenant(3, ["10.0.0.2"]), ...service(4));
    const sharing = { group: "10.0.0.1", namespaceCount: 2 };
    const found = last("check-delivery").checks.map((check) => [check.service, check.sharing]);
    expect(Object.fromEntries(found)).toEqual({
      "default/s1": sharing,
      "tenant/s2": sharing,
      "tenant/s3": sharing,
    });
  });

  test("gives a stand-in targets of several namespaces, so that one cannot end it", () => {
    const { speaker, start, play, service, announce } = cluster();
    start(...[2, 3, 4].flatMap((number) => service(number, { namespace: "tenant" })));
    play(...service(1), passed);
    announce();
    expect(standInOf(speaker).targets.map(({ address }) => address)).toContain("10.0.0.1");
  });

  test("says which Services have all their Pods on this node", () => {
    const { start, last, service } = cluster();
    start(...service(1, {}, ["node1"]), ...service(2, {}, ["node1", "node2"]));
    expect(last("check-delivery").checks.map(({ hasAllPods }) => hasAllPods)).toEqual([true, false]);
  });

  test("is sent by the node with all Pods only if there is no other", () => {
    const { start, play, last, member, service } = cluster();
    start(...service(1, {}, ["node2"]));
    expect(last("check-delivery").checks).toMatchObject([
      { askers: [{ node: "node3" }], isAskedByPodsNode: false },
    ]);
    play(passed, member("node3", "left"));
    expect(last("check-delivery").checks).toMatchObject([
      { askers: [{ node: "node2" }], isAskedByPodsNode: true },
    ]);
  });
});

describe("a Service that fails alone", () => {
  const failing = { failingAddresses: ["10.0.0.1"] };
  const leaving = (given: ReturnType<typeof cluster>) =>
    given
      .last("answer")
      .addresses.flatMap(({ address, yieldingTo }) => (yieldingTo ? `${address} to ${yieldingTo}` : []));

  test("moves alone, once all speakers know such failures", () => {
    const given = cluster();
    const { start, play, facts, service } = given;
    start(...service(1), ...service(2));
    play(passed, facts("node3", { failingAddresses: undefined }), facts("node1", failing));
    expect(leaving(given)).toEqual([]);
    play(facts("node3", failing));
    expect(leaving(given)).toEqual(["10.0.0.1 to node2"]);
  });

  test("goes to the one node through which it answers, even if that fails as a whole", () => {
    const given = cluster();
    const { start, play, facts, service } = given;
    start(...service(1), ...service(2));
    play(passed);
    play(facts("node1", failing), facts("node2", failing), facts("node3", { failsCheck: true }));
    expect(leaving(given)).toEqual(["10.0.0.1 to node3"]);
  });

  test("pushes no other address on under bounded spread", () => {
    const given = cluster({ preferred: "", annotations: { "metallb.io/spread": "bounded" } });
    const { start, play, last, facts, service } = given;
    const own = () => last("answer").addresses.map(({ address }) => address);
    start(...Array.from({ length: 24 }, (_, index) => service(index + 1)).flat());
    play(passed);
    const before = own();
    const failingAddresses = Array.from({ length: 24 }, (_, index) => `10.0.0.${index + 1}`).filter(
      (each) => !before.includes(each),
    );
    play(facts("node2", { failingAddresses }), facts("node3", { failingAddresses }));
    expect([own().length, leaving(given)]).toEqual([24, []]);
  });

  test("loses its route, with the Service that shares its address, and no other does", () => {
    const { start, play, last, facts, service } = cluster({ protocol: "bgp" });
    const changed = () =>
      last("change-routes").changes.map(({ service, after }) => `${service} ${after.length}`);
    start(...service(1), ...service(2), ...service(3, { ingress: ["10.0.0.1"] }));
    play(passed, facts("node1", failing));
    expect(changed()).toEqual(["default/s1 1", "default/s2 1", "default/s3 1"]);
    play(facts("node2", { isRouting: true }));
    expect(changed()).toEqual(["default/s1 0", "default/s3 0"]);
    play(facts("node2", { isRouting: true, ...failing }));
    expect(changed()).toEqual(["default/s1 1", "default/s3 1"]);
  });
});

describe("a node that fails the check", () => {
  const failing = { failsCheck: true } as const;

  test("hands its addresses over, unless all fail or a speaker is of an older release", () => {
    const { start, play, last, facts, service } = cluster();
    const isYielding = () => last("answer").addresses[0].yieldingTo !== undefined;
    start(...service(1));
    play(passed, facts("node3", { knowsDelivery: undefined }), facts("node1", failing));
    expect(isYielding()).toBe(false);
    play(facts("node3"));
    expect(isYielding()).toBe(true);
    play(facts("node2", failing), facts("node3", failing));
    expect(isYielding()).toBe(false);
  });

  test.each([
    ["announce.not-delivering", ({ facts }) => [facts("node1", failing)]],
    ["announce.not-delivering", ({ facts, member }) => [member("node3", "left"), facts("node1", failing)]],
    ["announce.service-not-delivered", ({ facts }) => [facts("node1", { failingAddresses: ["10.0.0.1"] })]],
    [
      "announce.draining",
      ({ node }) => [
        node("node1", { labels: { name: "node1" }, annotations: { "metallb.io/drain": "true" } }),
      ],
    ],
    [
      "move.preferred",
      ({ node }) => [node("node1", { labels: {} }), node("node2", { labels: { name: "node1" } })],
    ],
  ])("records the cause of the move: %s", (code, cause) => {
    const given = cluster();
    const { speaker, start, play, last, service, announce } = given;
    start(...service(1));
    play(passed);
    announce();
    play(...cause(given));
    const to = last("answer").addresses[0].yieldingTo;
    play({ type: "released", address: "10.0.0.1", to, why: "claimed", at: 0 });
    expect(speaker.state().moves).toMatchObject([{ from: "node1", to, why: { code } }]);
  });

  test("withdraws its routes only while a node that passes has a router", () => {
    const { start, play, last, facts, member, service } = cluster({ protocol: "bgp" });
    const routes = () => last("change-routes").changes[0].after.length;
    start(...service(1));
    play(passed, facts("node1", failing));
    expect(routes()).toBe(1);
    play(facts("node2", { isRouting: true }));
    expect(routes()).toBe(0);
    play(member("node2", "left"));
    expect(routes()).toBe(1);
  });
});

describe("a stand-in", () => {
  test("is asked by a speaker that stops", () => {
    const { speaker, start, play, service, announce, facts } = cluster();
    start(...service(1));
    play(passed, facts("node2", { standsInFor: "node9" }));
    announce();
    expect(standInOf(speaker)).toMatchObject({
      node: "node3",
      limitMs: 60_000,
      targets: [{ from: "eth3", macs: [macOf("node1")] }],
      test: {
        observer: "node1",
        answers: [{ address: "10.0.0.1", mac: macOf("node1"), from: "eth3", to: macOf("node1") }],
      },
    });
  });

  test("is asked without a test of its answers while a speaker is of the previous release", () => {
    const { speaker, start, play, service, announce, facts } = cluster();
    start(...service(1));
    play(passed, facts("node3", { failingAddresses: undefined }));
    announce();
    expect(standInOf(speaker)).toMatchObject({ node: "node2", test: undefined });
  });

  test.each<[string, (given: ReturnType<typeof cluster>) => SpeakerEvent[]]>([
    ["the node shuts down", ({ node }) => [node("node1", { isShuttingDown: true })]],
    ["a speaker is of an older release", ({ facts }) => [facts("node3", { knowsDelivery: undefined })]],
    ["no Service can be checked", ({ service }) => service(1, { sourceRanges: ["192.0.2.0/24"] })],
    [
      "no other node is on the link",
      ({ facts }) => ["node2", "node3"].map((name) => facts(name, { interfaces: [] })),
    ],
  ])("is not asked if %s", (_, events) => {
    const given = cluster();
    given.start(...given.service(1));
    given.play(passed);
    given.announce();
    given.play(...events(given));
    expect(standInOf(given.speaker)).toBeUndefined();
  });

  function watchedBy(...watchers: string[]) {
    const given = cluster();
    given.start(...given.service(1));
    given.play(passed, { type: "ring", ring: { watchers, verdicts: [] } });
    given.announce();
    given.play();
    return given;
  }

  test("is asked in advance among the watchers, with a third node as the observer", () => {
    expect(watchedBy("node3").last("ask-in-advance").standIn).toMatchObject({
      node: "node3",
      limitMs: 60_000,
      test: { observer: "node2", answers: [{ mac: macOf("node1"), from: "eth3", to: macOf("node2") }] },
    });
  });

  const failure = { service: "default/s1", address: "10.0.0.1", port: 80, by: "node2", reference: "node3" };

  test.each<[string, (given: ReturnType<typeof cluster>) => SpeakerEvent]>([
    ["the node fails the check", () => ({ ...passed, state: { ...passed.state, failure } })],
    ["the node shuts down", ({ node }) => node("node1", { isShuttingDown: true })],
    ["no third speaker is left", ({ member }) => member("node3", "left")],
    ["a speaker is of the previous release", ({ facts }) => facts("node3", { failingAddresses: undefined })],
  ])("that was asked in advance is released if %s", (_, event) => {
    const given = watchedBy("node2", "node3");
    expect(given.last("ask-in-advance").standIn.node).toBe("node2");
    given.play(event(given));
    given.play();
    expect(given.last("ask-in-advance").standIn).toBeUndefined();
  });

  test("is the first by name if two speakers say so", () => {
    const { play, last, facts } = standingIn();
    play(facts("node3", { standsInFor: "node2" }));
    expect(last("answer").addresses).toMatchObject([{ macs: { eth1: macOf("node2") } }]);
  });

  function standingIn() {
    const given = cluster({ preferred: "node2" });
    given.start(...given.service(1));
    given.play(passed, given.facts("node1", { standsInFor: "node2" }), given.member("node2", "left"));
    given.announce();
    return given;
  }

  test("answers with the absent node's MAC and gives the address back, without a move or an event", () => {
    const { speaker, play, last, member, facts } = standingIn();
    expect(last("answer").addresses).toMatchObject([
      { interfaces: ["eth1"], macs: { eth1: macOf("node2") } },
    ]);
    play(member("node2", "alive"), facts("node2"));
    expect(last("answer").addresses).toMatchObject([{ yieldingTo: "node2", macs: { eth1: macOf("node2") } }]);
    play({ type: "released", address: "10.0.0.1", to: "node2", why: "claimed", at: 0 });
    expect([last("answer").addresses, speaker.state().moves, last("report-assigned")]).toEqual([
      [],
      [],
      undefined,
    ]);
  });

  test("that is over takes the address with its own MAC, which is a move", () => {
    const { speaker, play, last, facts, announce } = standingIn();
    play(facts("node1"));
    announce();
    expect(last("answer").addresses[0].macs).toBeUndefined();
    expect(speaker.state().moves).toMatchObject([{ from: "node2", to: "node1" }]);
  });

  test("ends when Kubernetes says that the node shuts down", () => {
    const { play, last, node } = standingIn();
    expect(last("end-stand-in")).toBeUndefined();
    play(node("node2", { isShuttingDown: true }));
    expect(last("end-stand-in")).toBeDefined();
  });

  test("keeps the backup from taking the address", () => {
    const { start, play, last, facts, member, service } = cluster({ preferred: "node2" });
    start(...service(1));
    play(passed, facts("node3", { standsInFor: "node2" }), member("node2", "left"));
    expect(last("answer")?.addresses ?? []).toEqual([]);
    play(member("node3", "left"));
    expect(last("answer").addresses).toHaveLength(1);
  });
});
