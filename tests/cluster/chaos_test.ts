// @lane cluster
/** One short round of `bun run bench chaos`, so that its clients and rules keep working between the nightly runs. */
import { expect, test } from "bun:test";
import { lossesOf, playRound } from "./chaos/play.ts";
import { workloadOf } from "./chaos/workload.ts";
import { untilAnswered } from "./harness/client.ts";
import { healSwitch } from "./harness/injections.ts";
import { dualStack } from "./harness/plan.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster } from "./harness/shared.ts";

const { services, objects } = workloadOf(dualStack, true);

onCluster("the chaos test", { rights: "profile", objects }, () => {
  test("a short fault of a node during a change of its pool breaks no rule", async () => {
    cluster.setNote("fault", "chaos");
    afterTest(() => healSwitch(cluster));
    for (const { address } of services) await untilAnswered(address);
    const result = await playRound({ cluster, services, isOurs: true }, [
      { name: "unreachable", node: "node1", seconds: 2, afterSeconds: 0 },
      { name: "pool-change", node: "node1", seconds: 1, afterSeconds: 0 },
    ]);
    expect(result.violations).toEqual([]);
    // Without a loss and a move, the rules would have had nothing to judge.
    expect(lossesOf(result).requests).toBeGreaterThan(0);
    expect(result.moves.map(({ from }) => from)).toContain("node1");
  });
});
