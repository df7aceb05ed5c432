// @lane cluster
/** docs/maintenance.md: with the profile, `kubectl drain` is all that a reboot needs. */
import { expect, test } from "bun:test";
import { during, expectNoCut, holding, neighbourFor, until, untilSaid } from "./harness/client.ts";
import { plannedReboot } from "./harness/drill.ts";
import { allNodes, onLan, untilPodsAnswer } from "./harness/every_feature.ts";
import { drainable, dualStackService, metallb } from "./harness/objects.ts";
import { nodes } from "./harness/plan.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster } from "./harness/shared.ts";

const rows = [
  { name: "cluster", policy: "Cluster", announcer: "node1" },
  { name: "local", policy: "Local", announcer: "node2" },
  { name: "shared", policy: "Local", announcer: "node3", annotations: allNodes },
].map((row) => ({ ...row, own: onLan([row.announcer, ...nodes.filter((node) => node !== row.announcer)]) }));
const addresses = rows.flatMap(({ own }) => own);
const objects = [
  metallb("IPAddressPool", "reboots", { addresses: addresses.map((address) => `${address}-${address}`) }),
  metallb("L2Advertisement", "all", {}),
  ...nodes.map((node) => drainable(node)),
  ...rows.map(({ name, policy, own, annotations }) =>
    dualStackService(name, { "metallb.io/loadBalancerIPs": own.join(), ...annotations }, policy, {
      app: "web",
    }),
  ),
];

async function untilAllServe(): Promise<void> {
  for (const { name, own, announcer } of rows) {
    await untilPodsAnswer(own, ...(name === "local" ? [announcer] : nodes));
    await until(`${announcer} announces ${name}`, async () => (await neighbourFor(own[0])) === announcer);
  }
}

/** The client is patient, because the machine may be busy. So only its kernel knows of a request whose first SYN was lost. */
async function repeatedSyns(): Promise<number> {
  const text = await cluster.exec("client", "nstat", "-asz", "TcpExtTCPSynRetrans");
  return Number(/Retrans +(\d+)/.exec(text)[1]);
}

onCluster("planned reboots", { rights: "profile", objects, proxyMode: "iptables" }, () => {
  test("all nodes are drained and rebooted in turn, and no request is lost", async () => {
    afterTest(() => cluster.kubectl("uncordon", ...nodes));
    await untilAllServe();
    await untilSaid("status", "Failover without a delay");
    const before = await repeatedSyns();
    const note = async (step: string): Promise<void> =>
      console.log(
        `${new Date().toISOString()} ${step}: ${(await repeatedSyns()) - before} repeated SYNs so far`,
      );
    const results = await during(addresses, async () => {
      for (const node of nodes) {
        const { prepare, run } = plannedReboot(node);
        await prepare(cluster);
        await note(`${node} is drained`);
        // Older connections end with the evicted Pod, or with the node.
        const held = await holding(addresses, 10, async () => {
          await run(cluster);
          await note(`${node} has booted`);
          await cluster.kubectl("rollout", "status", `deployment/${node}-web`);
          await untilAllServe();
        });
        await note(`${node} serves`);
        expectNoCut(`reboot of ${node}`, held);
      }
    });
    for (const [address, { answered, failed, cut }] of Object.entries(results)) {
      console.log(`${address}: ${answered} answered`);
      expect(answered, address).toBeGreaterThan(0);
      expect({ failed, cut }, address).toEqual({ failed: 0, cut: 0 });
    }
    expect((await repeatedSyns()) - before, "repeated SYNs").toBe(0);
  });
});
