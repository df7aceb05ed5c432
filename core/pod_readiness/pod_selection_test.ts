import { describe, expect, test } from "bun:test";
import { TestCluster } from "#core/cluster/testing/mod.ts";
import { coversPodsOnNode, podsToSetNotReady, unwatchedServices } from "./mod.ts";
import { deadNodesWithinLimit, wouldExceedSafetyLimit } from "./safety_limit.ts";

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
  for (const [name] of reports.split(" ")) cluster.speaker(name);
  for (const [name, , ...dead] of reports.split(" "))
    cluster.speaker(name, { members: dead.map((node) => ({ node, state: "dead", isNodeDead: true })) });
  const evidence = deadNodesWithinLimit(cluster.state);
  expect(evidence).toEqual({ ...evidence, ...expected });
});

describe("nodes that are switched off", () => {
  /** The first speaker has lost the `dead` nodes. The others of `running` have lost only those that are `off`. */
  function clusterOf(running: string, off: string, dead = ""): TestCluster {
    const cluster = new TestCluster();
    const lost = (nodes: string) => ({
      members: [...nodes].map((node) => ({ node, state: "dead", isNodeDead: true })),
    });
    for (const node of off) cluster.node(node, { isUnreachable: true }).speaker(node).silence(node);
    for (const node of running) cluster.speaker(node, lost(off));
    return cluster.speaker(running[0], lost(off + dead));
  }

  test("are not awaited as a second reporting node", () => {
    expect(deadNodesWithinLimit(clusterOf("ab", "c", "b").state).dead).toEqual(new Set("bc"));
  });

  test("count towards the safety limit only until Kubernetes has lost them", () => {
    const cluster = clusterOf("abc", "de");
    expect(wouldExceedSafetyLimit(cluster.state, "c")).toBe(false);
    expect(wouldExceedSafetyLimit(cluster.node("d").node("e").state, "c")).toBe(true);
  });

  test("do not include a node on which only the kubelet has stopped", () => {
    const cluster = clusterOf("ab", "").node("a", { isUnreachable: true });
    expect(wouldExceedSafetyLimit(cluster.state, "b")).toBe(false);
  });
});

describe("the Pods of a dead node", () => {
  const pod = (more = {}) => ({
    namespace: "default",
    name: "web",
    labels: { app: "web" },
    annotations: {},
    isReady: true,
    owner: "ReplicaSet",
    ownerUid: "owner",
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
      .service("headless", behind("db", { clusterIPs: [] }), both)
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
  ])("one %s", (_, more, ofNamespace, wasSetNotReady) => {
    expect(
      podsToSetNotReady(
        cluster().state,
        { pods: [pod(more)], daemonSets: [] },
        new Set(["dead"]),
        () => ofNamespace,
      ).length,
    ).toBe(Number(wasSetNotReady));
  });

  test("one whose Service has no watched slices is judged by the listed ones", () => {
    const { state } = cluster().service("inner", behind("web"), []);
    const markedWith = (nodes: string[]) => {
      const slices = [
        { service: "default/inner", endpoints: nodes.map((nodeName) => ({ nodeName, canServe: true })) },
      ];
      return podsToSetNotReady(
        state,
        { pods: [pod()], daemonSets: [], slices },
        new Set(["dead"]),
        () => undefined,
      ).length;
    };
    expect(unwatchedServices(state, [pod()])).toEqual(new Set(["default/inner"]));
    expect([markedWith(both), markedWith(["dead"])]).toEqual([1, 0]);
  });

  const when = ({ state }: TestCluster, pods = [pod()], daemonSets = []) => {
    const [choice] = podsToSetNotReady(
      state,
      { node: "dead", pods, daemonSets },
      new Set(["dead"]),
      () => undefined,
    );
    return choice ? (choice.waitsForResetDelay ? "later" : "now") : "never";
  };
  const local = { isInternalLocal: true };
  const udp = (port: number) => ({ ports: [{ name: "", protocol: "UDP", port }] });

  test.each([
    ["a node-local Service", "never", [local]],
    ["a node-local and an ordinary Service", "later", [local, {}]],
    ["a node-local Service with a node port", "later", [{ ...local, type: "NodePort" }]],
    ["a node-local Service with an external IP", "later", [{ ...local, externalIPs: ["10.0.0.1"] }]],
    [
      "a Service with both policies Local",
      "never",
      [{ ...local, type: "NodePort", externalTrafficPolicy: "Local" }],
    ],
    [
      "a Service with the external policy Local",
      "later",
      [{ type: "NodePort", externalTrafficPolicy: "Local" }],
    ],
    ["a Service that ignores readiness", "never", [{ publishesNotReady: true }]],
    ["DNS", "now", [udp(53)]],
    ["another UDP port", "later", [{}, udp(51_820)]],
    ["a UDP port that no proxy serves", "now", [{}, { ...udp(7_946), clusterIPs: [] }]],
  ])("one behind %s is marked %s", (_, expected, services) => {
    const own = new TestCluster();
    for (const [index, more] of services.entries()) own.service(`web${index}`, behind("web", more), both);
    expect(when(own)).toBe(expected);
  });

  const withEndpoint = (more: object) => {
    const endpoints = [{ nodeName: "living" }, { nodeName: "third", ...more }].map((each) => ({
      addresses: ["pod"],
      canServe: true,
      ...each,
    }));
    return cluster().send({ type: "endpoints", service: "default/web", endpoints, ready: 1 });
  };

  test.each([
    ["is ready", "now", {}],
    ["is broken or starts", "later", { canServe: false }],
    ["is broken beside a ready one", "later", { hasUnready: true }],
    ["is being deleted", "later", { isTerminating: true }],
    ["has the mark", "now", { canServe: false, nodeName: "dead" }],
  ])("if another Pod %s, one of a Deployment or an unknown DaemonSet is marked %s", (_, expected, more) => {
    for (const owner of ["ReplicaSet", "DaemonSet"])
      expect(when(withEndpoint(more), [pod({ owner })])).toBe(expected);
  });

  test("on a cordoned node, a Pod waits if a drain could evict it", () => {
    const cordoned = cluster().node("dead", { isCordoned: true });
    expect(["ReplicaSet", "DaemonSet"].map((owner) => when(cordoned, [pod({ owner })]))).toEqual([
      "later",
      "now",
    ]);
  });

  test("a broken Pod of the same owner on the dead node counts too", () => {
    const beside = (more: object) => when(cluster(), [pod(), pod({ isReady: false, ...more })]);
    expect([{}, { wasSetNotReady: true }, { ownerUid: "other" }].map(beside)).toEqual([
      "later",
      "now",
      "now",
    ]);
  });

  test.each([
    ["an old Pod in a rollout", "never", "1", true],
    ["a new Pod in a rollout", "now", "2", true],
    ["a Pod that a rollback has kept", "now", "1", false],
  ])("of a DaemonSet, %s is marked %s", (_, expected, generation, isRollingOut) => {
    const own = pod({ owner: "DaemonSet", labels: { app: "web", "pod-template-generation": generation } });
    for (const canServe of [true, false])
      expect(
        when(withEndpoint({ canServe }), [own], [{ uid: "owner", isRollingOut, templateGeneration: "2" }]),
      ).toBe(expected);
  });

  test("the cluster's DNS goes first, and a tenant with many Pods delays nobody", () => {
    const ports = [{ name: "", protocol: "UDP", port: 53 }];
    const { state } = cluster()
      .service("dns", behind("web", { namespace: "kube-system", ports }), both)
      .service("dns", behind("web", { namespace: "big", ports }), both);
    const pods = ["big", "big", "big", "default", "kube-system", "kube-system"].map((namespace) =>
      pod({ namespace }),
    );
    const order = podsToSetNotReady(state, { pods, daemonSets: [] }, new Set(["dead"]), () => undefined).map(
      ({ pod }) => pod.namespace,
    );
    expect(order).toEqual(["kube-system", "kube-system", "big", "default", "big", "big"]);
  });

  test("a Service loses no requests only if its own Pods are marked", () => {
    const spared = ["default/web", "default/headless"].map((service) =>
      coversPodsOnNode(cluster().state, service, "dead", [pod()]),
    );
    expect(spared).toEqual([true, false]);
  });
});
