import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { missing, type TestCluster } from "../e2e/support/cluster.ts";
import { ClusterLan } from "../e2e/support/lan.ts";
import { eventually } from "../support/eventually.ts";
import { factsOfCluster, startExample } from "./facts/mod.ts";
import { lostFacts } from "./recordings.ts";
import { todaysTree } from "./release.ts";

const lacking = missing("bird");

describe.skipIf(lacking !== undefined)(`a running cluster${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startExample(todaysTree);
  }, 120_000);
  afterAll(() => cluster?.stop());

  /** An address has traffic figures on a node from its first packet on. */
  async function sendTraffic(): Promise<void> {
    const lan = new ClusterLan(cluster, 2);
    const script = `for address in 192.168.1.100 192.168.1.245 203.0.113.5; do for node in 192.168.1.11 192.168.1.12; do
      ip route add $address via $node metric 1; curl -s -m 0.05 $address; ip route delete $address via $node metric 1
    done; done`;
    await lan.run("router", "sh", "-c", script);
  }

  test.each(Object.entries(factsOfCluster))(
    "keeps the released %s",
    async (subject, collect) => {
      const isKept = async (): Promise<true> => {
        await sendTraffic();
        expect(lostFacts(subject, await collect(cluster, todaysTree))).toEqual([]);
        return true;
      };
      // A rate needs two readings, which are 15 s apart.
      await eventually(`the ${subject} are as recorded`, isKept, 60_000, 1_000);
    },
    90_000,
  );
});
