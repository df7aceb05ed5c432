import { afterEach, beforeEach, expect, test } from "bun:test";
import { announcement, configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { availabilityOf, emptyRecord, incidentsOf } from "#core/incidents/mod.ts";
import { KubeError, resources } from "#k8s/mod.ts";
import { keptLog, ManualClock } from "#k8s/testing/mod.ts";
import { createApiServer } from "#sandbox/api_server/mod.ts";
import { EventLoop } from "../event_loop.ts";
import { Leadership } from "../leader/leadership.ts";
import { storedBytesMax } from "../stored_record.ts";
import { IncidentRecorder } from "./recorder.ts";
import { decode, encode, incidentsFormat } from "./stored.ts";

const namespace = "default";
let clock: ManualClock;
let api: ReturnType<typeof createApiServer>;
let startMs: number;
beforeEach(() => {
  clock = new ManualClock();
  api = createApiServer({ now: () => clock.now() });
  startMs = clock.now();
});
afterEach(() => api.close());
const pass = (seconds: number) => clock.advance(seconds * 1_000);

/** A controller with its own view of one Service, which node1 announces. Its link to the API server can fail. */
async function start(podName = "a", startsUp = true) {
  const link = { error: undefined, writes: 0 };
  const client = new Proxy(api.client, {
    get:
      (real, verb) =>
      (...request) => {
        if (verb === "patch" && request[0] === resources.configMaps) link.writes++;
        return link.error && (verb === "get" || verb === "patch")
          ? Promise.reject(link.error)
          : real[verb](...request);
      },
  });
  const ended = new AbortController();
  const runtime = { spawn() {}, clock, log: keptLog(), signal: ended.signal, client, namespace };
  const loop = new EventLoop(runtime, { loadBalancerClass: "" });
  const leadership = new Leadership(runtime, { podName, election: { leaseMs: 30_000 } });
  const recorder = new IncidentRecorder({ ...runtime, loop }, leadership);
  void leadership.start();
  const cluster = new TestCluster(loop)
    .configure(
      configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.2"] }),
      configOf("L2Advertisement", "lan", {}),
    )
    .lead();
  const setUp = (isUp: boolean) =>
    cluster
      .service("web", { selector: { app: "web" } }, isUp ? ["node2"] : [])
      .speaker("node1", { announcements: isUp ? [announcement("192.0.2.1")] : [] });
  setUp(startsUp).speaker("node2").speaker("node3");
  await pass(20);
  return {
    ...{ recorder, cluster, link, setUp, leadership },
    crash() {
      link.error = new Error("no power");
      ended.abort();
    },
    /** With their ends, to ten seconds. */
    periods: () =>
      availabilityOf(recorder.record, { since: startMs, service: "default/web" }, clock.now()).periods.map(
        ({ state, to }) => `${state} ${10 * Math.round((to - startMs) / 10_000)}`,
      ),
  };
}

async function outage(seconds: number, ...controllers): Promise<void> {
  for (const isUp of [false, true]) {
    for (const { setUp } of controllers) setUp(isUp);
    await pass(seconds);
  }
}

test("an outage has its start, end and cause; a handover is none, and at rest nothing is written", async () => {
  const one = await start();
  await outage(60, one);
  one.link.writes = 0;
  await outage(2, one);
  await pass(600);
  expect(one.link.writes).toBe(0);
  expect(decode((await incidentsFormat.read(api.client, namespace)).text).outages).toMatchObject([
    {
      service: "default/web",
      code: "announce.no-endpoints",
      startedAt: startMs + 20_000,
      endedAt: startMs + 81_000,
    },
  ]);
});

test("a Service that flaps is one incident, and costs one write in ten seconds", async () => {
  const one = await start();
  one.link.writes = 0;
  for (let turn = 0; turn < 10; turn++) await outage(8, one);
  expect(incidentsOf(one.recorder.record, { since: 0 }).map(({ outages }) => outages.length)).toEqual([10]);
  expect(one.link.writes).toBeWithin(10, 17);
});

test("a new controller learns from the stored outage how a Service has lost its Pods", async () => {
  const one = await start();
  one.setUp(false);
  await pass(60);
  one.crash();
  const { cluster } = await start("b", false);
  expect(cluster.state.services.get("default/web").podLoss).toBe("pods-gone");
});

test("after a crash the Lease tells until when the cluster was observed", async () => {
  const one = await start();
  await outage(60, one);
  await pass(860);
  one.crash();
  await pass(1_000);
  const next = await start("b");
  await pass(80);
  expect(next.periods().join()).toMatch(/^up 20,down 80,up 9[789]0,unknown 2010,up 2100$/);
});

test("a standby misses nothing when the leader dies during an outage", async () => {
  const leader = await start();
  await outage(20, leader);
  const standby = await start("b");
  for (const { setUp } of [leader, standby]) setUp(false);
  await pass(20);
  expect(standby.link.writes).toBe(0);
  leader.crash();
  await outage(10, standby);
  await pass(80);
  expect(standby.periods()).toEqual(["up 20", "down 40", "up 80", "down 110", "up 200"]);
  expect(decode((await incidentsFormat.read(api.client, namespace)).text).outages).toHaveLength(2);
});

test.each([
  ["unknown if the API server does not answer", false, new Error("no route"), ["up 10", "unknown 80"]],
  ["unknown if their Pods are ready", true, undefined, ["up 10", "unknown 80"]],
  ["down if their Pods are not ready", false, undefined, ["up 20", "down 80"]],
])("while all speakers are silent a Service is %s", async (_, ready, error, expected) => {
  const { cluster, link, periods } = await start();
  link.error = error;
  for (const node of ["node1", "node2", "node3"]) {
    const view = { name: `speaker-${node}`, nodeName: node, podIP: node, ready };
    cluster.send({ type: "speakerPod", pod: view.name, view }).silence(node);
  }
  await pass(60);
  expect(periods()).toEqual(expected);
});

test.each([
  [60, ["up 50", "unknown 120", "up 180"]],
  [8, ["up 130"]],
])("an announcer that only the controller has lost for %d s is no outage", async (seconds, expected) => {
  const { cluster, periods } = await start();
  const members = ["node1", "node2", "node3"].map((node) => ({ node, state: "alive" }));
  for (const node of ["node1", "node2"]) cluster.speaker(node, { members });
  const announce = () => cluster.speaker("node3", { members, announcements: [announcement("192.0.2.1")] });
  announce();
  await pass(40);
  cluster.silence("node3");
  await pass(seconds);
  announce();
  await pass(60);
  expect(periods()).toEqual(expected);
});

test("without the right it still observes, and says why nothing is stored", async () => {
  const one = await start();
  one.link.error = new KubeError(403, "Forbidden", "configmaps is forbidden");
  await outage(60, one);
  expect(one.periods()).toContain("down 80");
  expect(one.recorder.storeError).toContain("forbidden");
});

test("an unreadable record stops nothing, and a later format stays", async () => {
  await incidentsFormat.write(api.client, namespace, { text: "AAAA" });
  await api.client.patch(resources.configMaps, { name: incidentsFormat.configMap, namespace }, "merge", {
    binaryData: { "format-2.json.gz": "BBBB" },
  });
  await outage(20, await start());
  const { binaryData } = await api.client.get(resources.configMaps, incidentsFormat.configMap, namespace);
  expect(decode(binaryData["format-1.json.gz"]).outages).toHaveLength(1);
  expect(binaryData["format-2.json.gz"]).toBe("BBBB");
});

test("names that do not compress stay within the size, at their tenant's cost", () => {
  const names = Array.from({ length: 10_000 }, (_, at) => `noisy/${Bun.SHA256.hash(String(at), "hex")}`);
  const outages = ["shop/web", ...names].map((service, at) => ({
    service,
    startedAt: at,
    endedAt: Infinity,
    code: "x",
    about: "x",
  }));
  const text = encode({ ...emptyRecord, outages }, 20_000, undefined);
  expect(Buffer.from(text, "base64").length).toBeWithin(storedBytesMax / 2, storedBytesMax);
  expect(decode(text).outages.map(({ service }) => service)).toContain("shop/web");
});

test("a node that fails the check has its fault from when another speaker first says so", async () => {
  const { cluster, recorder } = await start();
  const delivery = { failingNodes: ["node3"], failedServices: [], unanswered: [] };
  for (const report of [{ delivery }, {}]) {
    cluster.speaker("node2", report);
    await pass(30);
  }
  expect(recorder.record.faults).toMatchObject([
    { kind: "not-delivering", nodes: ["node3"], startedAt: startMs + 21_000, endedAt: startMs + 51_000 },
  ]);
});

test("a new Service that is announced costs no write", async () => {
  const { cluster, link } = await start();
  link.writes = 0;
  cluster.service("new", { creationTimestampMs: clock.now() });
  await pass(2);
  cluster.speaker("node2", { announcements: [announcement("192.0.2.2")] });
  await pass(60);
  expect(link.writes).toBe(0);
});

test("an outage names the cause that followed its first", async () => {
  const { setUp, cluster, recorder } = await start();
  setUp(false);
  await pass(12);
  cluster.configure(configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.2"] })).service("web");
  await pass(45);
  expect(recorder.record.outages).toMatchObject([
    { code: "announce.no-endpoints", later: [{ code: "lint.pool-unadvertised" }] },
  ]);
});

test.each([-9 * 3_600_000, 396 * 86_400_000])(
  "after a step of the clock by %d ms, earlier outages stay and later ones are recorded",
  async (stepMs) => {
    clock.setWall(Date.UTC(2030, 0));
    const controller = await start();
    await outage(30, controller);
    clock.setWall(stepMs);
    await pass(12);
    await outage(20, controller);
    const { outages, faults } = decode((await incidentsFormat.read(api.client, namespace)).text);
    const seconds = outages.map(({ startedAt, endedAt }) => 10 * Math.round((endedAt - startedAt) / 10_000));
    expect([seconds.sort(), faults]).toEqual([[20, 30], []]);
  },
);

test("a damaged record is replaced although nothing has changed", async () => {
  const controller = await start();
  await incidentsFormat.write(api.client, namespace, { text: "AAAA" });
  await controller.recorder.flush();
  expect(decode((await incidentsFormat.read(api.client, namespace)).text).observed).toHaveLength(1);
});
