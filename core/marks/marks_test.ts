import { describe, expect, test } from "bun:test";
import { TestCluster } from "#core/cluster/testing/mod.ts";
import { isSpared, nodeEvidence, podsToMark } from "./mod.ts";

/** Each word is a speaker, and then the nodes that it finds dead. */
test.each([
  ["two speakers agree", "a:c b:c c:", { dead: new Set("c"), mustYield: false }],
  ["one of two that are left", "a:c b: c:", { dead: new Set() }],
  ["the only one that is left", "a:b b:", { dead: new Set("b"), mustYield: false }],
  ["the same, seen from the other side", "a: b:a", { dead: new Set("a"), mustYield: true }],
  ["two of five", "a:de b:de c: d: e:", { dead: new Set("de") }],
  ["a node that looks dead is no witness", "a:de b:d c: d:e e:", { dead: new Set("d") }],
  ["a speaker that is cut off", "a:bc b: c:", { dead: new Set(), isNetworkFault: true }],
  ["three of five", "a:cde b:cde c: d: e:", { dead: new Set(), isNetworkFault: true }],
])("the evidence: %s", (_, reports, expected) => {
  const cluster = new TestCluster();
  for (const [name, , ...dead] of reports.split(" "))
    cluster.speaker(name, { members: dead.map((node) => ({ node, state: "dead", isNodeDead: true })) });
  const evidence = nodeEvidence(cluster.state);
  expect(evidence).toEqual({ ...evidence, ...expected });
});

describe("the Pods of a dead node", () => {
  const pod = (more = {}) => ({
    namespace: "default",
    name: "web",
    labels: { app: "web" },
    annotations: {},
    isReady: true,
    owner: "ReplicaSet",
    ...more,
  });
  const asks = (value: string) => ({ "metallb.io/mark-when-dead": value });
  const both = ["dead", "living"];
  const behind = (app: string, more = {}) => ({
    type: "ClusterIP",
    clusterIPs: ["10.96.0.9"],
    selector: { app },
    ...more,
  });
  const cluster = () =>
    new TestCluster()
      .speaker("dead")
      .service("web", behind("web"), both)
      .service("headless", behind("db", { clusterIPs: ["None"] }), both)
      .service("primary", behind("web", { selector: { role: "primary" } }), ["dead"])
      .service("written", behind("", { selector: {} }), []);

  test.each([
    ["of a Deployment", {}, undefined, true],
    ["of a DaemonSet", { owner: "DaemonSet" }, undefined, true],
    ["of a StatefulSet", { owner: "StatefulSet" }, undefined, false],
    ["without an owner", { owner: undefined }, undefined, false],
    ["that is not ready", { isReady: false }, undefined, false],
    ["with a volume claim", { hasVolumeClaim: true }, undefined, false],
    ["of a storage system", { changesNode: true }, undefined, false],
    ["behind no Service", { labels: {} }, undefined, false],
    ["behind a headless Service", { labels: { app: "db" } }, undefined, false],
    ["of a speaker", { name: "speaker-dead" }, undefined, false],
    [
      "that is the last of one of its Services",
      { labels: { app: "web", role: "primary" } },
      asks("true"),
      false,
    ],
    ["whose namespace opts out", {}, asks("false"), false],
    ["whose namespace opts in", { hasVolumeClaim: true }, asks("true"), true],
    [
      "that opts in against its namespace",
      { owner: "StatefulSet", annotations: asks("true") },
      asks("false"),
      true,
    ],
    ["with a wrong value", { annotations: asks("flase") }, undefined, false],
  ])("one %s", (_, more, ofNamespace, isMarked) => {
    expect(podsToMark(cluster().state, [pod(more)], new Set(["dead"]), () => ofNamespace).length).toBe(
      Number(isMarked),
    );
  });

  test("the cluster's DNS goes first, and a tenant with many Pods delays nobody", () => {
    const ports = [{ name: "", protocol: "UDP", port: 53 }];
    const { state } = cluster()
      .service("dns", behind("web", { namespace: "kube-system", ports }), both)
      .service("dns", behind("web", { namespace: "big", ports }), both);
    const pods = ["big", "big", "big", "default", "kube-system", "kube-system"].map((namespace) =>
      pod({ namespace }),
    );
    const order = podsToMark(state, pods, new Set(["dead"]), () => undefined).map(
      ({ namespace }) => namespace,
    );
    expect(order).toEqual(["kube-system", "kube-system", "big", "default", "big", "big"]);
  });

  test("a Service loses no requests only if its own Pods are marked", () => {
    const spared = ["default/web", "default/headless"].map((service) =>
      isSpared(cluster().state, service, "dead", [pod()]),
    );
    expect(spared).toEqual([true, false]);
  });
});
