import { describe, expect, test } from "bun:test";
import { configOf, facts, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { overview } from "./overview.ts";
import { Prediction } from "./prediction.ts";

const nodes = ["node1", "node2", "node3"];
const pool = configOf("IPAddressPool", "lan", { addresses: ["192.0.2.0/24"] });
const l2 = (spec = {}) => configOf("L2Advertisement", "l2", spec);
const bgp = (spec = {}) => configOf("BGPAdvertisement", "bgp", spec);
const peer = (spec = {}) =>
  configOf("BGPPeer", "tor", { myASN: 64512, peerASN: 64513, peerAddress: "198.51.100.1", ...spec });
const nothing = {
  unreachable: [],
  staying: [],
  addresses: [],
  announcers: [],
  refused: [],
  sessions: [],
  routes: [],
  unknown: [],
  more: 0,
};

function running(objects, report = { facts: facts("eth0", "eth1"), sessions: [session()] }) {
  const cluster = new TestCluster();
  for (const node of nodes) cluster.speaker(node, report);
  return cluster
    .configure(pool, ...objects)
    .lead()
    .service("web")
    .service("mail");
}

function predict({ state }, event) {
  const prediction = new Prediction(state, state.after(event));
  while (prediction.step());
  return prediction;
}

const effectsOf = (before, after, report) => {
  const cluster = running(before, report);
  return predict(cluster, cluster.configuration(pool, ...after)).effects();
};
const codes = (reasons) => reasons.map(({ code }) => code);

describe("open connections after a drain", () => {
  const keeping = { keepConnectionsMs: 3_600_000 };
  const drained = (objects, netAdmin, subnet = "192.0.2", more = {}) => {
    const interfaces = [{ name: "eth0", connected: ["192.0.2.0/24"] }];
    const cluster = running(objects, {
      facts: { ...facts(), interfaces, linkAddresses: [], passesOn: true, ...more },
      sessions: [session()],
      netAdmin,
    });
    for (const [at, node] of nodes.entries()) cluster.node(node, { internalIPs: [`${subnet}.${101 + at}`] });
    return nodes.flatMap((name) => {
      const view = { ...cluster.state.nodes.get(name), annotations: { "metallb.io/drain": "true" } };
      return predict(cluster, { type: "node", name, view }).effects().connections ?? [];
    });
  };

  test.each([
    [undefined, { areKept: true, why: { code: "connections.all-nodes" } }],
    [["192.0.2.103/32"], { areKept: false, why: { code: "connections.path-blocked" } }],
  ])("where every node serves, with the blocked paths %p", (blockedPaths, effect) => {
    const all = {
      ...l2(),
      metadata: { ...l2().metadata, annotations: { "metallb.io/serve-from": "all-nodes" } },
    };
    const effects = drained([all], keeping, undefined, { hasNetAdmin: true, blockedPaths });
    expect(effects.length).toBeGreaterThan(0);
    for (const each of effects) expect(each).toMatchObject(effect);
  });

  test.each([
    ["connections.kept", keeping, undefined],
    ["connections.no-right", undefined, undefined],
    ["connections.off", { keepConnectionsMs: 0 }, undefined],
    ["connections.rules-fail", { ...keeping, problem: "nft is not installed" }, undefined],
    ["connections.ebpf", { ...keeping, ebpfProxy: "Cilium" }, undefined],
    ["connections.no-path", keeping, "203.0.113"],
    ["connections.unproved", keeping, undefined, { linkAddresses: undefined }],
    ["connections.path-blocked", keeping, undefined, { blockedPaths: ["192.0.2.0/24"] }],
  ])("at layer 2: %s", (...[code, netAdmin, subnet, more]) => {
    const effects = drained([l2()], netAdmin, subnet, more);
    expect(new Set(effects.map(({ areKept, why }) => `${why.code} ${areKept}`))).toEqual(
      new Set([`${code} ${code === "connections.kept"}`]),
    );
  });

  test("over BGP they are cut, also with NET_ADMIN", () => {
    const cut = { areKept: false, why: { code: "connections.bgp", params: {} } };
    expect(drained([bgp(), peer()], keeping)).toEqual([cut, cut, cut]);
  });
});

describe("the effects of", () => {
  test("no change are none, and the real state stays as it is", () => {
    const cluster = running([l2(), bgp(), peer()]);
    const before = structuredClone(overview(cluster.state));
    expect(predict(cluster, { type: "tick" }).effects()).toEqual(nothing);
    predict(cluster, cluster.configuration());
    predict(cluster, { type: "nodeFailure", node: "node2" });
    expect(overview(cluster.pass(0).state)).toEqual(before);
  });

  test("deleting the only BGPPeer: no session, no route, no announcer", () => {
    const { sessions, routes, announcers } = effectsOf([bgp(), peer()], [bgp()]);
    expect(sessions).toEqual([{ peer: "tor", nodes, before: "up", after: "none" }]);
    expect(routes).toEqual([{ peer: "tor", before: 2, after: 0, added: 0, removed: 2, changed: 0 }]);
    expect(announcers).toMatchObject(Array(2).fill({ after: [], why: { code: "state.no-peer" } }));
  });

  test("a wrong AS number: the router's is known, so the sessions end", () => {
    const { sessions, routes, unknown } = effectsOf([bgp(), peer()], [bgp(), peer({ peerASN: 64777 })]);
    expect(sessions).toMatchObject([{ after: "down", why: { params: { actual: 64513, asked: 64777 } } }]);
    expect([routes[0].after, unknown]).toEqual([0, []]);
  });

  test.each([{ bfdProfile: "fast" }, { ebgpMultiHop: true }, { connectTime: "5s" }])(
    "the sessions stay up with %j",
    (spec) => {
      const common = [bgp(), configOf("BFDProfile", "fast", {})];
      const { sessions, unknown } = effectsOf([...common, peer()], [...common, peer(spec)]);
      expect([sessions, unknown]).toEqual([[], []]);
    },
  );

  test("a new password keeps the sessions if the router gets it too", () => {
    const { unknown } = effectsOf([bgp(), peer()], [bgp(), peer({ password: "new" })]);
    expect(codes(unknown)).toEqual(["predict.changed-password"]);
  });

  test.each([{ myASN: 64999 }, { peerAddress: "198.51.100.2", peerASN: 1 }])(
    "settings that only the router can accept are unknown: %j",
    (spec) => {
      const { sessions, unknown } = effectsOf([bgp(), peer()], [bgp(), peer(spec)]);
      expect([sessions[0].after, codes(unknown)]).toEqual(["unknown", ["predict.changed-session"]]);
    },
  );

  test("a new peer are unknown, and so is the repair of a session that is down", () => {
    expect(codes(effectsOf([bgp()], [bgp(), peer()]).unknown)).toEqual(["predict.new-session"]);
    const repaired = effectsOf([bgp(), peer({ peerASN: 1 })], [bgp(), peer()], {
      sessions: [session({ state: "Active" })],
    });
    expect(repaired.sessions).toMatchObject([{ before: "down", after: "unknown" }]);
  });

  test("another aggregation length, and of other attributes", () => {
    const routes = (spec) => effectsOf([bgp(), peer()], [bgp(spec), peer()]).routes;
    expect(routes({ aggregationLength: 24 })).toEqual([
      { peer: "tor", before: 2, after: 1, added: 1, removed: 2, changed: 0 },
    ]);
    expect(routes({ communities: ["65000:1"] })).toEqual([
      { peer: "tor", before: 2, after: 2, added: 0, removed: 0, changed: 2 },
    ]);
  });

  test("an interface that no node has: no announcer", () => {
    const { announcers } = effectsOf([l2()], [l2({ interfaces: ["eth9"] })]);
    expect(announcers).toMatchObject(Array(2).fill({ after: [], why: { code: "state.no-such-interface" } }));
  });

  test("fewer interfaces, or of interfaces that speakers do not report, are unknown", () => {
    const unknown = (report) =>
      new Set(codes(effectsOf([l2()], [l2({ interfaces: ["eth1"] })], report).unknown));
    expect(unknown()).toEqual(new Set(["predict.fewer-interfaces"]));
    expect(unknown({})).toEqual(new Set(["predict.unreported-interfaces"]));
  });

  test.each([
    ["banana", { refused: [{ service: "default/web" }], addresses: [] }],
    ["192.0.2.1", { refused: [{ service: "default/web" }], addresses: [] }],
    ["192.0.2.9", { refused: [], addresses: [{ before: ["192.0.2.0"], after: ["192.0.2.9"] }] }],
  ])("pinning a Service to %s", (address, expected) => {
    const cluster = running([l2()]);
    const current = cluster.state.allocations.view("default/web");
    const view = {
      ...current,
      annotations: { ...current.annotations, "metallb.io/loadBalancerIPs": address },
    };
    expect(predict(cluster, { type: "service", service: "default/web", view }).effects()).toMatchObject(
      expected,
    );
  });

  test("a new Service respect the addresses that cool down, and those that it had before", () => {
    const cooling = {
      ...pool,
      metadata: { ...pool.metadata, annotations: { "metallb.io/reuse-after": "10m" } },
    };
    const cluster = running([l2()]).configure(cooling, l2());
    const view = {
      ...cluster.state.allocations.view("default/web"),
      name: "new",
      uid: "new",
      ingress: [],
      annotations: {},
    };
    const had = cluster.state.allocations.decision("default/web")?.addresses;
    cluster.send({ type: "service", service: "default/web" });
    const effectOf = (name) =>
      predict(cluster, { type: "service", service: `default/${name}`, view: { ...view, name } }).effects();
    const [former] = effectOf("web").addresses;
    expect(former).toMatchObject({ after: had, why: { code: "address.former" } });
    const { addresses, unknown } = effectOf("new");
    expect([addresses[0]?.after.length, unknown]).toEqual([1, []]);
    expect(addresses[0]?.after).not.toEqual(had);
  });

  test("a comparison that was cut short are partial, but have all addresses", () => {
    const cluster = running([l2()]);
    const effects = new Prediction(cluster.state, cluster.state.after(cluster.configuration(l2()))).effects(
      1,
    );
    expect(effects).toMatchObject({
      isPartial: true,
      addresses: [{ service: "default/mail", after: [] }],
      more: 1,
    });
  });
});

test("when a node fails its addresses move, except those of Services whose only Pod is there", () => {
  const cluster = running([l2(), bgp(), peer()]).service("local", { externalTrafficPolicy: "Local" }, [
    "node1",
  ]);
  const { moves, bgp: routed } = predict(cluster, { type: "nodeFailure", node: "node1" }).nodeOutcome(
    "node1",
  );
  expect(moves[0]).toMatchObject({ services: ["default/local"], why: { code: "announce.no-endpoints" } });
  expect(routed).toEqual({ kept: 2, lost: 1 });
});
