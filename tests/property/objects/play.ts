/** Writes objects to a simulated cluster with three real speakers and a real controller, beside two healthy Services. */
import { type KubeClient, type KubeObject, mergePatch, resources } from "#k8s/mod.ts";
import { ownNamespace, resourceOf } from "../../simulation/objects.ts";
import { checkProblems } from "../../simulation/system/invariants/problems.ts";
import { Lan } from "../../simulation/system/os/lan.ts";
import { runningControllers } from "../../simulation/system/os/loader.ts";
import { type Failure, Scheduler } from "../../simulation/system/os/scheduler.ts";
import { adminToken } from "../../simulation/system/world/api.ts";
import type { Change } from "../../simulation/system/world/changes.ts";
import { Client } from "../../simulation/system/world/client.ts";
import { World } from "../../simulation/system/world/world.ts";
import { serviceNames } from "./generators.ts";
import type { Step } from "./steps.ts";
import { create, remove, writeStatus } from "./write.ts";

const healthy = { layer2: "192.168.200.1", routed: "203.0.113.1" };
/** A step may cause a failover, or make a speaker restart. */
const outageMaxMs = 10_000;
const pauseMs = 100;
/** This module is loaded before the simulator replaces the timers. */
const realSetImmediate = setImmediate;

const setup: readonly Change[] = [
  { set: "pool", name: "lan", to: { first: 1, last: 7 } },
  { set: "pool", name: "routed", to: { first: 1, last: 5 } },
  { set: "l2", name: "l2", to: { pools: ["lan"] } },
  { set: "bgp", name: "bgp", to: { pools: ["routed"] } },
  { set: "peer", name: "external", to: { holdSeconds: 9 } },
  ...Object.entries(healthy).flatMap(([name, address]): Change[] => [
    { set: "endpoints", name, to: { nodes: ["node1"] } },
    { set: "service", name, to: { families: ["IPv4"], port: 443, address } },
  ]),
  // Most of the odd Services can be announced before any slice is generated for them.
  ...serviceNames
    .filter((_, at) => at % 4 !== 3)
    .map((name): Change => ({ set: "endpoints", name, to: { nodes: ["node2", "node3"] } })),
];

/** Resolves with the first failure. The simulator itself fails on an uncaught exception and on a stack in a log. */
export function play(steps: readonly Step[], trace?: (line: string) => void): Promise<Failure | undefined> {
  const scheduler = new Scheduler(1, trace);
  scheduler.only = new Set(["no-crash", "no-error", "healthy", "reports"]);
  if (!trace) failOnErrorsInLogs(scheduler);
  const lan = new Lan(scheduler);
  let isOver = false;
  lan.kernel.after(0, async () => {
    await direct(new World(lan, { nodes: 3, controllers: 1 }), steps).catch((error) =>
      scheduler.crash(error),
    );
    isOver = true;
  });
  runningControllers.clear();
  // Bun reports an unhandled rejection only between two turns of the real event loop.
  return new Promise((resolve) =>
    realSetImmediate(function turn() {
      if (isOver || scheduler.failure) return resolve(scheduler.failure);
      scheduler.pass(500);
      realSetImmediate(turn);
    }),
  );
}

/**
 * Without a trace the programs log only errors. A feature that the supervisor has stopped, a Service that is skipped because of an
 * exception, and an object that a view cannot read are all logged as errors.
 */
function failOnErrorsInLogs(scheduler: Scheduler): void {
  scheduler.trace = (who, text) => {
    const isLogLine = text.startsWith('"');
    if (isLogLine) scheduler.fail("no-error", `${who} logged ${text}`);
  };
}

async function direct(world: World, steps: readonly Step[]): Promise<void> {
  await start(world);
  const written = new Map<string, KubeObject>();
  const client = new Client(world.lan, world.nodes);
  await untilAnnounced(world, client);
  for (const step of steps) {
    world.scheduler.trace("operator", JSON.stringify(step));
    await act(world, step, written);
    await Bun.sleep(pauseMs);
    await untilAnnounced(world, client);
  }
  await Bun.sleep(5_000);
  await untilAnnounced(world, client);
  await readReports(world);
}

async function start(world: World): Promise<void> {
  for (const node of world.nodes) node.hasNetAdmin = true;
  await world.install("served");
  for (const change of setup) await world.operator.apply(change);
  const annotations = { "metallb.io/allow-egress": "true", "metallb.io/external-ips": "announce" };
  const lanPool = { name: "lan", namespace: ownNamespace };
  await world.api.server.client.patch(resources.ipAddressPools, lanPool, "merge", {
    metadata: { annotations },
  });
  for (const pod of world.pods) pod.marksDeadPods = true;
  await Promise.all(world.pods.map((pod) => pod.start()));
  await Bun.sleep(5_000);
}

async function act(world: World, step: Step, written: Map<string, KubeObject>): Promise<void> {
  const { client } = world.api.server;
  const [controller, ...speakers] = world.pods;
  if (step.do === "write") return write(world, step, written);
  if (step.do === "read-reports") return readReports(world);
  if (step.do === "delete") {
    const removable = [...written].filter(([, { metadata }]) => !/^node\d$/.test(metadata.name));
    const [key, object] = removable[step.index % removable.length] ?? [];
    if (object && written.delete(key) && (await exists(client, object))) await remove(client, object);
  } else if (step.do === "stop-controller") {
    await controller.terminate();
  } else if (step.do === "restart-speakers") {
    // A speaker that starts has only the list to tell it who wrote a status.
    for (const { process } of speakers) process.kill();
    await Promise.all(speakers.map((pod) => pod.start()));
    await Bun.sleep(3_000);
  } else {
    // The other speakers then read the addresses of its Pods, and the controller reads the Pods themselves.
    world.nodes[2].eth0.change({ hasCarrier: false });
    await Bun.sleep(5_000);
    world.nodes[2].eth0.change({ hasCarrier: true });
  }
}

async function write(
  { api }: World,
  { object, statusManager }: Extract<Step, { do: "write" }>,
  written: Map<string, KubeObject>,
): Promise<void> {
  const { client } = api.server;
  const key = `${object.kind} ${object.metadata.name}`;
  const before = written.get(key) ?? {};
  written.set(key, object);
  if (!(await exists(client, object))) return create(client, object, statusManager);
  const { status, ...changes } = mergePatch(before, object) ?? {};
  await client.patch(resourceOf(object), object.metadata, "merge", changes);
  if (status) await writeStatus(client, object, status, statusManager);
}

/** The API server itself deletes the Pods of a Node that is deleted. */
function exists(client: KubeClient, object: KubeObject): Promise<boolean> {
  const { name, namespace } = object.metadata;
  return client.get(resourceOf(object), name, namespace).then(
    () => true,
    () => false,
  );
}

async function untilAnnounced({ routers: [router], scheduler }: World, client: Client): Promise<void> {
  const deadlineMs = scheduler.nowMs + outageMaxMs;
  for (;;) {
    await client.ask([healthy.layer2]);
    const isAnswered = client.answered(healthy.layer2).length > 0;
    const isRouted = router.sessions.values().some(({ routes }) => routes.has(`${healthy.routed}/32`));
    if (isAnswered && isRouted) return;
    if (scheduler.nowMs > deadlineMs)
      return scheduler.fail("healthy", `${isAnswered ? healthy.routed : healthy.layer2} is not announced`);
    await Bun.sleep(pauseMs);
  }
}

const controllerPaths = [
  ...[
    "/metrics",
    "/services",
    "/pools/lan",
    "/layer2",
    "/bgp/external",
    "/speakers",
    "/speakers/node3",
    "/setup",
  ],
  ...["/incidents", "/history", "/api/v1/pools", "/api/v1/routes", "/api/v1/speakers"],
  ...serviceNames.slice(0, 6).map((name) => `/services/default/${name}`),
];

/** Reads `status`, `explain`, the console, its API and the metrics. A stopped controller is started first. */
async function readReports(world: World): Promise<void> {
  const [controller, ...speakers] = world.pods;
  if (!controller.process.isAlive) await controller.start();
  await Bun.sleep(2_000);
  await checkProblems(world);
  const login = await fetch(`${controller.url}/login?token=${adminToken}`);
  const headers = { Authorization: `Bearer ${adminToken}`, Cookie: login.headers.getSetCookie().join("; ") };
  const urls = [
    ...controllerPaths.map((path) => controller.url + path),
    ...speakers.flatMap(({ url }) => [`${url}/metrics`, `${url}/api/v1/state`]),
  ];
  for (const url of urls) {
    const response = await fetch(url, {
      headers: url.startsWith(controller.url) ? headers : world.api.headersFor("speaker"),
    });
    await response.text();
    const isAbsentService = response.status === 404 && url.includes("/services/");
    if (!response.ok && !isAbsentService)
      world.scheduler.fail("reports", `${url} answers ${response.status}`);
  }
}
