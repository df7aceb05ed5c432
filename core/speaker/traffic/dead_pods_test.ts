/** docs/dead_nodes.md, from the ring's news to the wanted tables. */
import { describe, expect, test } from "bun:test";
import { encodeSpeakerFacts } from "#core/cluster/mod.ts";
import { parseConfig } from "#core/config/mod.ts";
import { annotated, none, pools } from "#core/config/testing/mod.ts";
import { view } from "#core/ipam/testing/mod.ts";
import { difference, nftScript, noTable } from "#core/kernel/mod.ts";
import { netAdmin, testSpeaker } from "../testing/mod.ts";
import { bypassedAfterMs } from "./bypass.ts";

const names = ["node1", "node2", "node3"];
const ipOf = (name) => `192.168.1.1${name.at(-1)}`;
const { config } = parseConfig({ ...none, pools, l2Advertisements: [annotated("L2Advertisement", {}, {})] });
const member = (node, state) => ({ type: "member", node, state, lastHeardAt: 0, at: 0 });
const web = { name: "web", protocol: "TCP", port: 80 };
const service = (more = {}) => ({
  type: "service",
  service: "default/web",
  view: view("web", { ingress: ["10.0.0.1"], externalTrafficPolicy: "Cluster", ports: [web], ...more }),
});
const slice = (nodes, port = { ...web, port: 8080 }) => ({
  ports: [port],
  pods: nodes.map((node) => `10.244.${node.at(-1)}.5 ${node}`).join(),
});
const endpoints = (...pods) => ({
  type: "endpoints",
  service: "default/web",
  endpoints: names.map((nodeName) => ({ addresses: ["x"], nodeName, canServe: true })),
  pods,
});

/** The speaker of node1, whose kernel does at once what it is told. */
class Node1 {
  nowMs = 1_000;
  /** Which of node3's ports answer. */
  open: number[] = [];
  asked = new Set<number>();
  probes = 0;
  forgotten = [];
  wanted;
  /** The number of steered ports in each ruleset that the kernel got. */
  steps = [];
  /** A word of the rules that its kernel refuses. */
  lacks;
  readonly speaker;

  constructor(first = [], settings = {}) {
    this.speaker = testSpeaker({ netAdmin, hasDataPlane: true, ...settings });
    const facts = encodeSpeakerFacts({ interfaces: [], stableSince: 1, flaps: 0, isAnswering: true });
    this.play(
      ...[service(), endpoints(slice(names)), { type: "config", config }],
      { type: "pods", pods: names.map((nodeName) => ({ nodeName, podIP: ipOf(nodeName), ready: true })) },
      ...names.map((name) => ({ type: "node", name, view: { name, labels: {}, internalIPs: [ipOf(name)] } })),
      ...names.slice(1).flatMap((node) => [member(node, "alive"), { type: "facts", node, facts }]),
      ...[...first, { type: "synced" }, { type: "ring-ready" }],
    );
  }

  get now() {
    return { wallMs: 1e9 + this.nowMs, steadyMs: this.nowMs };
  }

  play(...events): this {
    for (const event of events)
      for (const action of this.speaker.apply(event, this.now)) {
        if (action.do === "delete-flows") this.forgotten.push(...action.flows);
        if (action.do === "ask-node") this.probes++;
        for (const target of action.do === "ask-node" ? action.targets : []) {
          this.asked.add(target.port);
          if (this.open.includes(target.port))
            events.push({ type: "node-answered", node: action.node, target });
        }
        if (action.do !== "set-kernel") continue;
        this.wanted = action.wanted["dead-pods"];
        this.steps.push(this.table?.sets.get("steered")?.elements.size ?? 0);
        const found = Object.fromEntries(
          action.reads.filter((area) => area.startsWith("ip")).map((area) => [area, noTable]),
        );
        const rules = [...(this.table?.chains.values() ?? [])].flatMap(({ rules }) => rules).join();
        const parts = this.lacks && rules.includes(this.lacks) ? { "dead-pods": { error: "no module" } } : {};
        events.push({ type: "kernel", revision: action.revision, parts, lacking: [] });
        if (Object.keys(found).length > 0) events.push({ type: "kernel-found", found });
      }
    return this;
  }

  /** Ticks only when the speaker asks for it. */
  wait(ms: number): this {
    const endMs = this.nowMs + ms;
    for (
      let at = this.speaker.nextDeadline(this.now);
      at <= endMs;
      at = this.speaker.nextDeadline(this.now)
    ) {
      this.nowMs = at;
      this.play({ type: "tick" });
    }
    this.nowMs = endMs;
    return this;
  }

  /** As the ring finds a failure. */
  lose(): this {
    return this.wait(500)
      .play({ type: "suspects", nodes: ["node3"] })
      .wait(200)
      .play(member("node3", "dead"), { type: "suspects", nodes: [] })
      .wait(0);
  }

  get table() {
    return this.wanted?.tables.get("ip metallb_dead_pods");
  }

  get living(): string[] {
    const maps = [...this.table.sets].filter(([name]) => name.startsWith("living_"));
    return maps.flatMap(([, { elements }]) => Array.from(elements.values(), ({ value }) => value));
  }

  get isNodeDead() {
    return this.speaker.state().members.find(({ node }) => node === "node3").isNodeDead;
  }
}

const others = ["10.244.1.5 . 8080", "10.244.2.5 . 8080"];

test("with the ring's verdict, requests go to the other Pods, until the speaker is back", () => {
  const node = new Node1().wait(500);
  expect([node.table, node.asked.size]).toEqual([noTable, 0]);
  expect([node.lose().living, node.isNodeDead]).toEqual([others, true]);
  expect([...node.table.sets.get("dead_pods").elements.keys()]).toEqual(["10.0.0.1 . 10.244.3.5"]);
  expect([node.play(member("node3", "alive")).wait(0).table, node.isNodeDead]).toEqual([noTable, undefined]);
});

test("a suspect without a verdict is probed once a second, and is dead as soon as the verdict comes", () => {
  const node = new Node1().wait(500).play({ type: "suspects", nodes: ["node3"] });
  expect(node.wait(60_000).probes).toBeWithin(60, 75);
  expect(node.play(member("node3", "dead")).wait(0).living).toEqual(others);
});

test("a speaker that does not watch the node needs 150 ms more", () => {
  const node = new Node1().wait(500).play(member("node3", "dead"));
  expect([node.wait(149).living, node.wait(1).living]).toEqual([[], others]);
});

test.each([7946, 10_250, 8080])("a node is not dead while port %d answers", (port) => {
  const node = new Node1();
  node.open = [port];
  for (node.lose(); node.nowMs < 20_000; node.wait(50))
    expect([node.table, node.isNodeDead]).toEqual([noTable, undefined]);
  expect(node.asked.size).toBe(port === 7946 ? 1 : 3);
});

test("a node that loses power after its speaker's goodbye is dead within a second", () => {
  const node = new Node1();
  node.open = [7946];
  node.wait(500).play(member("node3", "left")).wait(3_000).open = [];
  expect([node.wait(450).living, node.wait(350).living]).toEqual([[], others]);
});

test("a pause of this speaker is no evidence", () => {
  const node = new Node1().wait(500).play(member("node3", "dead")).wait(0);
  node.nowMs += 5_000;
  expect(node.wait(0).living).toEqual([]);
});

test("a node that boots counts as dead until a Pod answers", () => {
  const node = new Node1().lose();
  node.open = [7946, 10_250];
  expect(node.wait(60_000).living).toEqual(others);
  node.open = [8080];
  expect(node.wait(1_100).living).toEqual([]);
});

test("a node that boots counts as dead until the proxy has forgotten its old Pods", () => {
  const node = new Node1().lose();
  node.open = [7946];
  node.wait(20_000).play(endpoints(slice(["node1", "node2"])));
  expect([node.wait(14_900).living, node.wait(1_200).isNodeDead]).toEqual([others, undefined]);
});

test("a speaker that starts leaves its predecessor's rules until it knows as much", () => {
  const node = new Node1([member("node3", "dead")]);
  expect([node.wait(100).wanted, node.wait(100).living]).toEqual([undefined, others]);
});

test("the rules outlast Kubernetes' own verdict by the proxy's lag, and follow the other Pods", () => {
  const node = new Node1()
    .lose()
    .wait(50_000)
    .play(endpoints(slice(["node1"])));
  expect([node.wait(14_900).living, node.wait(200).table]).toEqual([[others[0]], noTable]);
});

test("the rules of a Pod that is marked at once stay until its connections are reset", () => {
  const node = new Node1([], { netAdmin: { ...netAdmin, resetDelayMs: 20_000 } });
  node.lose().play(endpoints(slice(["node1"])));
  expect([node.wait(29_000).living, node.wait(2_000).table]).toEqual([[others[0]], noTable]);
});

test("a named port has the number of each slice", () => {
  const node = new Node1([
    endpoints(
      slice(["node1", "node3"]),
      slice(["node2"], { ...web, port: 9090 }),
      slice(["node4"], { ...web, name: "other" }),
    ),
  ]);
  expect(node.lose().living).toEqual(["10.244.1.5 . 8080", "10.244.2.5 . 9090"]);
});

test("UDP flows choose again, once, when the node has not returned in time", () => {
  const dns = { name: "dns", protocol: "UDP", port: 53 };
  const node = new Node1([service({ ports: [web, dns] }), endpoints(slice(names), slice(names, dns))]).lose();
  expect(node.wait(4_900).forgotten).toEqual([]);
  expect(node.wait(30_000).forgotten).toEqual([
    { protocol: "udp", destination: "10.0.0.1", replySource: "10.244.3.5" },
  ]);
});

describe("open connections to the dead node's Pods", () => {
  const areKept = ({ table }) =>
    table.chains.get("to_dead_pod").rules.includes("ct status seen-reply accept");

  test("are kept for the time of --reset-delay", () => {
    const node = new Node1().lose();
    expect([areKept(node), areKept(node.wait(4_900)), areKept(node.wait(200))]).toEqual([true, true, false]);
    expect(areKept(new Node1([], { netAdmin: { ...netAdmin, resetDelayMs: 0 } }).lose())).toBe(false);
  });

  test("are kept while this node is cut off itself", () => {
    const node = new Node1().play({ type: "isolated", isIsolated: true }).lose().wait(60_000);
    expect(areKept(node)).toBe(true);
    node.play({ type: "isolated", isIsolated: false });
    expect([areKept(node.wait(4_900)), areKept(node.wait(200))]).toEqual([true, false]);
  });
});

describe("there is no rule", () => {
  test.each([
    ["if no other Pod is ready", [endpoints(slice(["node3"]))]],
    ["if the node has no Pod", [endpoints(slice(["node1", "node2"]))]],
    ["under the policy Local", [service({ externalTrafficPolicy: "Local" })]],
    ["for another load balancer's Service", [service({ loadBalancerClass: "other" })]],
    [
      "for another proxy's Service",
      [service({ labels: { "service.kubernetes.io/service-proxy-name": "x" } })],
    ],
    ["for an address that is none", [endpoints({ ...slice(names), pods: "10.244.3.5 node3,};flush node1" })]],
  ])("%s", (_, events) => {
    expect(new Node1(events).lose().table).toBe(noTable);
  });

  test("with a proxy that bypasses nftables", () => {
    const node = new Node1();
    for (const answeredChecks of [0, 1, 2]) {
      node.speaker.ask("net-admin", (_, view) => Object.assign(view, { answeredChecks }));
      node.play({ type: "checks-counted", count: 0 }).nowMs += bypassedAfterMs;
    }
    expect(node.play({ type: "checks-counted", count: 0 }).lose().table).toBe(noTable);
  });

  test("with --avoid-dead-nodes=false or without NET_ADMIN, though the death is reported", () => {
    const off = new Node1([], { netAdmin: { ...netAdmin, avoidsDeadNodes: false } }).lose();
    const without = new Node1([], { netAdmin: undefined }).lose();
    expect([off.table, off.isNodeDead, without.wanted, without.isNodeDead]).toEqual([
      noTable,
      true,
      undefined,
      true,
    ]);
  });
});

describe("a large Service", () => {
  const range = (length, make) => Array.from({ length }, (_, at) => make(at));
  const reads = { count: 0 };
  const counted = (object) =>
    new Proxy(object, {
      get(target, name) {
        reads.count++;
        return target[name];
      },
    });

  function media({ ports: portCount = 100, pods: podCount = 24, ranges = 40 }) {
    const ports = range(portCount, (at) =>
      counted({ name: `rtp-${at}`, protocol: "UDP", port: 10_000 + at }),
    );
    const sourceRanges = range(ranges, (at) => `11.${at >> 8}.${at & 255}.1/32`);
    const slices = range(podCount / 3, (at) =>
      counted({
        ports,
        pods: names.map((node, index) => `10.${index + 1}.${at >> 8}.${at & 255} ${node}`).join(),
      }),
    );
    const events = [
      service({ name: "media", ingress: ["10.0.0.2"], ports, sourceRanges }),
      endpoints(...slices),
    ];
    return events.map((event) => ({ ...event, service: "default/media" }));
  }

  /** Counts how often a death makes the speaker read a port or an EndpointSlice, and how long its script for `nft` is. */
  function workFor(size) {
    const node = new Node1(media(size)).wait(500);
    reads.count = 0;
    const [{ table, changes }] = difference({}, node.lose().wait(10_000).wanted);
    expect(node.table.sets.get("choices").elements.size).toBe(1 + size.ports);
    return { reads: reads.count, bytes: nftScript(table, changes, 0).length };
  }

  test("costs at most ten times as much with ten times the ports, Pods and source ranges together", () => {
    const usual = workFor({ ports: 100, pods: 24, ranges: 40 });
    const large = workFor({ ports: 1_000, pods: 240, ranges: 400 });
    expect(large.reads).toBeLessThan(10.5 * usual.reads);
    expect(large.bytes).toBeLessThan(10 * usual.bytes);
  });

  test("gets its rules after those of a small Service are in the kernel", () => {
    const node = new Node1(media({ ports: 1_000 })).wait(500);
    node.steps = [];
    expect([...new Set(node.lose().steps.filter(Boolean))]).toEqual([1, 1_001]);
  });

  test.each([
    [{ ports: 2_501 }, "ports", 2_501],
    [{ pods: 4_863 }, "endpoints", 5_003],
    [{ ports: 500, ranges: 20_000 }, "endpoints", 20_524],
  ])("with %j is reported before a death, and is the only one without rules", (large, measure, size) => {
    const node = new Node1(media(large)).wait(500);
    const { oversizedServices, skippedServices } = node.speaker.state();
    expect([oversizedServices, skippedServices]).toMatchObject([
      [{ service: "default/media", measure, size }],
      undefined,
    ]);
    reads.count = 0;
    expect([node.lose().steps.at(-1), node.living]).toEqual([1, others]);
    // The search for a TCP port to probe reads each port once.
    expect(reads.count).toBeLessThanOrEqual(large.ports ?? 100);
    expect(
      node
        .play(...media({}))
        .wait(500)
        .steps.at(-1),
    ).toBe(101);
  });

  test("keeps its rules beside a namespace whose Services exceed the total", () => {
    const crowd = range(30, (at) => {
      const [{ view }, pods] = media({ ports: 200 });
      const key = `crowd/s${at}`;
      return [
        {
          type: "service",
          service: key,
          view: { ...view, namespace: "crowd", name: `s${at}`, ingress: [`10.0.0.${10 + at}`] },
        },
        { ...pods, service: key },
      ];
    });
    const node = new Node1([...crowd.flat(), ...media({ ports: 1_000 })]).lose();
    const skipped = node.speaker.state().oversizedServices.map(({ service }) => service);
    expect([skipped, node.steps.at(-1)]).toEqual([range(10, (at) => `crowd/s${20 + at}`), 5_001]);
  });

  test("gets its rules at once if no other Service needs any", () => {
    const node = new Node1([endpoints(slice(["node1"])), ...media({ ports: 1_000 })]);
    expect(node.lose().steps.at(-1)).toBe(1_000);
  });
});

test.each(["numgen", "jhash", "masquerade"])(
  "a kernel without %s is found at the start, and so is its repair",
  (lacks) => {
    const node = Object.assign(new Node1(), { lacks }).wait(10_000);
    expect(node.speaker.state().netAdmin).toMatchObject({ deadPodsError: "no module", problem: undefined });
    expect(node.table).toBe(noTable);
    node.lacks = undefined;
    expect(node.wait(60_000).speaker.state().netAdmin.deadPodsError).toBeUndefined();
    expect(node.table).toBe(noTable);
  },
);
