// @lane quiet
import { afterAll, afterEach, beforeAll, describe, expect, test } from "bun:test";
import { withoutStandIns } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { whilePinging } from "../support/http_pinger.ts";
import { FailoverEnvironment, lacking } from "./environment.ts";

/** The goal is a second; a machine with a load of 20 gets three. */
const gapMaxMs = 3_000;

describe.skipIf(lacking !== undefined)(`an address that moves${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  beforeAll(async () => {
    env = await FailoverEnvironment.start(3, withoutStandIns);
  }, 90_000);
  afterEach(() => env?.cleanUp(), 30_000);
  afterAll(() => env?.stop());

  test("a rolling update from node to node with externalTrafficPolicy Local leaves no long gap", async () => {
    await env.deploy("roll", { "kubernetes.io/hostname": "node1" });
    const { address } = await env.serve("rolling", { app: "roll", policy: "Local" });
    expect(await env.announced(address)).toEqual(["node1"]);
    const pinged = await whilePinging(env.lan, address, async () => {
      for (const node of ["node2", "node3", "node1"]) {
        await env.deploy("roll", { "kubernetes.io/hostname": node });
        await env.announcer(address, (announcer) => announcer === node);
      }
    });
    console.log(`three moves: ${JSON.stringify(pinged)}`);
    expect(pinged.answered).toBeGreaterThan(10);
    expect(pinged.longestGapMs).toBeLessThan(gapMaxMs);
    await env.cluster.kubectl("delete", "deployment", "roll");
  }, 60_000);

  test("one of two Services on an address is deleted, and the address stays answered", async () => {
    const annotations = { "metallb.io/allow-shared-ip": "shared" };
    const { address, announcer } = await env.serve("shared-a", { annotations });
    await env.serve("shared-b", {
      annotations: { ...annotations, "metallb.io/loadBalancerIPs": address },
      port: 8080,
    });
    const pinged = await whilePinging(env.lan, address, async () => {
      await env.delete("shared-b");
      await Bun.sleep(500);
    });
    expect(pinged).toMatchObject({ failed: 0 });
    expect(new Set(await env.lan.answerers(address, 5))).toEqual(new Set([announcer]));
  }, 60_000);

  test("a node with its first local endpoint takes the address only after the delay", async () => {
    const vip = "192.168.1.249";
    const order = ["node1", "node2", "node3"].toSorted((a, b) => {
      const digest = (node: string) => new Bun.CryptoHasher("sha256").update(`${node}#${vip}`).digest();
      return Buffer.compare(digest(a), digest(b));
    });
    const [first = "", , third = ""] = order;
    const delayMs = 4_000;
    const ad = ["l2advertisement", "example", "-n", "metallb-system"];
    await env.cluster.kubectl("annotate", ...ad, `metallb.io/endpoint-delay=${delayMs / 1_000}s`);
    await env.deploy("late", { "kubernetes.io/hostname": third });
    const annotations = { "metallb.io/loadBalancerIPs": vip };
    const { announcer } = await env.serve("delayed", { app: "late", policy: "Local", annotations });
    expect(announcer).toBe(third);
    const labels = { app: "late", wave: "second" };
    const startedAt = performance.now();
    const pinged = await whilePinging(env.lan, vip, async () => {
      await env.applyObject({
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: "later" },
        spec: {
          replicas: 1,
          selector: { matchLabels: labels },
          template: {
            metadata: { labels },
            spec: {
              nodeSelector: { "kubernetes.io/hostname": first },
              containers: [{ name: "web", image: "nginx", ports: [{ containerPort: 80 }] }],
            },
          },
        },
      });
      await env.announcer(vip, (node) => node === first);
    });
    console.log(
      `taken ${Math.round(performance.now() - startedAt)} ms after the pod was asked for: ${JSON.stringify(pinged)}`,
    );
    expect(performance.now() - startedAt).toBeGreaterThanOrEqual(delayMs);
    expect(pinged).toMatchObject({ failed: 0 });
    await env.cluster.kubectl("annotate", ...ad, "metallb.io/endpoint-delay-");
    await env.cluster.kubectl("delete", "deployment", "late", "later");
  }, 60_000);

  test("an address returns to its node without a gap", async () => {
    const { address, announcer } = await env.serve("returning");
    await env.cluster.sandbox("kill", "speaker", announcer);
    await env.announcer(address, (node) => node !== announcer);
    const pinged = await whilePinging(env.lan, address, async () => {
      await env.startSpeaker(announcer);
      await eventually(`${announcer} has it back`, async () => {
        return (await env.announced(address)).join() === announcer;
      });
    });
    expect(pinged).toMatchObject({ failed: 0 });
    expect(await env.lan.answerer(address)).toBe(announcer);
  }, 60_000);
});
