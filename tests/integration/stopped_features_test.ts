import { afterEach, beforeEach, expect, mock, spyOn, test } from "bun:test";
import { EventLoop } from "#controller/event_loop.ts";
import { leaderFeatures } from "#controller/features/list.ts";
import { parsePublishedReports, reportsAnnotation } from "#controller/reading/published_reports.ts";
import { speakerState } from "#core/cluster/testing/mod.ts";
import { resources } from "#k8s/mod.ts";
import { metallbCommand } from "../program.ts";
import { ownNamespace, TestCluster } from "./controller_support.ts";

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await TestCluster.start();
});
afterEach(async () => {
  mock.restore();
  await cluster.stop();
});

async function metallb(language: string, ...args: string[]): Promise<string> {
  const command = [
    ...metallbCommand,
    ...args,
    "--kubeconfig",
    cluster.kubeconfig,
    "--namespace",
    ownNamespace,
  ];
  return await Bun.spawn(command, { env: { ...process.env, LC_ALL: language } }).stdout.text();
}

async function addPod(name: string, component: string, nodeName: string): Promise<void> {
  const pod = { name, namespace: ownNamespace };
  await cluster.client.create(resources.pods, {
    metadata: { ...pod, labels: { app: "metallb", component } },
    spec: { nodeName, containers: [{ name: component, image: "none" }] },
  });
  const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
  await cluster.client.patch(resources.pods, { ...pod, subresource: "status" }, "merge", { status });
}

async function published() {
  const object = await cluster.client
    .get(resources.configurationStates, "controller", ownNamespace)
    .catch(() => {});
  return parsePublishedReports(object?.metadata.annotations?.[reportsAnnotation]);
}

test("status and explain, which read only the API server, name the stopped features of the leader and the speakers", async () => {
  const nodes = ["node1", "node2"];
  await cluster.pool("lan", ["192.0.2.0/28"]);
  await cluster.service("web");
  await addPod("controller-test", "controller", "node1");
  for (const node of nodes) {
    await cluster.client.create(resources.nodes, { metadata: { name: node } });
    await addPod(`speaker-${node}`, "speaker", node);
  }
  spyOn(leaderFeatures["pool-status"], "start").mockImplementation(() => {
    throw new Error("a planted bug");
  });
  const sending = spyOn(EventLoop.prototype, "send");
  await cluster.startController();
  const [loop] = sending.mock.contexts;
  while (loop.state.speakers.all().length < nodes.length) await Bun.sleep(20);
  const failures = {
    stoppedFeatures: [{ feature: "egress", error: "another bug", since: Date.now(), failures: 1 }],
    slowFeatures: [{ feature: "dead-pods", cpuMs: 7_000, since: Date.now() }],
    skippedServices: [{ service: "default/web", error: "a third bug", feature: "delivery-check" }],
  };
  for (const node of nodes)
    loop.send({ type: "speakerState", pod: `speaker-${node}`, state: speakerState({ node, ...failures }) });
  loop.state.skipped.add("allocation", "default/odd", new Error("a fourth bug"));
  while (!(await published())?.speakers["speaker-node2"]?.state) await Bun.sleep(50);

  for (const text of [await metallb("en", "status"), await metallb("en", "explain", "web")]) {
    expect(text).toContain("pool-status in the controller Pod controller-test");
    expect(text).toContain("egress in the speaker on node1, node2");
    expect(text).toContain("dead-pods has held the speaker on node1, node2 for up to 7.0 s");
    expect(text).toContain("delivery-check of the speaker on node1, node2 skips Service default/web");
  }
  expect(await metallb("en", "explain", "odd")).toContain("the controller skips Service default/odd");
  expect(await metallb("ko_KR.UTF-8", "status")).toContain(
    "node1, node2 노드의 스피커에서 egress 부가 기능이",
  );
}, 120_000);
