import { describe, expect, test } from "bun:test";
import { encodeSpeakerFacts } from "#core/cluster/mod.ts";
import { parseConfig } from "#core/config/mod.ts";
import { annotated, none } from "#core/config/testing/mod.ts";
import { view } from "#core/ipam/testing/mod.ts";
import { noTable } from "#core/kernel/mod.ts";
import { parsePrefix } from "#core/net/mod.ts";
import { netAdmin, testSpeaker } from "../testing/mod.ts";

const [address, pod, service] = ["10.0.0.1", "10.244.1.5", "default/web"];
const names = ["node1", "node2", "node3"];
const ipOf = (node: string) => `192.168.1.1${node.slice(4)}`;
const asks = { "metallb.io/egress": "true" };
const allows = {
  "metallb.io/allow-egress": "true",
  "metallb.io/egress-slices": JSON.stringify([...names.map((node) => ({ node })), {}]),
};
const subnets = ["192.168.1.0/24", "10.0.0.0/24"].map(parsePrefix);

const config = (annotations = allows, kind = "L2Advertisement") => ({
  type: "config",
  config: parseConfig({
    ...none,
    pools: [annotated("IPAddressPool", annotations, { addresses: ["10.0.0.0/24"] })],
    [kind === "L2Advertisement" ? "l2Advertisements" : "bgpAdvertisements"]: [annotated(kind, {}, {})],
  }).config,
});
const facts = (node: string, more = {}) => ({
  type: "facts",
  node,
  facts: encodeSpeakerFacts({
    interfaces: [{ name: "eth0", connected: subnets }],
    linkAddresses: [ipOf(node)],
    stableSince: 1,
    flaps: 0,
    isAnswering: true,
    isRouting: true,
    hasNetAdmin: true,
    passesOn: true,
    ...more,
  }),
});
const node = (name: string, annotations = {}) => ({
  type: "node",
  name,
  view: { name, labels: {}, annotations, internalIPs: [ipOf(name)] },
});
const drained = (name: string) => node(name, { "metallb.io/drain": "true" });
const web = (options = {}, name = "web", namespace = "default") => ({
  type: "service",
  service: `${namespace}/${name}`,
  view: view(name, { namespace, ingress: [address], annotations: asks, ...options }),
});
const podsOn = (nodes: string[], { local = { address: pod }, canServe = true, of = service } = {}) => ({
  type: "endpoints",
  service: of,
  endpoints: nodes.map((nodeName) => ({ addresses: ["any"], nodeName, canServe })),
  local: nodes.includes("node1") ? [local] : [],
});

/** The speaker of node1. Its kernel does what it is told, and returns probes unless the switch drops them. */
class Node1 {
  readonly speaker = testSpeaker({ netAdmin });
  nowMs = 1_000;
  table = noTable;
  renewed = [];
  isAnswering = false;
  hasRoute = false;
  isGuarded = false;

  constructor(...events) {
    const links = { subnets: [], addresses: [], strict: [], defaults: ["eth0"], toHosts: [], gateways: [] };
    this.play(
      ...names.flatMap((name) => [node(name), facts(name)]),
      { type: "pods", pods: names.map((nodeName) => ({ nodeName, podIP: ipOf(nodeName), ready: true })) },
      ...names.slice(1).map((node) => ({ type: "member", node, state: "alive", lastHeardAt: 0, at: 0 })),
      config(),
      web(),
      podsOn(names),
      { type: "kernel-found", found: { "ip metallb": noTable, "ip6 metallb": noTable, links } },
      ...events,
      { type: "synced" },
    );
  }

  /** Then five seconds pass. */
  play(...events): this {
    const queue = [...events];
    for (const endMs = this.nowMs + 5_000; this.nowMs < endMs; this.nowMs += 50) {
      const now = { wallMs: 1e9 + this.nowMs, steadyMs: this.nowMs };
      if (this.speaker.nextDeadline(now) <= this.nowMs) queue.push({ type: "tick" });
      for (const event of queue.splice(0))
        for (const action of this.speaker.apply(event, now)) queue.push(...this.#carryOut(action));
    }
    return this;
  }

  /** What its rule gives the Pod. */
  get source(): string | undefined {
    const chain = this.table.sets.get("sources")?.elements.get(pod)?.value.replace("goto ", "");
    return this.table.chains.get(chain)?.rules[0].replace(/.*snat to /, "");
  }

  get why(): string | undefined {
    return this.speaker.state().egress?.find(({ why }) => why)?.why.code;
  }

  #carryOut(action) {
    if (action.do === "answer") this.isAnswering = action.addresses.length > 0;
    if (action.do === "change-routes") this.hasRoute = action.changes.at(-1).after.length > 0;
    for (const { lackingSource, protocol, replyDestination } of action.do === "delete-flows"
      ? action.flows
      : []) {
      expect(lackingSource?.address ?? replyDestination).toBeOneOf([address, "10.0.0.2"]);
      this.renewed.push(lackingSource ? "came" : protocol === "udp" ? "paused" : "went");
    }
    if (action.do === "probe-paths")
      return [
        { type: "paths-probed", returned: this.isGuarded ? [] : action.probes.map(({ gateway }) => gateway) },
      ];
    if (action.do !== "set-kernel") return [];
    this.table = action.wanted.egress?.tables.get("ip metallb_egress") ?? noTable;
    const parts = Object.fromEntries(Object.keys(action.wanted).map((part) => [part, "done"]));
    return [{ type: "kernel", revision: action.revision, parts, lacking: [] }];
  }
}

const inSlice = `${address}:1024-17151`;

describe("a Pod's rule", () => {
  test("needs both annotations, ours or kube-vip's", () => {
    expect(new Node1().source).toBe(inSlice);
    expect(new Node1(web({ annotations: { "kube-vip.io/egress": "true" } })).source).toBe(inSlice);
    expect(new Node1(config({})).table).toBe(noTable);
    expect(new Node1(web({ annotations: {} })).table).toBe(noTable);
  });

  test("leaves out the ports of every Service on the address", () => {
    const other = web({ annotations: {}, ports: [{ name: "", protocol: "TCP", port: 3_306 }] }, "db");
    expect(new Node1(other).source).toBe(`${address}:3307-17151`);
  });

  test.each([
    ["shares its address with another namespace", web({ annotations: {} }, "db", "other")],
    ["has lost its selector", web({ selector: {} })],
  ])("does not exist for a Service that %s", (_, event) => {
    const own = new Node1().play(event);
    expect([own.table, own.renewed]).toEqual([noTable, ["came", "went"]]);
  });

  test("is refused on the host network", () => {
    const own = new Node1(podsOn(names, { local: { address: ipOf("node1") } }));
    expect([own.table.sets.get("sources"), own.why]).toEqual([undefined, "egress.host-network"]);
  });

  test("is that of the first Service by name", () => {
    const own = new Node1(web({ ingress: ["10.0.0.2"] }, "api"), podsOn(names, { of: "default/api" }));
    expect([own.source, own.why]).toEqual(["10.0.0.2:1024-17151", "egress.two-services"]);
  });

  test("counts for each Service that shares the address and the Pod", () => {
    const own = new Node1(web({}, "api"), podsOn(names, { of: "default/api" }));
    expect([own.why, own.speaker.state().egress.map(({ pods }) => pods)]).toEqual([undefined, [1, 1]]);
  });

  test("goes when the Pod begins to terminate, and its flows only with the Pod", () => {
    const own = new Node1();
    expect(own.speaker.ask("egress", (egress) => egress.sourceOf(pod))).toBe(address);
    own.play(podsOn(names, { local: { address: pod, isTerminating: true } }));
    expect([own.source, own.renewed]).toEqual([undefined, ["came"]]);
    own.play(podsOn(names.slice(1)));
    expect([own.speaker.ask("egress", (egress) => egress.sourceOf(pod)), own.renewed]).toEqual([
      undefined,
      ["came", "went"],
    ]);
  });

  test("allows no destination if all entries of egress-to are wrong", () => {
    const own = new Node1(web({ annotations: { ...asks, "metallb.io/egress-to": "mail.example" } }));
    expect([own.source, own.speaker.ask("egress", (egress) => egress.sourceOf(pod))]).toEqual([
      undefined,
      undefined,
    ]);
  });

  test("waits for a slice", () => {
    const own = new Node1(config({ "metallb.io/allow-egress": "true" }));
    expect([own.source, own.why]).toEqual([undefined, "egress.no-slice"]);
    expect(own.play(config()).source).toBe(inSlice);
  });

  test("exists only while the announcer can pass the replies on, and for --reset-delay after that", () => {
    const own = new Node1(drained("node1"));
    own.isGuarded = true;
    expect(own.play().source).toBe(inSlice);
    expect([own.play().source, own.why]).toEqual([undefined, "egress.no-path"]);
    own.isGuarded = false;
    expect([own.play().source, own.renewed]).toEqual([inSlice, ["came", "paused", "came"]]);
  });

  test("stays through a move of the address, and a restart of the announcer's speaker", () => {
    const own = new Node1(drained("node1"), drained("node3"));
    own
      .play(facts("node2", { passesOn: undefined }))
      .play(facts("node2"))
      .play(node("node3"), drained("node2"));
    expect([own.source, own.renewed]).toEqual([inSlice, ["came"]]);
  });

  test("stays while the announcer boots, and has no rules yet", () => {
    const member = (state) => ({ type: "member", node: "node2", state, lastHeardAt: 0, at: 0 });
    const own = new Node1(drained("node1"), drained("node3"))
      .play({ type: "ring-ready" }, member("dead"))
      .play();
    own.play(member("alive"), facts("node2", { passesOn: undefined, flaps: 1 }));
    expect([own.source, own.play(facts("node2", { flaps: 1 })).renewed]).toEqual([inSlice, ["came"]]);
  });

  test("costs a node without such a Pod no NAT chain", () => {
    const { chains } = new Node1(podsOn(names.slice(1))).table;
    expect([chains.has("prerouting"), chains.has("postrouting")]).toEqual([true, false]);
  });
});

describe.each([
  ["L2Advertisement", "isAnswering"],
  ["BGPAdvertisement", "hasRoute"],
])("with a %s", (kind, announces) => {
  test("the node with all Pods announces alone and keeps their ports, unless it is drained", () => {
    const own = new Node1(config(allows, kind), podsOn(["node1"]));
    expect([own[announces], own.source]).toEqual([true, address]);
    const other = new Node1(config(allows, kind), drained("node3"), podsOn(["node2"]));
    expect(other[announces]).toBe(false);
    expect(other.play(drained("node2"))[announces]).toBe(true);
  });

  test.each(["Cluster", "Local"])(
    "a Pod that is not ready gets its replies, under %s",
    (externalTrafficPolicy) => {
      const unready = [config(allows, kind), podsOn(["node1"], { canServe: false })];
      const own = new Node1(...unready, web({ externalTrafficPolicy }));
      expect([own[announces], own.source]).toEqual([true, address]);
      expect(new Node1(...unready, web({ externalTrafficPolicy, annotations: {} }))[announces]).toBe(false);
    },
  );
});

test.each([
  ["hold its Pods", ["10.244.1.0/24", "10.244.7.0/24"], true],
  ["lack its Pods", ["192.168.0.0/24", "192.168.7.0/24"], false],
  ["hold the node itself", ["10.244.1.0/24", "192.168.1.0/24"], false],
])("podCIDRs that %s, %j, are inside the cluster: %p", (_, ranges, isInside) => {
  const nodes = ranges.map((range, at) => ({
    ...node(names[at]),
    view: { ...node(names[at]).view, podCIDRs: [range] },
  }));
  const inside = [...new Node1(...nodes).table.sets.get("inside").elements.keys()].join();
  expect(inside.includes(ranges[1].split("/")[0])).toBe(isInside);
});

test.each([
  ["ports", { ports: Array.from({ length: 2_501 }, (_, at) => ({ protocol: "UDP", port: at + 1 })) }],
  [
    "destinations",
    {
      annotations: {
        ...asks,
        "metallb.io/egress-to": Array.from(
          { length: 2_500 },
          (_, at) => `11.${at >> 8}.${at & 255}.1`,
        ).join(),
      },
    },
  ],
])("a Service with too many %s gets no rules while it has them, and is reported", (_, large) => {
  const node1 = new Node1(web(large));
  expect(node1.table).toBe(noTable);
  expect(node1.speaker.state().oversizedServices).toMatchObject([{ service, measure: "ports", size: 2_501 }]);
  expect(node1.play(web()).source).toStartWith(address);
  expect(node1.speaker.state().oversizedServices).toBeUndefined();
});
