import { expect, test } from "bun:test";
import { encodeSpeakerFacts } from "#core/cluster/mod.ts";
import { parseConfig } from "#core/config/mod.ts";
import { annotated, none, pools } from "#core/config/testing/mod.ts";
import { view } from "#core/ipam/testing/mod.ts";
import { difference, nftScript, noTable } from "#core/kernel/mod.ts";
import { parsePrefix } from "#core/net/mod.ts";
import { joinDelayMs, proxyDelayMs, restartLimitMs } from "#core/time/mod.ts";
import { netAdmin, testSpeaker } from "../testing/mod.ts";

const names = ["node1", "node2", "node3"];
const allNodes = { "metallb.io/serve-from": "all-nodes" };
const ipOf = (name: string) => `192.168.1.1${name.at(-1)}`;
const configWith = (annotations: object) => ({
  type: "config",
  config: parseConfig({ ...none, pools, l2Advertisements: [annotated("L2Advertisement", annotations, {})] })
    .config,
});
const facts = (node: string, more = {}) => {
  const interfaces = [{ name: "eth0", connected: [parsePrefix("192.168.1.0/24")] }];
  const usual = { stableSince: 1, flaps: 0, isAnswering: true, failingAddresses: [] };
  const encoded = encodeSpeakerFacts({ interfaces, ...usual, passesOn: true, ...more });
  return { type: "facts", node, facts: encoded };
};
const member = (node: string, state: string) => ({ type: "member", node, state, lastHeardAt: 0, at: 0 });
const node = (name: string, more = {}) => ({
  type: "node",
  name,
  view: { name, labels: {}, networkUnavailable: false, internalIPs: [ipOf(name)], ...more },
});
const service = (name: string, more = {}) => ({
  type: "service",
  service: `default/${name}`,
  view: view(name, { ingress: ["10.0.0.1"], externalTrafficPolicy: "Local", annotations: allNodes, ...more }),
});
const pods = (name: string, byNode: object) => ({
  type: "endpoints",
  service: `default/${name}`,
  endpoints: Object.entries(byNode).map(([nodeName, more]) => ({
    addresses: ["x"],
    nodeName,
    canServe: true,
    ...more,
  })),
});

class Node1 {
  readonly speaker;
  nowMs = 1_000;
  order;
  answers = 0;

  constructor(first: object[] = [], settings = {}) {
    this.speaker = testSpeaker({ netAdmin: { ...netAdmin, keepConnectionsMs: 60_000 }, ...settings });
    this.play(
      ...[service("web"), pods("web", { node1: {}, node2: { count: 2 }, node3: {} }), configWith({})],
      { type: "pods", pods: names.map((nodeName) => ({ nodeName, podIP: ipOf(nodeName), ready: true })) },
      ...names.flatMap((name) => [
        node(name),
        facts(name),
        ...(name === "node1" ? [] : [member(name, "alive")]),
      ]),
      ...[...first, { type: "synced" }, { type: "ring-ready" }],
    );
  }

  get table() {
    return this.order.wanted["serve-from"].tables.get("ip metallb_buckets");
  }

  get plan() {
    return this.speaker.ask("serve-from", ({ services }) => services.plan);
  }

  get now() {
    return { wallMs: 1e9 + this.nowMs, steadyMs: this.nowMs };
  }

  play(...events: object[]): this {
    for (const action of [...events, { type: "tick" }].flatMap((event) =>
      this.speaker.apply(event, this.now),
    )) {
      if (action.do === "set-kernel") this.order = action;
      if (action.do === "answer") this.answers = action.addresses.length;
    }
    return this;
  }

  /** Ticks only if the speaker asks for it. */
  wait(ms: number): this {
    const at = this.speaker.nextDeadline(this.now);
    this.nowMs += ms;
    return at <= this.nowMs ? this.play() : this;
  }

  /** Its node answers nothing. */
  lose(node: string, state: string): this {
    this.play(member(node, state));
    for (let ms = 0; ms < 600; ms += 50) this.wait(50);
    return this.play();
  }

  /** One digit for each node; a dash for one that is not in the table. */
  get weights(): string[] {
    return this.plan.ports.map(({ table }) =>
      names.map((name) => table.bucketNodes.find((each) => each.node === name)?.weight ?? "-").join(""),
    );
  }
}

test.each([
  ["ready Pods", [], "121"],
  ["the policy Cluster", [service("web", { externalTrafficPolicy: "Cluster" })], "111"],
  ["an advertisement's annotation", [service("web", { annotations: {} }), configWith(allNodes)], "121"],
  ["a drain", [node("node2", { annotations: { "metallb.io/drain": "true" } })], "101"],
  ["a failed check of the address", [facts("node2", { failingAddresses: ["10.0.0.1"] })], "101"],
  [
    "Pods that terminate or are not ready",
    [pods("web", { node1: {}, node2: { isTerminating: true }, node3: { canServe: false } })],
    "100",
  ],
  [
    "only terminating Pods",
    [pods("web", { node1: { isTerminating: true }, node2: { isTerminating: true } })],
    "11-",
  ],
  ["a speaker that was killed", [member("node2", "dead")], "101"],
  ["another link", [node("node3", { internalIPs: ["192.168.2.13"] })], "12-"],
  ["no Pod on this node", [pods("web", { node2: {} })], "000"],
])("the weights with %s", (_, events, weights) => {
  expect(new Node1().play(...events).weights).toEqual([weights]);
});

test("without the annotation, or if the Service declines it, there is no table", () => {
  expect(new Node1([service("web", { annotations: {} })]).weights).toEqual([]);
  const declined = service("web", { annotations: { "metallb.io/serve-from": "announcer" } });
  expect(new Node1([declined, configWith(allNodes)]).weights).toEqual([]);
});

test("a node's own address is never passed on", () => {
  expect(new Node1([node("node2", { internalIPs: [ipOf("node2"), "10.0.0.1"] })]).weights).toEqual([]);
});

test("a node's first Pod gets connections when its proxy has had time", () => {
  const own = new Node1([pods("web", { node1: {} })]).play(pods("web", { node1: {}, node2: {} }));
  expect(own.weights).toEqual(["10-"]);
  expect(own.wait(proxyDelayMs + 5).weights).toEqual(["11-"]);
});

test("a node keeps its connections while its speaker restarts, but not for ever", () => {
  const own = new Node1().play(member("node2", "left"));
  expect(own.weights).toEqual(["101"]);
  expect(own.wait(restartLimitMs + 5).weights).toEqual(["1-1"]);
});

test.each(["dead", "left"])(
  "a node that answers nothing after its speaker is %s is no longer searched",
  (state) => {
    expect(new Node1().lose("node2", state).weights).toEqual(["1-1"]);
  },
);

test("a node that is back from a failure is a member once it has its rules, and gets its share later", () => {
  const own = new Node1().lose("node2", "dead").play(member("node2", "alive"));
  expect(own.weights).toEqual(["1-1"]);
  expect(own.play(facts("node2", { flaps: 1, passesOn: undefined })).weights).toEqual(["1-1"]);
  expect(own.play(facts("node2", { flaps: 1 })).weights).toEqual(["101"]);
  expect(own.wait(joinDelayMs + 5).weights).toEqual(["121"]);
});

test("after the annotation is removed, connections are kept for as long as after a move", () => {
  const own = new Node1().play(service("web", { annotations: {} }));
  expect([own.weights, own.wait(60_005).weights]).toEqual([["000"], []]);
});

test("the lease is renewed before it ends, and outlasts the speaker by a restart", () => {
  const own = new Node1([], { standInMs: 45_000 });
  const leftMs = () => own.table.sets.get("lease").elements.get("0").untilMs - own.nowMs;
  for (let second = 0; second < 200; second++) {
    own.wait(1_000);
    expect([leftMs() >= 45_000, leftMs() <= 65_000]).toEqual([true, true]);
  }
  own.wait(1_000).play({ type: "stop" }, { type: "bgp-stopped" });
  expect(leftMs()).toBe(45_000);
});

test.each([
  ["takes the new connections itself", [], false],
  [
    "leaves them to others if it is drained",
    [node("node1", { annotations: { "metallb.io/drain": "true" } })],
    true,
  ],
  ["leaves sticky clients where they are", [service("web", { hasSessionAffinity: true })], true],
])("a node whose speaker stops %s, and still looks for old ones", (_, events, hasHomes) => {
  const own = new Node1(events).play({ type: "stop" }, { type: "bgp-stopped" });
  const isFilled = (map) =>
    own.table.sets.entries().some(([name, { elements }]) => name.endsWith(map) && elements.size > 0);
  expect(["_owner", "_first", "_next"].map(isFilled)).toEqual([hasHomes, true, true]);
  expect(own.play({ type: "uninstalled" }).table).toBe(noTable);
});

test("a speaker that starts announces only when its table is in place", () => {
  const own = new Node1([pods("web", { node1: {} })], { hasDataPlane: true });
  expect([own.weights, own.answers]).toEqual([["1--"], 0]);
  const found = { "ip metallb": noTable, "ip6 metallb": noTable };
  expect(own.play({ type: "kernel-found", found }).answers).toBe(0);
  expect(
    own.play({ type: "kernel", revision: own.order.revision, parts: { "serve-from": "done" }, lacking: [] })
      .answers,
  ).toBe(1);
});

test("Local Services with different Pods share an address, if every speaker can pass on", () => {
  const mail = service("mail", { ports: [{ protocol: "TCP", port: 25 }] });
  const drained = node("node2", { annotations: { "metallb.io/drain": "true" } });
  const able = names.map((name) => facts(name, { hasNetAdmin: true, linkAddresses: [ipOf(name)] }));
  const own = new Node1([...able, mail, drained, pods("web", { node1: {} }), pods("mail", { node2: {} })]);
  own.play({ type: "kernel", revision: 0, parts: { "path-probes": "done" }, lacking: [] });
  own.play({ type: "paths-probed", returned: names.map(ipOf) });
  expect([own.wait(5_000).weights, own.answers]).toEqual([["10-", "01-"], 1]);
  expect(own.play(facts("node3")).answers).toBe(0);
});

test("a Service beyond the total of ports has no buckets and no closed ports, until another one makes room", () => {
  const withPorts = (name, address, length) =>
    service(name, {
      ingress: [address],
      ports: Array.from({ length }, (_, at) => ({ protocol: "UDP", port: at + 1 })),
    });
  const node1 = new Node1([withPorts("web", "10.0.0.1", 2_400), withPorts("a", "10.0.0.2", 2_000)]);
  const listed = () => {
    const { sets } = node1.order.wanted.forwarding.tables.get("ip metallb");
    return [
      node1.table.sets.get("ports").elements.size,
      sets.get("open").elements.size,
      [...sets.get("all_open").elements.keys()],
    ];
  };
  expect(listed()).toEqual([4_400, 4_400, []]);
  node1.nowMs += 1_000;
  node1.play(withPorts("b", "10.0.0.3", 1_000));
  expect(listed()).toEqual([3_000, 3_000, ["10.0.0.1"]]);
  node1.nowMs += 1_000;
  node1.play(withPorts("b", "10.0.0.3", 1));
  expect(listed()).toEqual([4_401, 4_401, []]);
});

test("a failover does not build the set of open ports again", () => {
  const services = [2, 3, 4, 5, 6, 7, 8, 9].map((host) =>
    service(`s${host}`, { ingress: [`10.0.0.${host}`], annotations: {} }),
  );
  const node1 = new Node1(services.flatMap((each) => [each, pods(each.view.name, { node1: {}, node3: {} })]));
  const table = () => node1.speaker.ask("forwarding", ({ kernel }) => kernel.tables.get("ip metallb"));
  const before = table();
  node1.nowMs += 1_000;
  node1.play(member("node3", "dead"));
  expect([table() === before, table().sets.get("open") === before.sets.get("open")]).toEqual([false, true]);
});

test("a namespace with too many placements of Pods loses the weights of its last Services, and no other does", () => {
  const crowd = Array.from({ length: 40 }, (_, at) =>
    [
      service(`s${at}`, { namespace: "crowd", ingress: [`10.0.0.${10 + at}`] }),
      // The last one has the same placement as default/web.
      pods(`s${at}`, { node1: {}, node2: { count: 41 - at }, node3: {} }),
    ].map((event) => ({ ...event, service: `crowd/s${at}` })),
  );
  const node1 = new Node1(crowd.flat());
  const limited = () => node1.speaker.state().servicesBeyondBucketLimit;
  expect(limited()).toEqual([31, 32, 33, 34, 35, 36, 37, 38].map((at) => `crowd/s${at}`));
  expect(["000", "121"].map((some) => node1.weights.filter((each) => each === some).length)).toEqual([8, 2]);
  expect([...node1.table.sets.keys()].filter((name) => name.endsWith("_owner"))).toHaveLength(33);
  node1.wait(1_000).play(...crowd.slice(0, 8).map(([event]) => ({ ...event, view: undefined })));
  expect([limited(), node1.weights.includes("000")]).toEqual([undefined, false]);
});

test("a failover changes as much in the kernel for 1,000 ports as for 100", () => {
  const [usual, large] = [100, 1_000].map((length) => {
    const ports = Array.from({ length }, (_, at) => ({ protocol: "UDP", port: at + 1 }));
    const node1 = new Node1([service("web", { ports })]);
    const before = node1.order.wanted["serve-from"];
    const steps = difference(before, node1.lose("node3", "dead").order.wanted["serve-from"]);
    return steps.map(({ table, changes }) => nftScript(table, changes, 0)).join("").length;
  });
  expect(usual).toBeGreaterThan(0);
  expect(large).toBe(usual);
});
