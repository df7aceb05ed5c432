// @lane cluster
/** docs/incidents.md: planned work asks for no attention, and a power cut does. */
import { expect, test } from "bun:test";
import { until, untilSaid } from "./harness/client.ts";
import { faults, plannedReboot } from "./harness/drill.ts";
import { webImage } from "./harness/images.ts";
import { apply, drainable, dualStackService, metallb } from "./harness/objects.ts";
import { nodes } from "./harness/plan.ts";
import { untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster } from "./harness/shared.ts";

const objects = [
  metallb("IPAddressPool", "lan", { addresses: ["192.168.1.240/30", "fd00:1::240/126"] }),
  metallb("L2Advertisement", "all", {}),
  ...nodes.map((node) => drainable(node)),
  dualStackService("shop", {}, "Cluster", { app: "web" }),
];
const kubectl = (...args: string[]) => cluster.kubectl(...args);
const untilCalm = () => untilSaid("status", "Nothing needs attention");

/** Returns the incidents since that time, once they have ended and one is of this kind. */
function incidentsWith(kind: string, since: number) {
  return until(
    `an incident of the kind ${kind} is over`,
    async () => {
      const { incidents } = JSON.parse(await untilSaid("incidents --json", "availability"));
      const own = incidents.filter(({ endedAt = Infinity }) => endedAt >= since);
      if (own.every(({ endedAt }) => endedAt) && own.some(({ fault }) => fault?.kind === kind)) return own;
      throw new Error(JSON.stringify(own));
    },
    2_000,
  );
}

onCluster("an ordinary day", { rights: "profile", objects, proxyMode: "iptables" }, () => {
  test("of deploys, a pause, drained reboots, our update and one fault, only the fault asks for attention", async () => {
    afterTest(() => kubectl("uncordon", ...nodes));
    await untilCalm();
    const since = Date.now();
    await apply(dualStackService("game", {}, "Cluster", { app: "game" }));
    await Bun.sleep(12_000);
    await untilSaid("status", "starting, without a ready Pod so far: 1");
    await kubectl("create", "deployment", "game", `--image=${webImage}`);
    await kubectl("rollout", "status", "deployment/game");
    for (const verb of ["restart", "status"]) await kubectl("rollout", verb, "deployment/game");
    await kubectl("annotate", "service/game", "metallb.io/ignore-findings=announce.no-endpoints");
    await kubectl("scale", "deployment/game", "--replicas=0");
    await untilSaid("status", "paused: 1");
    for (const node of nodes) {
      const { prepare, run } = plannedReboot(node);
      await prepare(cluster);
      await run(cluster);
      await kubectl("rollout", "status", `deployment/${node}-web`);
      await untilRolledOut();
    }
    await kubectl("-n=metallb-system", "rollout", "restart", "deployment/controller");
    await faults.update.run(cluster);
    await untilRolledOut();
    await untilCalm();
    // A new speaker needs a moment to watch the others.
    await Bun.sleep(10_000);
    await faults["silent-10"].run(cluster);
    const incidents = await incidentsWith("cut-off", since);
    console.log(await untilSaid("incidents", "was isolated"));
    expect(incidents.filter(({ isMaintenance }) => !isMaintenance)).toMatchObject([
      { fault: { kind: "cut-off", nodes: ["node1"] } },
    ]);
  }, 600_000);

  test("after a power cut of all nodes, every Service was down", async () => {
    await untilCalm();
    await Bun.sleep(30_000);
    const since = Date.now();
    await Promise.all(nodes.map((node) => cluster.stop(node)));
    await Bun.sleep(10_000);
    await Promise.all(nodes.map((node) => cluster.start(node)));
    const incidents = await incidentsWith("all-off", since);
    console.log(await untilSaid("incidents", "All nodes were off"));
    const {
      outages: [outage],
    } = incidents.find(({ fault }) => fault?.kind === "all-off");
    expect(outage.service).toBe("default/shop");
    expect(Math.abs(outage.startedAt - since)).toBeLessThan(outage.startWithinMs);
    await untilCalm();
  }, 360_000);
});
