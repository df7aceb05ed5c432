import { expect, test } from "bun:test";
import { view } from "#core/ipam/testing/mod.ts";
import { parsePrefix } from "#core/net/mod.ts";
import { LonePart, netAdmin } from "../testing/mod.ts";
import { resultsToChange } from "./path_probes.ts";
import { batchEveryMs, idleBatchEveryMs, probesPerBatch } from "./probe_schedule.ts";

const address = "10.0.200.1";
const ipOf = (at: number) => `10.0.0.${at}`;
const node = (at: number, facts = {}, more = {}) => ({
  name: `node${at}`,
  hasSpeaker: true,
  addresses: [ipOf(at)],
  facts: {
    interfaces: [{ name: "eth0", connected: [parsePrefix("10.0.0.0/16")] }],
    linkAddresses: [ipOf(at)],
    passesOn: true,
    ...facts,
  },
  ...more,
});

class Node1 {
  readonly part;
  readonly actions;
  readonly nodes;
  nowMs = 0;
  blocked: string[] = [];
  drops = (_gateway: string) => false;

  constructor(count: number, settings = {}) {
    this.part = new LonePart("path-probes", {
      config: {},
      settings: { netAdmin, ...settings },
      announcements: {
        services: () => ["default/web"],
        addressesOf: () => [address],
        known: () => ({ view: view("web", { ingress: [address] }) }),
        announced() {},
      },
    });
    this.actions = this.part.actions;
    this.nodes = Array.from({ length: count }, (_, at) => node(at + 1));
    this.tick({ nodeFacts: this.nodes });
    this.part.play({ type: "kernel", parts: { "path-probes": "done" }, lacking: [] });
  }

  get paths() {
    return this.part.instance;
  }

  /** Returns the gateways of the probes that it has sent meanwhile. */
  wait(ms: number): string[] {
    const sent = [];
    const endMs = this.nowMs + ms;
    const dueAt = () => (this.actions.some(({ probes }) => probes) ? 0 : this.paths.nextDeadline());
    while (dueAt() <= endMs && this.nowMs <= endMs) {
      this.nowMs = Math.max(this.nowMs, dueAt());
      this.tick();
      const gateways = this.actions
        .splice(0)
        .flatMap(({ probes = [] }) => probes.map(({ gateway }) => gateway));
      this.nowMs += gateways.some(this.drops) ? 250 : 2;
      this.part.play({ type: "paths-probed", returned: gateways.filter((gateway) => !this.drops(gateway)) });
      for (const { facts } of this.actions.splice(0)) this.blocked = facts?.blockedPaths ?? this.blocked;
      sent.push(...gateways);
    }
    this.nowMs = Math.max(this.nowMs, endMs);
    return sent;
  }

  tick(changes = {}): void {
    this.part.tick({ now: { steadyMs: this.nowMs }, ...changes });
  }

  use(gateways): void {
    this.part.context.values.request("usedGateways", "forwarding", gateways);
    this.tick();
  }

  useAll(): this {
    this.use(new Set(this.nodes.slice(1).map(({ addresses }) => addresses[0])));
    this.wait(100);
    return this;
  }

  get open(): number {
    return this.nodes.filter(({ name }) => this.paths.results().paths.gatewayTo(name, address)).length;
  }
}

test("a path is closed until its probe returns, and then costs nothing while it is not in use", () => {
  const own = new Node1(3);
  expect(own.open).toBe(0);
  expect(own.wait(3_600_000)).toEqual([ipOf(2), ipOf(3)]);
  expect(own.open).toBe(2);
  own.use(new Set([ipOf(3)]));
  expect(own.paths.results().probing.awaited.has(ipOf(3))).toBe(true);
  expect(new Set(own.wait(10_000))).toEqual(new Set([ipOf(3)]));
});

test("a node sends as many probes among 200 nodes as among 20, and each path has its turn", () => {
  const [few, many] = [20, 200].map((count) => new Node1(count).useAll().wait(20 * batchEveryMs));
  expect([few.length, many.length]).toEqual([20 * probesPerBatch, 20 * probesPerBatch]);
  expect(new Set(many).size).toBe(199);
});

test("a few lost probes close no path", () => {
  const own = new Node1(3).useAll();
  let lost = 0;
  own.drops = (gateway) => gateway === ipOf(2) && ++lost % resultsToChange !== 0;
  for (let left = 100; left > 0; left--) expect([own.wait(300) && own.open, own.blocked]).toEqual([2, []]);
  expect(lost).toBeGreaterThan(5 * resultsToChange);
});

test("among 200 nodes, one whose packets are all dropped closes all its paths in seconds, and opens them again", () => {
  const own = new Node1(200).useAll();
  own.drops = () => true;
  own.wait(4_000);
  expect([own.open, own.blocked]).toEqual([0, ["10.0.0.0/16"]]);
  own.drops = () => false;
  own.wait(2_000);
  expect([own.open, own.blocked]).toEqual([199, []]);
});

test("among 200 nodes, a gateway that another node reports is tried at once", () => {
  const own = new Node1(200).useAll();
  own.drops = (gateway) => gateway === ipOf(77);
  own.tick({ nodeFacts: own.nodes.with(5, node(6, { blockedPaths: [`${ipOf(77)}/32`] })) });
  own.wait(2_100);
  expect([own.open, own.blocked]).toEqual([198, [`${ipOf(77)}/32`]]);
});

test("a path is closed while the other node's probes fail", () => {
  const own = new Node1(3).useAll();
  own.tick({ nodeFacts: own.nodes.with(1, node(2, { blockedPaths: [`${ipOf(1)}/32`] })) });
  expect(own.paths.results().paths.gatewayTo("node2", address)).toBeUndefined();
});

test("a blocked path that is not in use is tried now and then", () => {
  const own = new Node1(2);
  own.drops = () => true;
  own.wait(5_000);
  expect([own.blocked, own.wait(3 * idleBatchEveryMs).length]).toEqual([[`${ipOf(2)}/32`], 3]);
  own.drops = () => false;
  own.wait(idleBatchEveryMs);
  expect([own.open, own.blocked]).toEqual([1, []]);
});

test("a verdict lasts while the other speaker restarts, and a speaker without NET_ADMIN needs none", () => {
  const own = new Node1(3).useAll();
  own.drops = () => true;
  own.tick({
    nodeFacts: [node(1), node(2, {}, { standIn: "node3" }), node(3, { linkAddresses: undefined })],
  });
  expect([own.wait(20_000), own.open]).toEqual([[], 2]);
});

test("a node whose speaker gets NET_ADMIN stays open until its probes fail", () => {
  const own = new Node1(1);
  own.drops = () => true;
  for (const facts of [{ linkAddresses: undefined }, { passesOn: undefined }, {}]) {
    own.tick({ nodeFacts: [node(1), node(2, facts)] });
    expect(own.paths.results().paths.gatewayTo("node2", address)).toBe(ipOf(2));
  }
  own.wait(3_000);
  expect(own.paths.results().paths.gatewayTo("node2", address)).toBeUndefined();
});

test("a node that passes no Service's packets sends no probe, and reports no path", () => {
  const own = new Node1(3);
  own.drops = () => true;
  own.wait(5_000);
  own.part.context.settings.netAdmin = { keepConnectionsMs: 0 };
  own.tick({ config: {} });
  expect(own.actions.at(-1)).toEqual({ do: "set-facts", facts: { blockedPaths: [] } });
  expect(own.wait(60_000)).toEqual([]);
});

test("a node that is cut off closes no path", () => {
  const own = new Node1(3).useAll();
  own.drops = () => true;
  own.tick({ isIsolated: true });
  expect([own.wait(20_000).length > 0, own.open]).toEqual([true, 2]);
});

test("with an automatic takeover delay, a path that breaks at rest is found", () => {
  const one = new Node1(3, { takeoverDelayMs: "auto" });
  one.wait(2_000);
  expect(one.paths.results().pathProbeResult).toBe("working");
  one.drops = () => true;
  one.wait(idleBatchEveryMs + 3_000);
  expect(one.paths.results().pathProbeResult).toBe("blocked");
});

test("probes that return before the proxy has the first Service prove nothing", () => {
  const one = new Node1(3, { takeoverDelayMs: "auto" });
  one.drops = () => one.nowMs > 500;
  const proofs = new Set();
  while (one.nowMs < 5_000) {
    one.wait(100);
    proofs.add(one.paths.results().pathProbeResult);
  }
  expect([...proofs]).toEqual([undefined, "blocked"]);
});

test.each([
  ["outlast the carrier of the heartbeats' card", ipOf(1), 2],
  ["end with the carrier of another card", "192.168.1.11", 0],
])("the paths %s", (_, memberlistAddress, open) => {
  const own = new Node1(3, { memberlistAddress }).useAll();
  own.tick({ nodeFacts: own.nodes.with(0, node(1, { interfaces: [], linkAddresses: [] })) });
  expect(own.open).toBe(open);
  own.tick({ nodeFacts: own.nodes });
  expect(own.open).toBe(open);
});

test("lost probes do not block the path to a node that loses packets anyway", () => {
  const own = new Node1(3, { takeoverDelayMs: "auto" });
  own.wait(5_000);
  own.drops = () => true;
  own.tick({
    nodeFacts: [node(1), node(2, { networks: [{ subnet: "10.0.0.0/16", link: "lossy" }] }), node(3)],
  });
  own.wait(60_000);
  expect(own.blocked).toEqual([`${ipOf(3)}/32`]);
});

test("the probes that were lost while a link was in doubt count once it is unreachable", () => {
  const own = new Node1(2).useAll();
  const report = (link) =>
    own.tick({ nodeFacts: [node(1), node(2, { networks: [{ subnet: "10.0.0.0/16", link }] })] });
  own.drops = () => true;
  report("doubtful");
  own.wait(4_000);
  report("unreachable");
  own.wait(1_300);
  expect(own.blocked).toEqual([`${ipOf(2)}/32`]);
});

test("a path that a flood has blocked opens when its node reports the overload", () => {
  const own = new Node1(2).useAll();
  own.drops = () => true;
  own.wait(4_000);
  expect(own.open).toBe(0);
  const networks = [{ subnet: "10.0.0.0/16", link: "lossy", loadFault: "packet-loss" }];
  own.tick({ nodeFacts: [node(1), node(2, { networks })] });
  expect(own.open).toBe(1);
});

test.each([
  ["a moment ago opens", 4_000, 1],
  ["long ago stays blocked", 60_000, 0],
])("when a node begins to report loss, a path that was blocked %s", (_, blockedMs, open) => {
  const own = new Node1(2).useAll();
  const report = (link) =>
    own.tick({ nodeFacts: [node(1), node(2, { networks: [{ subnet: "10.0.0.0/16", link }] })] });
  own.drops = () => true;
  own.wait(blockedMs);
  report("doubtful");
  own.wait(4_000);
  expect(own.open).toBe(open);
  report("unreachable");
  own.wait(1_300);
  expect(own.open).toBe(0);
});
