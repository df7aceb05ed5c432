import { describe, expect, test } from "bun:test";
import { NodeRoutes } from "#core/bgp/routes/mod.ts";
import { configOf, facts, session, TestCluster } from "#core/cluster/testing/mod.ts";
import { isConflict } from "#core/config/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import { expectedRoutes } from "./expected.ts";
import { explain } from "./explain.ts";
import { Prediction } from "./prediction.ts";

function annotated(object, annotations) {
  const entries = Object.entries(annotations).map(([name, value]) => [`metallb.io/${name}`, value]);
  return { ...object, metadata: { ...object.metadata, annotations: Object.fromEntries(entries) } };
}
const pool = configOf("IPAddressPool", "public", { addresses: ["198.51.100.0/24"] });
const bgp = (annotations = {}, name = "bgp", spec = {}) =>
  annotated(configOf("BGPAdvertisement", name, spec), annotations);
const peer = (annotations = {}, spec = {}) =>
  annotated(
    configOf("BGPPeer", "tor", { myASN: 64512, peerASN: 64513, peerAddress: "10.0.0.1", ...spec }),
    annotations,
  );

function running(objects, report = {}) {
  const cluster = new TestCluster();
  for (const node of ["node1", "node2"])
    cluster.speaker(node, { facts: facts("eth0"), sessions: [session()], ...report });
  return cluster
    .configure(pool, ...objects)
    .lead()
    .service("web", { externalTrafficPolicy: "Local" }, []);
}
function withPods(cluster, ...nodes) {
  const endpoints = nodes.map((nodeName, index) => ({
    addresses: [`10.244.0.${index}`],
    nodeName,
    canServe: true,
  }));
  return cluster.send({ type: "endpoints", service: "default/web", endpoints, ready: nodes.length });
}
function effectsOf(cluster, ...objects) {
  const prediction = new Prediction(
    cluster.state,
    cluster.state.after(cluster.configuration(pool, ...objects)),
  );
  while (prediction.step());
  return prediction.effects();
}

describe("a wrong value is refused with what is allowed", () => {
  test.each([
    [bgp({ "as-path-prepend": "11" }), "from 0 to 10"],
    [bgp({}, "bgp", { asPathPrepend: 11 }), "1 to 10"],
    [bgp({ "as-path-prepend": "2" }, "bgp", { asPathPrepend: 3 }), "remove one of them"],
    [bgp({ med: "-1" }), "from 0 to 4294967295"],
    [bgp({ "weight-by-endpoints": "pods" }), "neither true nor false"],
    [peer({ "accept-routes": "10.0.0.0/8 upto 24" }), '"10.0.0.0/8 le 24, 0.0.0.0/0"'],
    [peer({ "accept-routes": "10.1.0.0/8" }), "did you mean 10.0.0.0/8?"],
    [peer({ "accept-routes": "10.0.0.0/8 le 33" }), "8 <= ge <= le <= 32"],
    [peer({ "accept-routes": "::/0", "accept-routes-limit": "0" }), "from 1 to 10000"],
    [peer({ "accept-routes": "::/0" }, { vrf: "red" }), "only installed in the default VRF"],
  ])("%#", (object, allowed) => {
    expect(running([object]).state.configuration.issues.map(({ message }) => message)).toEqual([
      expect.stringContaining(allowed),
    ]);
  });
});

describe("two advertisements that disagree for one route", () => {
  test("asPathPrepend and its annotation are one setting", () => {
    const field = bgp({}, "other", { asPathPrepend: 2 });
    const paths = (first) => running([first, field]).state.configuration.issues.map(({ path }) => path);
    expect(paths(bgp({ "as-path-prepend": "2" }))).toEqual([]);
    expect(paths(bgp())).toEqual(["spec.asPathPrepend"]);
  });

  test.each([{ med: "50" }, { "as-path-prepend": "2" }, { "weight-by-endpoints": "true" }])(
    "%j",
    (annotations) => {
      const codes = (...objects) => running(objects).state.configuration.issues.map(({ code }) => code);
      expect(codes(bgp(), bgp(annotations, "other"))).toEqual(["advertisement.steering-conflict"]);
      // A dry run must pass, because the same change may edit the other one.
      expect(running([bgp(), bgp(annotations, "other")]).state.configuration.issues.map(isConflict)).toEqual([
        true,
      ]);
      expect(codes(bgp({}, "a", { peers: ["a"] }), bgp(annotations, "b", { peers: ["b"] }))).toEqual([]);
      const selecting = bgp(annotations, "other", { serviceSelectors: [{}] });
      const { state } = withPods(running([peer(), bgp(), selecting]), "node1");
      expect(explain(state, "default/web").map(({ why }) => why.code)).toContain(
        "announce.steering-conflict",
      );
    },
  );
});

test("explain names the steering and the accepted routes", () => {
  const steered = bgp({ med: "50", "as-path-prepend": "2", "weight-by-endpoints": "true" });
  const { state } = withPods(
    running([peer({ "accept-routes": "10.0.0.0/8 le 24" }), steered]),
    "node1",
    "node2",
    "node2",
    "node2",
  );
  expect(
    explain(state, "default/web")
      .map(({ why }) => reasonText(why))
      .join("\n"),
  ).toMatch(/2 more times.*\n.*MED 50.*\n.*node1 1, node2 3.*\n.*match 10.0.0.0\/8 le 24/);
});

test("a preview shows changed routes, and the routes that nodes would lose, with no new session", () => {
  const accepted = [{ peer: "tor", installed: 1, routes: [{ prefix: "10.1.0.0/16", nextHop: "10.0.0.1" }] }];
  const report = { accepted, netAdmin: { keepConnectionsMs: 0 } };
  const cluster = withPods(running([peer({ "accept-routes": "10.0.0.0/8 le 24" }), bgp()], report), "node1");
  const { routes, sessions, unknown } = effectsOf(
    cluster,
    peer({ "accept-routes": "0.0.0.0/0" }),
    bgp({ med: "50" }),
  );
  expect([routes, sessions]).toMatchObject([[{ peer: "tor", changed: 1 }], []]);
  expect(unknown.map(({ code }) => code)).toEqual(["predict.removed-routes", "predict.accepted-routes"]);
});

test("changes of a weight are collected for five seconds, but a route comes and goes at once", () => {
  const cluster = running([peer(), bgp({ "weight-by-endpoints": "true" })]);
  const sent = new NodeRoutes();
  const at = (nowMs, pods) => {
    const { state } = withPods(cluster, ...Array(pods).fill("node1"));
    const routes = expectedRoutes(state, "default/web").map(({ route }) => route);
    const changes = [sent.set("web", { routes }, nowMs) ?? [], sent.takeBatch(nowMs)].flat();
    return changes.map(({ after }) => after[0]?.steering.weight ?? "withdrawn");
  };
  expect([at(0, 1), at(1_000, 2), at(2_000, 3), sent.nextBatchAtMs, at(5_999, 4), at(6_000, 4)]).toEqual([
    [1],
    [],
    [],
    6_000,
    [],
    [4],
  ]);
  expect([at(7_000, 5), at(8_000, 4), sent.nextBatchAtMs, at(9_000, 3), at(9_001, 0), at(20_000, 0)]).toEqual(
    [[], [], undefined, [], ["withdrawn"], []],
  );
});
