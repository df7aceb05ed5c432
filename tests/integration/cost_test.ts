/** What a controller and a speaker ask of the API server, counted on virtual time. `bun run bench rest scale` has the times. */
import { afterEach, beforeEach, expect, test } from "bun:test";
import type { ServiceDetail } from "#core/report/mod.ts";
import { defaultLeaseMs, resources } from "#k8s/mod.ts";
import { Accounts } from "../simulation/virtual/accounts.ts";
import { ownNamespace, VirtualCluster } from "../simulation/virtual/mod.ts";

let cluster: VirtualCluster;
const names = Array.from({ length: 300 }, (_, index) => `waiting-${index}`);
let requests: string[] = [];
let consolePort = 0;

beforeEach(async () => {
  cluster = new VirtualCluster();
  await cluster.prepare();
  await cluster.pool("pool", "10.0.0.0/31");
  await cluster.advertise();
  await cluster.serve("first");
  cluster.api.addToken("admin", { username: "admin", groups: ["system:masters"] });
  const accounts = await Accounts.create(cluster.api);
  const connect = accounts.connect.bind(accounts);
  accounts.connect = async (part, options) => {
    const observe = (verb: string, resource: string): void =>
      void requests.push(`${part} ${verb} ${resource}`);
    return { ...(await connect(part, { ...options, observe })), ask: async () => observe("GET", "version") };
  };
  cluster.accounts = accounts;
  consolePort = (await cluster.startController({ leaderElection: { leaseMs: defaultLeaseMs } })).port;
  await cluster.startSpeaker();
  await cluster.pass(30);
  requests = [];
}, 60_000);

afterEach(() => cluster.stop());

const count = (start: string): number => requests.filter((request) => request.startsWith(start)).length;
const besideLease = (): string[] => requests.filter((request) => request !== "controller PATCH leases");

async function eventsOf(name: string): Promise<string[]> {
  const url = `http://127.0.0.1:${consolePort}/api/v1/services/default/${name}`;
  const response = await fetch(url, { headers: { Authorization: "Bearer admin" } });
  return ((await response.json()) as ServiceDetail).events.map(({ reason }) => reason).sort();
}

async function serveMore(total: number): Promise<void> {
  await cluster.pool("more", "10.1.0.0/23");
  for (const name of names.slice(0, total)) await cluster.serve(name);
  await cluster.pass(30);
  requests = [];
}

test("a new Service costs its status, the pool's status, a ServiceL2Status, two events, and a write of the history and of the record of addresses", async () => {
  await cluster.serve("second");
  await cluster.pass(10);
  expect(besideLease().sort()).toEqual([
    // This controller hears no speaker, so it records an outage. See controller/incidents/recorder_test.ts.
    // The second read and write are those of the history, and the third write is that of the record of addresses.
    "controller GET configmaps",
    "controller GET configmaps",
    "controller PATCH configmaps",
    "controller PATCH configmaps",
    "controller PATCH configmaps",
    "controller PATCH ipaddresspools/status",
    "controller PATCH services/status",
    "controller POST events",
    "speaker PATCH servicel2statuses/status",
    "speaker POST events",
    "speaker POST servicel2statuses",
  ]);
});

test("a change of a pool's status makes no speaker decide", async () => {
  const decisions = () => cluster.metric("speaker", "metallb_k8s_client_updates_total");
  const before = await decisions();
  const target = { name: "pool", namespace: ownNamespace, subresource: "status" } as const;
  await cluster.client.patch(resources.ipAddressPools, target, "merge", { status: { assignedIPv4: 7 } });
  await cluster.pass(5);
  expect(before).toBeGreaterThan(0);
  expect(await decisions()).toBe(before);
});

test("a ServiceL2Status of another node makes no speaker decide", async () => {
  const decisions = () => cluster.metric("speaker", "metallb_k8s_client_updates_total");
  const before = await decisions();
  const labels = {
    "metallb.io/node": "other",
    "metallb.io/service-namespace": "default",
    "metallb.io/service-name": "elsewhere",
  };
  await cluster.client.create(resources.serviceL2Statuses, {
    metadata: { name: "l2-other", namespace: ownNamespace, labels },
  });
  await cluster.pass(5);
  expect(await decisions()).toBe(before);
});

test("when many Services wait, statuses are written before events, and no event or history entry is lost", async () => {
  await cluster.serve("second");
  await cluster.pass(1);
  for (const name of names) await cluster.serve(name);
  await cluster.pass(10);
  requests = [];
  await cluster.pool("more", "10.1.0.0/23");
  await cluster.pass(0);
  await cluster.pass(10);
  expect([count("controller PATCH services/status"), count("controller POST events")]).toEqual([300, 300]);
  requests.length = requests.lastIndexOf("controller PATCH services/status");
  expect(count("controller POST events")).toBeLessThan(20);
  const url = `http://127.0.0.1:${consolePort}/api/v1/history?search=pool:more&group=addresses`;
  expect(await (await fetch(url, { headers: { Authorization: "Bearer admin" } })).json()).toMatchObject({
    total: 300,
  });
});

test("the controller keeps only the events of 32 Services that were looked at, for five minutes", async () => {
  await serveMore(40);
  const { openWatches } = cluster.api;
  expect(await eventsOf("first")).toEqual(["IPAllocated", "nodeAssigned"]);
  await cluster.client.create(resources.events, {
    metadata: { name: "later", namespace: "default" },
    involvedObject: { kind: "Service", namespace: "default", name: "first" },
    reason: "Later",
  });
  await cluster.pass(1);
  expect(await eventsOf("first")).toContain("Later");
  expect(count("controller LIST events")).toBe(1);
  for (const name of names.slice(0, 40)) expect(await eventsOf(name)).toContain("IPAllocated");
  await cluster.pass(1);
  expect(cluster.api.openWatches).toBe(openWatches + 32);
  await cluster.pass(300);
  expect(cluster.api.openWatches).toBe(openWatches);
});

test("an overview makes the controller watch its own Pods and their refusals for five minutes", async () => {
  const { openWatches } = cluster.api;
  for (const _ of [1, 2]) {
    await fetch(`http://127.0.0.1:${consolePort}/api/v1/overview`, {
      headers: { Authorization: "Bearer admin" },
    });
    await cluster.pass(1);
    expect(cluster.api.openWatches).toBe(openWatches + 2);
    await cluster.pass(300);
    expect(cluster.api.openWatches).toBe(openWatches);
  }
});

test("at rest only the Lease and watches are renewed: at most 40 requests in five minutes with three nodes", async () => {
  await serveMore(names.length);
  await cluster.pass(3_600);
  expect(besideLease().filter((request) => !request.includes("WATCH"))).toEqual([]);
  expect(count("speaker WATCH")).toBeGreaterThan(0);
  expect(count("controller WATCH events")).toBe(0);
  expect((count("controller") + 3 * count("speaker")) / 12).toBeLessThanOrEqual(40);
}, 60_000);
