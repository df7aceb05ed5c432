// @lane cluster
/** The commands of docs/safe_mode.md, while clients use every feature. */
import { expect, test } from "bun:test";
import { expectSources, masquerade, podWith, startServer, untilSources } from "./harness/calls.ts";
import { during, expectNoCut, holding, until, untilSaid } from "./harness/client.ts";
import { documented } from "./harness/docs.ts";
import { addressesIn, everyFeature, services, untilHealthy } from "./harness/every_feature.ts";
import { nodes } from "./harness/plan.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, system, terminal } from "./harness/shared.ts";

const [ipv4, ipv6] = services["single-any"].addresses;
const egressSource = () => ({ ipv4, ipv6 });
const everyAddress = addressesIn(["single", "shared", "shared-bgp", "bgp"]);
const oneOfEachKind = ["single-any", "shared-local", "bgp-any"].map((name) => services[name].addresses[0]);

const follow = (heading: string) => terminal().run(documented("docs/safe_mode.md", heading));
const podsAndRestarts = () =>
  system(
    "get",
    "pods",
    "-o=jsonpath={.items[*].metadata.uid} {.items[*].status.containerStatuses[*].restartCount}",
  );

/** The names of the speakers' tables on all nodes together. */
async function tables(): Promise<string[]> {
  const lists = await Promise.all(nodes.map((node) => cluster.exec(node, "nft", "list", "tables")));
  return [...new Set(lists.join("\n").match(/metallb\w*/g))].sort();
}

function untilTables(names: string[]): Promise<true> {
  return until(`the nodes have only the tables ${names}`, async () => `${await tables()}` === `${names}`);
}

onCluster("safe mode", everyFeature, () => {
  test("keeps only what Services ask for, fails no request and restarts no Pod", async () => {
    await masquerade();
    await startServer("client");
    await untilHealthy();
    await untilSaid("status", "Failover without a delay");
    const pods = await Promise.all(nodes.map((node) => podWith(`node=${node}`)));
    await untilSources(pods, egressSource);
    const [usualTables, usualPods] = [await tables(), await podsAndRestarts()];
    expect(usualTables).toContain("metallb_resets");
    afterTest(() => system("delete", "configmap", "metallb-safe-mode", "--ignore-not-found"));

    const enterAndLeave = async () => {
      await follow("Enter safe mode");
      await untilTables(["metallb_buckets", "metallb_egress", "metallb_paths"]);
      const status = await untilSaid("status", /entered by 3 of 3 speakers.*metallb_egress/s);
      expect(status).not.toContain("metallb_resets");
      await untilHealthy();
      await expectSources(pods, egressSource);

      await follow("Leave safe mode");
      await untilTables(usualTables);
      expect(await untilSaid("status", "Failover without a delay")).not.toMatch(/safe mode/i);
      await untilHealthy();
    };
    const held = await holding(everyAddress, 10, async () => {
      for (const [address, { failed, cut }] of Object.entries(await during(oneOfEachKind, enterAndLeave)))
        expect({ failed, cut }, address).toEqual({ failed: 0, cut: 0 });
    });
    expectNoCut("safe mode", held);
    expect(await podsAndRestarts()).toBe(usualPods);
  });
});
