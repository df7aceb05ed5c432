import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { missing, type TestCluster } from "../e2e/support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { factsOfCluster, sendTraffic, startExample } from "./facts/mod.ts";
import { lostFacts } from "./recordings.ts";
import { todaysTree } from "./release.ts";

const lacking = missing("bird");

describe.skipIf(lacking !== undefined)(`a running cluster${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startExample(todaysTree);
  }, 120_000);
  afterAll(() => cluster?.stop());

  test.each(Object.entries(factsOfCluster))(
    "keeps the released %s",
    async (subject, collect) => {
      const isKept = async (): Promise<true> => {
        await sendTraffic(cluster);
        expect(lostFacts(subject, await collect(cluster, todaysTree))).toEqual([]);
        return true;
      };
      // A rate needs two readings, which are 15 s apart.
      await eventually(`the ${subject} are as recorded`, isKept, 60_000, 1_000);
    },
    90_000,
  );
});
