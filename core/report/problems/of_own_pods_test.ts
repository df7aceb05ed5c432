import { expect, test } from "bun:test";
import { configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { needsAttention, problems } from "./views.ts";

const healthy = { part: "speaker", createdAt: 0, image: "metallb-ts", isRunning: true, restarts: 0 };
const end = (reason, exitCode, message = "") => ({
  lastEnd: { reason, exitCode, message, at: 0 },
  restarts: 1,
});
const waiting = (reason) => ({ waiting: { reason, message: "" } });
const refusal = (message) => ({
  part: "speaker",
  namespace: "lb",
  workload: "daemonset/speaker",
  message,
  at: 5_000,
});
const codes = ({ state }) => problems(state).map(({ code }) => code);

function withPod(cluster, more, node = "node1") {
  const container = { ...healthy, ...more };
  const pod = `speaker-${node}`;
  const view = { name: pod, nodeName: node, podIP: node, ready: container.isRunning, container };
  return cluster.send({ type: "speakerPod", pod, view });
}

test.each([
  ["pod.image", waiting("ImagePullBackOff")],
  ["pod.image", waiting("ErrImageNeverPull")],
  ["pod.architecture", end("Error", 1, "exec /usr/bin/metallb: exec format error")],
  ["pod.cpu-type", { ...end("Error", 132), ...waiting("CrashLoopBackOff") }],
  ["pod.out-of-memory", end("OOMKilled", 137)],
  ["pod.failing", end("Error", 2)],
  ["pod.failing", waiting("CreateContainerConfigError")],
  ["speaker.silent", end("Unknown", 255)],
  ["speaker.silent", { ...end("Completed", 0), ...waiting("ContainerCreating") }],
])("%s is the one problem of a silent speaker with %j, until it runs", (code, more) => {
  const cluster = withPod(new TestCluster().speaker("node1").silence("node1"), { ...more, isRunning: false });
  expect(codes(cluster)).toEqual([code]);
  expect(codes(withPod(cluster.speaker("node1"), {}))).toEqual([]);
});

test("a kill for memory is shown for an hour, and does not explain a later silence", () => {
  const cluster = withPod(new TestCluster().speaker("node1"), {
    ...end("OOMKilled", 137),
    memoryLimit: "300Mi",
  });
  expect(problems(cluster.pass(3_599_000).state)).toMatchObject([{ why: { params: { wanted: "450Mi" } } }]);
  expect(codes(cluster.silence("node1"))).toEqual(["speaker.silent", "pod.was-out-of-memory"]);
  expect(codes(cluster.pass(2_000))).toEqual(["speaker.silent"]);
});

test("a limit below the recommended one is one warning for all speakers, and does not fail status", () => {
  const cluster = new TestCluster();
  for (const node of ["node1", "node2"]) withPod(cluster.speaker(node), { memoryLimit: "256Mi" }, node);
  expect(codes(cluster)).toEqual([]);
  for (const node of ["node1", "node2"]) withPod(cluster, { memoryLimit: "100Mi" }, node);
  expect(codes(cluster)).toEqual(["pod.memory-limit-low"]);
  expect(problems(cluster.state).some(needsAttention)).toBe(false);
});

test("a speaker and a controller tell when they have nearly reached their limits", () => {
  const cluster = withPod(new TestCluster().speaker("node1", { isMemoryFull: true }), { memoryLimit: "1Gi" });
  const container = { ...healthy, part: "controller", memoryLimit: "192Mi" };
  cluster.send({
    type: "ownPods",
    controllers: [{ name: "c", nodeName: "node1", ready: true, container }],
    refusals: [],
  });
  expect(codes(cluster)).toEqual(["pod.memory-nearly-full"]);
  expect(codes(cluster.send({ type: "fullController", name: "c" }))).toHaveLength(2);
});

test("Pod Security explains the Services that nobody announces", () => {
  const cluster = new TestCluster()
    .node("node1")
    .node("node2")
    .configure(
      configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.9"] }),
      configOf("L2Advertisement", "l2", {}),
    )
    .lead()
    .service("web")
    .pass(20_000)
    .send({
      type: "ownPods",
      controllers: [],
      refusals: [refusal('violates PodSecurity "baseline:latest"')],
    });
  expect(problems(cluster.state)).toMatchObject([{ code: "pod.security", effect: { down: 1 } }]);
});

test("a refusal counts while a node lacks its speaker, and no Pod was created since", () => {
  const cluster = withPod(new TestCluster().speaker("node1"), {});
  cluster.send({ type: "ownPods", controllers: [], refusals: [refusal("exceeded quota")] });
  expect(codes(cluster)).toEqual([]);
  expect(codes(cluster.node("node2").node("node3"))).toEqual(["pod.refused"]);
  expect(codes(withPod(cluster.speaker("node2"), { createdAt: 5_000 }, "node2"))).toEqual([]);
});

test("a controller that does not start explains silent speakers only if none is ready", () => {
  const container = { ...healthy, part: "controller", isRunning: false, ...waiting("ErrImagePull") };
  const cluster = withPod(new TestCluster().speaker("node1").silence("node1"), { isRunning: false });
  cluster.send({
    type: "ownPods",
    controllers: [{ name: "c", nodeName: "node1", ready: false, container }],
    refusals: [],
  });
  expect(codes(cluster)).toEqual(["pod.image"]);
  expect(codes(cluster.speaker("node2"))).toEqual(["pod.image", "speaker.silent"]);
});

const unready = { isRunning: true, failsReadiness: true };
test.each([
  ["pod.no-api-server", unready, { cause: "no-api-server", text: "Cannot reach the API server" }],
  ["pod.forbidden", unready, { cause: "forbidden", text: "services is forbidden" }],
  ["pod.not-ready", unready, undefined],
  ["pod.unschedulable", { isRunning: false, unschedulable: "0/3 nodes are available" }, undefined],
])("%s is the one problem of a new installation whose controllers are not ready", (code, more, logged) => {
  const cluster = new TestCluster();
  for (const node of ["node1", "node2"])
    withPod(cluster.speaker(node).silence(node), { isRunning: false }, node);
  const container = { ...healthy, part: "controller", ...more };
  const controllers = ["a", "b"].map((name) => ({
    name,
    nodeName: more.isRunning ? "node1" : undefined,
    ready: false,
    container,
  }));
  cluster.send({ type: "ownPods", controllers, refusals: [] });
  cluster.send({ type: "loggedFaults", byPod: { a: logged } });
  expect(problems(cluster.state).map(({ code, text }) => [code, text])).toEqual([
    [code, logged?.text ?? more.unschedulable],
  ]);

  cluster.send({
    type: "ownPods",
    controllers: [controllers[0], { ...controllers[1], ready: true }],
    refusals: [],
  });
  expect(codes(cluster)).not.toContain(code);
});

test("a controller that may not create the Secret explains the speakers that wait for it", () => {
  const cluster = withPod(new TestCluster().speaker("node1").silence("node1"), { isRunning: false });
  const container = { ...healthy, part: "controller" };
  cluster.send({
    type: "ownPods",
    controllers: [{ name: "c", nodeName: "node1", ready: true, container }],
    refusals: [],
  });
  const denials = [{ verb: "create", resource: "secrets", since: 0, message: "" }];
  cluster.send({ type: "contact", contact: { ...cluster.state.contact, denials } });
  expect(codes(cluster)).toEqual(["right.missing-minor"]);
});
