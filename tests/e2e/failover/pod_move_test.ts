// @lane quiet
/** A Service with externalTrafficPolicy Local whose only Pod moves between nodes while a client keeps asking. */
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "bun:test";
import { eventually } from "../../support/eventually.ts";
import { whilePinging } from "../support/http_pinger.ts";
import { externalIp } from "../support/observe.ts";
import { FailoverEnvironment, lacking } from "./environment.ts";

describe.skipIf(lacking !== undefined)(`a Pod that moves${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  beforeAll(async () => {
    env = await FailoverEnvironment.start();
  }, 90_000);
  afterEach(() => env?.cleanUp(), 30_000);
  afterAll(() => env?.stop());

  /**
   * One Pod that keeps serving after its deletion, for longer than a test takes. A node without a ready Pod uses all its
   * terminating ones, so one from an earlier update would refuse connections while it exits.
   */
  async function deploy(app: string, nodeSelector: Record<string, string>): Promise<void> {
    const labels = { app };
    const lifecycle = { preStop: { sleep: { seconds: 90 } } };
    const containers = [{ name: "web", image: "nginx", ports: [{ containerPort: 80 }], lifecycle }];
    const template = {
      metadata: { labels },
      spec: { nodeSelector, containers, terminationGracePeriodSeconds: 100 },
    };
    await env.applyObject({
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: app, labels },
      spec: { replicas: 1, selector: { matchLabels: labels }, template },
    });
    await env.cluster.kubectl("rollout", "status", `deployment/${app}`, "--timeout=20s");
  }

  test("a rolling update from node to node loses no request", async () => {
    await deploy("roll", { "kubernetes.io/hostname": "node1" });
    const { address } = await env.serve("rolling", { app: "roll", policy: "Local" });
    const pinged = await whilePinging(env.lan, address, async () => {
      for (const node of ["node2", "node3", "node1", "node3", "node2", "node1"]) {
        await deploy("roll", { "kubernetes.io/hostname": node });
        await env.announcer(address, (announcer) => announcer === node);
      }
    });
    console.log(`six rolling updates: ${JSON.stringify(pinged)}`);
    expect(pinged.answered).toBeGreaterThan(20);
    expect(pinged.failed).toBe(0);
    await env.cluster.kubectl("delete", "deployment", "roll");
  }, 90_000);

  test("over BGP a rolling update from node to node loses no request", async () => {
    await env.cluster.apply(await Bun.file(`${import.meta.dir}/../../../docs/examples/bgp.yaml`).text());
    await deploy("routed", { "kubernetes.io/hostname": "node1" });
    const annotations = { "metallb.io/address-pool": "bgp-pool" };
    await env.apply("routing", { app: "routed", policy: "Local", annotations });
    const given = async () => (await externalIp(env.cluster, "routing")) || undefined;
    const address = await eventually("the Service has an address", given);
    /** The nodes to which the router sends the address's traffic. */
    const isRoutedTo = (node: string) =>
      eventually(`the router sends traffic for ${address} to ${node} alone`, async () => {
        const { stdout } = await env.lan.run("router", "ip", "route", "show", address);
        return stdout.match(/via \S+/g)?.join() === `via 192.168.1.1${node.at(-1)}`;
      });
    await isRoutedTo("node1");
    const pinged = await whilePinging(env.lan, address, async () => {
      for (const node of ["node2", "node3", "node1"]) {
        await deploy("routed", { "kubernetes.io/hostname": node });
        await isRoutedTo(node);
      }
    });
    console.log(`three rolling updates over BGP: ${JSON.stringify(pinged)}`);
    expect(pinged.answered).toBeGreaterThan(20);
    expect(pinged.failed).toBe(0);
    await env.cluster.kubectl("delete", "deployment", "routed");
  }, 90_000);

  test("a Pod that is deleted on a cordoned node loses no request", async () => {
    await deploy("evicted", {});
    const { address, announcer } = await env.serve("evicting", { app: "evicted", policy: "Local" });
    onTestFinished(() => env.cluster.kubectl("uncordon", announcer));
    await env.cluster.kubectl("cordon", announcer);
    const pinged = await whilePinging(env.lan, address, async () => {
      await env.cluster.kubectl("delete", "pod", "-l", "app=evicted", "--wait=false");
      await env.announcer(address, (node) => node !== announcer);
    });
    console.log(`one eviction: ${JSON.stringify(pinged)}`);
    expect(pinged).toMatchObject({ failed: 0 });
    await env.cluster.kubectl("delete", "deployment", "evicted");
  }, 60_000);
});
