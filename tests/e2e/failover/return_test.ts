// @lane quiet
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  setDefaultTimeout,
  test,
} from "bun:test";
import { eventually } from "../../support/eventually.ts";
import { withoutStandIns } from "../support/cluster.ts";
import { electionOrder } from "../support/election_order.ts";
import { whilePinging } from "../support/http_pinger.ts";
import { FailoverEnvironment, lacking } from "./environment.ts";

setDefaultTimeout(120_000);

describe.skipIf(lacking !== undefined)(`an address that moves${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  beforeAll(async () => {
    env = await FailoverEnvironment.start(3, withoutStandIns);
  }, 90_000);
  beforeEach(() => env.untilSettled());
  afterEach(() => env?.cleanUp(), 30_000);
  afterAll(() => env?.stop());

  // tests/simulation/times_test.ts judges how long the move takes.
  test("a rolling update with externalTrafficPolicy Local hands the address from node to node", async () => {
    await env.deploy("roll", { "kubernetes.io/hostname": "node1" });
    const { address } = await env.serve("rolling", { app: "roll", policy: "Local" });
    expect(await env.announced(address)).toEqual(["node1"]);
    for (const [from, to] of [
      ["node1", "node2"],
      ["node2", "node3"],
      ["node3", "node1"],
    ]) {
      const since = Date.now();
      await env.deploy("roll", { "kubernetes.io/hostname": to });
      await env.announcer(address, (announcer) => announcer === to);
      // The client still has the old node's MAC, unless it was told.
      const { stdout } = await env.lan.run("client", "curl", "-sS", "-m", "30", address);
      expect(stdout).toContain(`on ${to}, received by ${to}`);
      const claim = await env.witness.first(
        since,
        (frame) => frame.address === address && frame.by === to,
        30_000,
      );
      const release = (await env.state(from)).moves.find(
        (move) => move.address === address && move.at >= since,
      );
      expect(release).toMatchObject({ from, to });
      expect(release.at, "the old node answers until the new one does").toBeGreaterThanOrEqual(
        Math.floor(claim.atMs),
      );
    }
  });

  test("one of two Services on an address is deleted, and the address stays answered", async () => {
    const annotations = { "metallb.io/allow-shared-ip": "shared" };
    const { address, announcer } = await env.serve("shared-a", { annotations });
    await env.serve("shared-b", {
      annotations: { ...annotations, "metallb.io/loadBalancerIPs": address },
      port: 8080,
    });
    const untilHeldBy = (count: number) =>
      eventually(`the speaker knows ${count} Services on the address`, async () => {
        const { announcements } = await env.state(announcer);
        return announcements.find((each) => each.address === address)?.services.length === count;
      });
    await untilHeldBy(2);
    const pinged = await whilePinging(env.lan, address, async () => {
      await env.delete("shared-b");
      await untilHeldBy(1);
    });
    expect(pinged).toMatchObject({ failed: 0 });
    expect(new Set(await env.lan.answerers(address, 5))).toEqual(new Set([announcer]));
  });

  test("a node with its first local endpoint takes the address only after the delay", async () => {
    const vip = "192.168.1.249";
    const [first, , third] = electionOrder(vip, ["node1", "node2", "node3"]);
    const delayMs = 4_000;
    const ad = ["l2advertisement", "example", "-n", "metallb-system"];
    const delay = (value: string) =>
      env.cluster.kubectl("annotate", "--overwrite", ...ad, `metallb.io/endpoint-delay${value}`);
    onTestFinished(() => delay("-"));
    await delay("=60s");
    await env.deploy("late", { "kubernetes.io/hostname": third });
    const annotations = { "metallb.io/loadBalancerIPs": vip };
    const { announcer } = await env.serve("delayed", { app: "late", policy: "Local", annotations });
    expect(announcer).toBe(third);
    await env.untilRecorded("delayed", third);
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
      await env.cluster.kubectl("rollout", "status", "deployment/later", "--timeout=60s");
      await env.untilDecided(first);
      expect(await env.hasClaimed(first, vip)).toBe(false);
      await delay(`=${delayMs / 1_000}s`);
      await env.announcer(vip, (node) => node === first);
    });
    expect(performance.now() - startedAt).toBeGreaterThanOrEqual(delayMs);
    expect(pinged).toMatchObject({ failed: 0 });
  });

  test("an address returns to its node without a gap", async () => {
    const { address, announcer } = await env.serve("returning");
    await env.cluster.control({ verb: "kill", part: "speaker", node: announcer });
    await env.announcer(address, (node) => node !== announcer);
    const pinged = await whilePinging(env.lan, address, async () => {
      await env.startSpeaker(announcer);
      await eventually(`${announcer} has it back`, async () => {
        return (await env.announced(address)).join() === announcer;
      });
    });
    expect(pinged).toMatchObject({ failed: 0 });
    expect(await env.lan.answerer(address)).toBe(announcer);
  });
});
