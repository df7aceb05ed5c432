// @lane quiet
/**
 * Two replicas of the controller in this process on one sandbox API: the election of the leader, and the work
 * of the standby.
 */
import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { type RunningController, runController } from "#controller/mod.ts";
import type { LeadershipView, Overview, ServiceDetail } from "#core/report/mod.ts";
import { connectKubernetes, type KubeClient, resources } from "#k8s/mod.ts";
import { eventually } from "../support/eventually.ts";
import { ownNamespace, TestCluster } from "./controller_support.ts";

const leaseMs = 3_000;

let cluster: TestCluster;
let replicas: RunningController[] = [];

beforeEach(async () => {
  cluster = await TestCluster.start();
  await cluster.pool("pool", ["192.0.2.1-192.0.2.9"]);
});

afterEach(async () => {
  await Promise.all(replicas.map((replica) => replica.stop()));
  replicas = [];
  await cluster.stop();
});

async function replica(podName: string, connect = connectKubernetes) {
  const running = await runController(
    {
      kubeconfig: cluster.kubeconfig,
      namespace: ownNamespace,
      hostname: "127.0.0.1",
      port: 0,
      podName,
      loadBalancerClass: "",
      leaderElection: { leaseMs },
      logLevel: (process.env.MLBT_LOG as "debug" | undefined) ?? "none",
      version: "test",
    },
    { connect },
  );
  replicas.push(running);
  return running;
}

function from<T>({ port }: RunningController, path: string): Promise<T> {
  return cluster.console(path, port);
}

async function leadershipOf(running: RunningController): Promise<LeadershipView> {
  const { leadership } = await from<Overview>(running, "overview");
  if (!leadership) throw new Error("The overview does not say who leads");
  return leadership;
}

const leads = (running: RunningController) =>
  eventually("it leads", async () => (await leadershipOf(running)).role === "leader");
const assigned = (name: string) =>
  eventually(`${name} has an address`, async () => (await cluster.addressesOf(name))[0]);
const leaderMetric = async ({ port }: RunningController) =>
  (await cluster.metric("metallb_controller_leader", port))[""];

/**
 * Open watches that never report one Service, as if they were late. Watches opened later report everything.
 */
function staleWatches() {
  const open = new Set<{ hiddenService?: string }>();
  const connect: typeof connectKubernetes = async (options) => {
    const connection = await connectKubernetes(options);
    const { client } = connection;
    const watch: KubeClient["watch"] = async function* (resource, version, given) {
      const stream: { hiddenService?: string } = {};
      open.add(stream);
      for await (const event of client.watch(resource, version, given)) {
        if (resource.plural === "services" && event.object.metadata.name === stream.hiddenService) continue;
        yield event;
      }
    };
    const wrapped = new Proxy(client, {
      get: (target, name) =>
        name === "watch"
          ? watch
          : (Reflect.get(target, name, target)?.bind?.(target) ?? Reflect.get(target, name)),
    });
    return { ...connection, client: wrapped };
  };
  return {
    connect,
    hide(service: string) {
      for (const stream of open) stream.hiddenService = service;
    },
  };
}

describe("two controllers", () => {
  test("one leads; the other follows, shows everything and names the leader", async () => {
    const first = await replica("controller-a");
    await leads(first);
    await cluster.service("web");
    const address = await assigned("web");
    const second = await replica("controller-b");
    await eventually("the standby shows what the leader gave", async () => {
      const web = await from<ServiceDetail>(second, "services/default/web").catch(() => undefined);
      return web?.addresses[0] === address && web.pool === "pool";
    });
    expect(await leadershipOf(second)).toMatchObject({
      role: "standby",
      self: "controller-b",
      leader: "controller-a",
    });
    expect([await leaderMetric(first), await leaderMetric(second)]).toEqual([1, 0]);
    const { pools } = await from<Overview>(second, "overview");
    expect(pools[0]?.ipv4).toMatchObject({ used: 1 });
    // It predicts from its own data why a Service is pending.
    await cluster.service("astray", { "metallb.io/loadBalancerIPs": "198.51.100.9" });
    const pending = await eventually("the standby has the reason", async () => {
      const astray = await from<ServiceDetail>(second, "services/default/astray").catch(() => undefined);
      return astray?.pending?.code;
    });
    expect(pending).toBe("address.outside-pools");
  }, 60_000);

  test("a standby with an old copy assigns no address that the former leader assigned last", async () => {
    const stale = staleWatches();
    const first = await replica("controller-a");
    await leads(first);
    const second = await replica("controller-b", stale.connect);
    await eventually(
      "the standby has listed",
      async () =>
        (await leadershipOf(second)).role === "standby" &&
        (await from<Overview>(second, "overview")).pools[0],
    );
    stale.hide("given-last");
    await cluster.service("given-last");
    expect(await assigned("given-last")).toBe("192.0.2.1");
    expect((await from<Overview>(second, "overview")).services.total).toBe(0);
    await first.stop();
    await leads(second);
    await cluster.service("next");
    expect(await assigned("next")).toBe("192.0.2.2");
    expect(await cluster.addressesOf("given-last")).toEqual(["192.0.2.1"]);
  }, 60_000);

  test("after a leader that crashed its last writes have no effect, and no Service with an address stays marked", async () => {
    await cluster.service("waiting", { "metallb.io/address-pool": "later" });
    const { metadata } = await cluster.getService("waiting");
    const lease = { name: "metallb-controller", namespace: ownNamespace };
    await cluster.client.create(resources.leases, {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: lease,
      spec: { holderIdentity: "gone_1", leaseDurationSeconds: 1, leaseTransitions: 7 },
    });
    const first = await replica("controller-a");
    await leads(first);
    await cluster.service("next");
    await assigned("next");
    // A write that the old leader may have sent before it ended, based on its last state.
    const late = cluster.client.patch(
      resources.services,
      { name: "waiting", namespace: "default", subresource: "status" },
      "merge",
      {
        metadata: { resourceVersion: metadata.resourceVersion },
        status: { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } },
      },
    );
    expect(await late.catch((error: { code: number }) => error.code)).toBe(409);
    expect(await cluster.addressesOf("waiting")).toEqual([]);
    const marked = (await cluster.getService("waiting")).metadata.annotations;
    expect(marked?.["metallb.io/taken-over-at"]).toMatch(/^\d{4}-.*Z$/);
    await cluster.pool("later", ["198.51.100.7/32"]);
    expect(await assigned("waiting")).toBe("198.51.100.7");
    expect((await cluster.getService("waiting")).metadata.annotations).not.toHaveProperty([
      "metallb.io/taken-over-at",
    ]);
  }, 60_000);

  test("a leader that stops releases the lease, and the next one leads", async () => {
    const first = await replica("controller-a");
    await leads(first);
    const second = await replica("controller-b");
    await eventually("it stands by", async () => (await leadershipOf(second)).leader === "controller-a");
    const { spec: before } = await cluster.client.get(resources.leases, "metallb-controller", ownNamespace);
    await first.stop();
    const { spec: left } = await cluster.client.get(resources.leases, "metallb-controller", ownNamespace);
    expect(left.holderIdentity ?? "").not.toStartWith("controller-a");
    await leads(second);
    const { spec } = await cluster.client.get(resources.leases, "metallb-controller", ownNamespace);
    const transitions = (of: unknown) => (of as { leaseTransitions: number }).leaseTransitions;
    expect(transitions(spec)).toBe(transitions(before) + 1);
    expect(spec).toMatchObject({ holderIdentity: expect.stringMatching(/^controller-b_[0-9a-f]{8}$/) });
  }, 60_000);

  test("a leader that loses the lease assigns nothing, keeps its state, and continues once it leads again", async () => {
    const first = await replica("controller-a");
    await leads(first);
    await cluster.service("web");
    const address = await assigned("web");
    const takeFor = (leaseDurationSeconds: number) =>
      cluster.client.patch(
        resources.leases,
        { name: "metallb-controller", namespace: ownNamespace },
        "merge",
        { spec: { holderIdentity: "somebody_1", leaseDurationSeconds } },
      );
    await takeFor(3_600);
    await eventually("it stands by", async () => (await leadershipOf(first)).role === "standby");
    await cluster.service("meanwhile");
    const shown = await eventually("it shows who waits", async () => {
      const meanwhile = await from<ServiceDetail>(first, "services/default/meanwhile").catch(() => undefined);
      return meanwhile?.pending?.code;
    });
    expect(shown).toBe("service.following");
    expect(await cluster.addressesOf("meanwhile")).toEqual([]);
    await takeFor(1);
    await leads(first);
    await assigned("meanwhile");
    expect(await cluster.addressesOf("web")).toEqual([address]);
  }, 60_000);
});
