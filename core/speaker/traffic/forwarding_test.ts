import { describe, expect, test } from "bun:test";
import { encodeSpeakerFacts, type SpeakerFacts } from "#core/cluster/mod.ts";
import { parseConfig } from "#core/config/mod.ts";
import { annotated, none, pools } from "#core/config/testing/mod.ts";
import { view } from "#core/ipam/testing/mod.ts";
import { noTable } from "#core/kernel/mod.ts";
import { parsePrefix } from "#core/net/mod.ts";
import { restartLimitMs, rulesLimitMs, udpLearningMs } from "#core/time/mod.ts";
import { type AddressRule, trafficTables } from "#core/traffic/mod.ts";
import type { SpeakerAction, SpeakerEvent } from "../events.ts";
import { netAdmin, testSpeaker } from "../testing/mod.ts";
import { bypassedAfterMs } from "./bypass.ts";

const address = "10.0.0.1";
const service = "default/web";
const hourMs = 3_600_000;
const names = ["node1", "node2", "node3", "node4"];
const { config } = parseConfig({ ...none, pools, l2Advertisements: [annotated("L2Advertisement", {}, {})] });
const ipOf = (node: string): string => `192.168.1.1${node.slice(4)}`;
const facts = (node: string, more: Partial<SpeakerFacts> = {}): SpeakerEvent => ({
  type: "facts",
  node,
  facts: encodeSpeakerFacts({
    interfaces: [{ name: "eth0", connected: [parsePrefix("192.168.1.0/24"), parsePrefix("10.0.0.0/8")] }],
    macs: [`02:00:00:00:00:0${node.slice(4)}`],
    ...{ isTruncated: false, stableSince: 1, flaps: 0, isAnswering: true, ...more },
  }),
});
const member = (node: string, state: "alive" | "dead" | "left"): SpeakerEvent => ({
  ...{ type: "member", node, state, lastHeardAt: 0, at: 0 },
});
const endpoints = (...nodes: string[]): SpeakerEvent => ({
  type: "endpoints",
  service,
  endpoints: nodes.map((nodeName) => ({ addresses: [nodeName], nodeName, canServe: true })),
});
/** All other nodes are drained. */
const only = (announcer: string, ip = ipOf): SpeakerEvent[] =>
  names.map((name) => {
    const annotations = name === announcer ? {} : { "metallb.io/drain": "true" };
    const node = { name, labels: {}, annotations, networkUnavailable: false, internalIPs: [ip(name)] };
    return { type: "node", name, view: node };
  });
const status = (node: string): SpeakerEvent => ({ type: "announced-by", node, addresses: [address] });
const released = (to: string): SpeakerEvent => ({ type: "released", address, to, why: "claimed", at: 0 });

class Node {
  readonly speaker;
  nowMs = 1_000;
  rule: AddressRule | undefined;
  revision = 0;
  isAnswering = false;
  passesOn;
  /** It answers with the MAC of another node. */
  isStandingIn = false;

  constructor(
    name: string,
    first: SpeakerEvent[],
    settings = { netAdmin },
    found = { "ip metallb": noTable, "ip6 metallb": noTable },
  ) {
    this.speaker = testSpeaker({ nodeName: name, ...settings });
    this.play(
      { type: "service", service, view: view("web", { ingress: [address], externalTrafficPolicy: "Local" }) },
      endpoints(...names),
      { type: "pods", pods: names.map((nodeName) => ({ nodeName, podIP: ipOf(nodeName), ready: true })) },
      ...names.flatMap((node) => (node === name ? [] : member(node, "alive"))),
      ...names.map((node) => facts(node)),
      { type: "config", config },
      { type: "kernel-found", found },
      ...first,
      { type: "synced" },
    );
  }

  play(...events: SpeakerEvent[]): this {
    const now = { wallMs: 1e9 + this.nowMs, steadyMs: this.nowMs };
    for (const event of [...events, { type: "tick" } as const])
      for (const action of this.speaker.apply(event, now)) this.#carryOut(action);
    return this;
  }

  /** Ticks only if the speaker asks for it. */
  wait(ms: number): this {
    const at = this.speaker.nextDeadline({ wallMs: 1e9 + this.nowMs, steadyMs: this.nowMs });
    this.nowMs += ms;
    return at <= this.nowMs ? this.play() : this;
  }

  installed(revision = this.revision, counters = "done", lacking = []): this {
    return this.play({
      type: "kernel",
      revision,
      parts: { "serve-from": "done", forwarding: counters },
      lacking,
    });
  }

  get next(): string | undefined {
    return names.find((name) => ipOf(name) === this.rule?.forwardTo?.gateway);
  }

  #carryOut(action: SpeakerAction): void {
    if (action.do === "answer") this.isAnswering = action.addresses.length > 0;
    if (action.do === "answer") this.isStandingIn = action.addresses[0]?.macs !== undefined;
    if (action.do === "set-facts") this.passesOn = action.facts.passesOn;
    if (action.do === "set-kernel") [this.rule, this.revision] = [ruleIn(action.wanted), action.revision];
  }
}

function ruleIn({ forwarding: counters }): AddressRule | undefined {
  const of = (set: string) => counters?.tables.get("ip metallb").sets.get(set)?.elements.get(address);
  const [next, announcer] = [of("gateways"), of("announcers")];
  const forwardTo = next && {
    gateway: next.value,
    untilMs: next.untilMs,
    learnsUdpUntilMs: of("learning_udp")?.untilMs,
  };
  return (
    of("passing") && { address, receivesUntilMs: announcer?.untilMs, announcer: announcer?.value, forwardTo }
  );
}

/** node1 has just won the address from node2. */
const taking = () =>
  new Node("node1", [...only("node2"), status("node2")]).installed().play(...only("node1"));

describe("a planned move", () => {
  test("is announced only when its rules are in place", () => {
    const node = taking();
    expect([node.rule?.forwardTo, node.isAnswering]).toEqual([
      { gateway: ipOf("node2"), untilMs: 1_000 + hourMs, learnsUdpUntilMs: 1_000 + udpLearningMs },
      false,
    ]);
    expect(node.installed(node.revision - 1).isAnswering).toBe(false);
    expect(node.installed().isAnswering).toBe(true);
  });

  test("of an address that all nodes serve waits for its hash buckets", () => {
    const annotations = { "metallb.io/serve-from": "all-nodes" };
    const node = new Node("node1", [
      { type: "service", service, view: view("web", { ingress: [address], annotations }) },
      ...names.map((name) => facts(name, { passesOn: true, failingAddresses: [] })),
      ...only("node2"),
      status("node2"),
    ]);
    node.installed().play(...only("node1"));
    expect(node.play().isAnswering).toBe(false);
    expect(node.installed().isAnswering).toBe(true);
  });

  test("is announced although nft hangs", () => {
    const node = taking();
    expect([node.wait(rulesLimitMs - 1).isAnswering, node.wait(1).isAnswering]).toEqual([false, true]);
  });

  test("stops waiting when the old speaker fails, and passing on when its node is dead", () => {
    const node = taking().play({ type: "ring-ready" }, member("node2", "dead"));
    expect([node.isAnswering, node.next]).toEqual([true, "node2"]);
    expect(node.wait(50).wait(50).wait(50).play().rule).toBeUndefined();
  });

  test("back to a speaker that has just started passes on to the node in the status", () => {
    const node = new Node("node1", [...only("node1"), status("node1"), status("node3")]);
    expect([node.next, node.isAnswering, node.installed().isAnswering]).toEqual(["node3", false, true]);
  });

  test.each(["node2", "node3", "node4"])(
    "to a node with a new Pod passes on to %s, which has announced, whoever else got a Pod",
    (from) => {
      const all = names.map((name) => ({
        type: "node",
        name,
        view: { name, labels: {}, internalIPs: [ipOf(name)] },
      }));
      const node = new Node("node1", [...all, endpoints(from), status(from)]).play(endpoints(...names));
      node.play(...only("node1").filter(({ name }) => name === from));
      node.play({ type: "proxy-check", service, result: "serves" }, ...only("node1"));
      expect(node.next).toBe(from);
    },
  );

  test("outlasts the old node's speaker for as long as that node is watched", () => {
    const node = taking()
      .play(member("node2", "left"))
      .wait(10 * restartLimitMs)
      .play(...only("node1"));
    expect(node.next).toBe("node2");
    node.play({ type: "pods", pods: [] });
    expect([node.wait(restartLimitMs - 1).next, node.wait(1).next]).toEqual(["node2", undefined]);
  });

  test("asks a node without a speaker last, because its rules may have ended", () => {
    const node = new Node("node1", [...only("node3"), status("node3")]);
    expect(node.play(...only("node2"), status("node2")).play(...only("node1")).next).toBe("node2");
    expect(node.play(member("node2", "left")).next).toBe("node3");
  });

  test("from a node whose speaker restarts: the stand-in answers for it until its own rules are in place", () => {
    const node = new Node("node1", [...only("node2"), status("node2")]);
    node.play(facts("node1", { standsInFor: "node2" }), member("node2", "left")).play(...only("node1"));
    expect([node.next, node.isStandingIn]).toEqual(["node2", true]);
    expect(node.installed()).toMatchObject({ isAnswering: true, isStandingIn: false });
  });

  test.each([
    ["has lost its endpoint", endpoints("node1")],
    ["fails the delivery check", facts("node2", { failsCheck: true })],
  ])("passes no UDP on to a node that %s", (_, event) => {
    const { forwardTo } = taking().play(event).rule ?? {};
    expect(forwardTo).toEqual({ gateway: ipOf("node2"), untilMs: 1_000 + hourMs });
  });

  test.each([
    ["in another subnet", () => "172.16.0.1"],
    ["with an address of the other family", () => "fd00::1"],
  ])("from a node %s passes nothing on, and does not wait", (_, ip) => {
    const node = new Node("node1", only("node2", ip)).play(...only("node1", ip));
    expect([node.rule, node.isAnswering]).toEqual([undefined, true]);
  });

  test.each([undefined, 0])("passes nothing on, and does not wait, if connections are kept for %p", (ms) => {
    const node = new Node("node1", only("node2"), {
      netAdmin: ms === 0 ? { ...netAdmin, keepConnectionsMs: ms } : undefined,
    }).play(...only("node1"));
    expect([node.rule, node.isAnswering, node.revision > 0]).toEqual([undefined, true, ms === 0]);
  });

  test("leaves connections on the drained node until its time is over", () => {
    const { speaker } = new Node("node1", only("node1")).play(...only("node2")).play(released("node2"));
    expect(
      [hourMs, 1_000 + hourMs].map(
        (at) => speaker.ask("forwarding", (part) => part.drainedAddresses(at))?.size,
      ),
    ).toEqual([1, 0]);
    expect(taking().speaker.ask("forwarding", (part) => part.drainedAddresses(1_000))).toBeUndefined();
  });
});

describe("a failover", () => {
  const failover = (state) =>
    new Node("node1", [...only("node2"), status("node2")]).play(
      { type: "ring-ready" },
      member("node2", state),
      ...only("node1"),
    );

  test.each(["dead", "left"])(
    "from a speaker that is %s does not wait, and passes on to its node",
    (state) => {
      expect(failover(state)).toMatchObject({ isAnswering: true, next: "node2" });
    },
  );

  test.each([
    [4_900, "node2"],
    [5_100, undefined],
  ])("passes nothing to a dead node, and after its return at %d ms to %s", (ms, next) => {
    const node = failover("dead").wait(50).wait(50).wait(50).play();
    expect(node.next).toBeUndefined();
    expect(node.wait(ms).play(member("node2", "alive"), facts("node2")).next).toBe(next);
  });

  test("that the silent node never noticed ends with that node passing on", () => {
    expect(new Node("node1", only("node1")).play(status("node2")).next).toBe("node2");
  });
});

test.each([
  ["announces", "node1", undefined],
  ["gave the address up", "node3", 60_000],
])("a speaker that %s goes on with the rules of the one before it", (_, announcer, receivesUntilMs) => {
  const rule = {
    address,
    receivesUntilMs,
    announcer: ipOf(announcer),
    forwardTo: { gateway: ipOf("node2"), untilMs: 50_000 },
  };
  const found = Object.fromEntries(
    trafficTables({ counted: [address], open: [], moved: [rule] }, true).tables,
  );
  const node = new Node("node1", [...only(announcer), status(announcer)], undefined, found);
  expect([node.rule?.receivesUntilMs, node.next, node.rule?.forwardTo?.untilMs]).toEqual([
    receivesUntilMs,
    "node2",
    50_000,
  ]);
  expect(node.isAnswering).toBe(announcer === "node1");
});

test("a node that boots passes on to its backup, although no status names that one", () => {
  const booted = [
    ...only("node1"),
    status("node1"),
    endpoints("node1", "node2"),
    facts("node1", { flaps: 1 }),
  ];
  expect(new Node("node1", booted)).toMatchObject({ next: "node2", isAnswering: false });
  expect(new Node("node1", [...booted, facts("node3", { standsInFor: "node1" })]).rule).toBeUndefined();
});

test("a stand-in that hands the address back gets no packets", () => {
  const node = new Node("node1", [...only("node1"), facts("node2", { standsInFor: "node1" })]);
  expect(node.play(status("node2")).rule).toBeUndefined();
});

test("other nodes may pass packets to this one only while its rules are in place and in effect", () => {
  const node = new Node("node1", only("node1"));
  expect([node.passesOn, node.installed().passesOn]).toEqual([undefined, true]);
  expect(node.installed(undefined, { error: "nft failed" }).passesOn).toBeUndefined();
  expect([node.speaker.state().netAdmin.problem, node.installed().passesOn]).toEqual(["nft failed", true]);
  for (const answeredChecks of [0, 1, 2]) {
    node.speaker.ask("net-admin", (_, view) => Object.assign(view, { answeredChecks }));
    node.play({ type: "checks-counted", count: 0 }).wait(bypassedAfterMs);
  }
  expect(node.play({ type: "checks-counted", count: 0 }).passesOn).toBeUndefined();
  expect(node.play({ type: "checks-counted", count: 1 }).passesOn).toBe(true);
  expect(node.installed(undefined, "done", ["passing"]).passesOn).toBeUndefined();
});

test("the rules do not count as bypassed if their counter was removed with the last Service before each reading", () => {
  const node = new Node("node1", only("node1")).installed();
  for (const answeredChecks of [1, 2, 3, 4]) {
    node.play({ type: "service", service, view: undefined });
    node.play({ type: "service", service, view: view("web", { ingress: [address] }) }).installed();
    node.speaker.ask("net-admin", (_, view) => Object.assign(view, { answeredChecks }));
    node.play({ type: "checks-counted", count: 0 }).wait(bypassedAfterMs);
    expect(node.speaker.state().netAdmin.ebpfProxy).toBeUndefined();
  }
});

describe("in any four moves between four nodes", () => {
  const histories = (length: number): string[][] =>
    length === 1
      ? [["node1"]]
      : histories(length - 1).flatMap((all) =>
          names.filter((name) => name !== all.at(-1)).map((name) => [...all, name]),
        );

  /** The nodes that a packet from a client visits if none of them knows it; cut short in a loop. */
  function pathFrom(first: string, nodes: Map<string, Node>): string[] {
    const announcerFor = (node = "") => names.find((name) => ipOf(name) === nodes.get(node)?.rule?.announcer);
    const path = [first];
    let next = announcerFor(first) ?? nodes.get(first)?.next;
    for (; next && path.length < 9; next = nodes.get(next)?.next) path.push(next);
    return path.concat(announcerFor(path.at(-1)) ?? []);
  }

  test.each(["first", "second", "last"])(
    "no connection is reset if the old announcer decides %s, and no loop stays",
    (when) => {
      for (const history of histories(5)) {
        const nodes = new Map(
          names.map((name) => [name, new Node(name, [...only("node1"), status("node1")])]),
        );
        for (const [at, to] of history.slice(1).entries()) {
          const from = history[at] ?? "";
          const holders = new Set(history.slice(0, at + 1));
          const entries = new Set([from]);
          const play = (some: string[], ...events: SpeakerEvent[]): void => {
            for (const name of some)
              nodes
                .get(name)
                ?.play(...only(to), ...events)
                .installed();
            if (some.includes(to)) entries.add(to);
            for (const path of entries.values().map((entry) => pathFrom(entry, nodes)))
              if (path.length < 9) expect([...holders.difference(new Set(path))], `${history}`).toEqual([]);
          };
          if (when === "first") play([from]);
          play([to]);
          if (when !== "last") play([from], released(to));
          play(
            names.filter((name) => name !== from),
            status(to),
          );
          play([from]);
          play([from], released(to), status(to));
          const path = [...new Set(history.slice(0, at + 2).reverse())].concat(to);
          expect(pathFrom(to, nodes), `${history}`).toEqual(path);
          for (const name of path.slice(1, -1)) expect(pathFrom(name, nodes)).toEqual([name, ...path]);
        }
      }
    },
    60_000,
  );
});

test("a failure of the rules that delay resets is reported", () => {
  const node = new Node("node1", only("node1")).installed();
  node.play({
    type: "kernel",
    states: new Map(),
    parts: { "delayed-resets": { error: "nft failed" } },
    lacking: [],
  });
  expect(node.speaker.state().netAdmin.problem).toBe("nft failed");
});
