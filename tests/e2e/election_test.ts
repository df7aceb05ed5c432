// @lane quiet
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { eventually } from "../support/eventually.ts";
import { FailoverEnvironment, lacking } from "./failover/environment.ts";
import type { TestCluster } from "./support/cluster.ts";
import { announced, leaderOf } from "./support/observe.ts";

const vip = "192.168.1.240";

describe.skipIf(lacking !== undefined)(`the election's extras${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  let env: FailoverEnvironment;
  beforeAll(async () => {
    env = await FailoverEnvironment.start();
    ({ cluster } = env);
  }, 90_000);
  afterAll(() => env?.stop());

  const leads = (what: string, is: (leader: string) => boolean) =>
    eventually(what, async () => {
      const leader = await leaderOf(cluster, vip);
      return leader !== undefined && is(leader) && leader;
    });

  test("a drain moves the address without a gap; with failback never it stays there until the policy is removed", async () => {
    const { announcer: natural } = await env.serve("web");
    const asking = cluster.exec("client", [
      "arping",
      "-c",
      "60",
      "-W",
      "0.05",
      "-w",
      "10",
      "-i",
      "eth0",
      vip,
    ]);
    await cluster.kubectl("annotate", "node", natural, "metallb.io/drain=true");
    const backup = await leads("another node announces", (leader) => leader !== natural);
    const { stdout } = await asking;
    const [, sent, received] = /(\d+) packets transmitted, (\d+) packets received/.exec(stdout) ?? [];
    console.log(`drain ${natural} -> ${backup}: ${received} answers to ${sent} requests`);
    expect(Number(sent)).toBeGreaterThan(0);
    // Both nodes may answer the same request during the handover.
    expect(Number(received)).toBeGreaterThanOrEqual(Number(sent));
    expect(await announced(cluster, vip)).toEqual([backup]);

    await cluster.kubectl(
      "annotate",
      "l2advertisement",
      "example",
      "-n",
      "metallb-system",
      "metallb.io/failback=never",
    );
    await env.untilRecorded("web", backup);
    await cluster.kubectl("annotate", "node", natural, "metallb.io/drain-");
    await env.untilDecided(natural);
    expect(await announced(cluster, vip)).toEqual([backup]);
    await cluster.kubectl(
      "annotate",
      "l2advertisement",
      "example",
      "-n",
      "metallb-system",
      "metallb.io/failback-",
    );
    expect(await leads("MetalLB's order again", (leader) => leader === natural)).toBe(natural);
  }, 120_000);
});
