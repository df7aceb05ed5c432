import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { missing, type TestCluster } from "../e2e/support/cluster.ts";
import { eventually } from "../e2e/support/eventually.ts";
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

  test.each(Object.entries(factsOfCluster))("keeps the released %s", async (subject, collect) => {
    const isKept = async (): Promise<true> => {
      expect(lostFacts(subject, await collect(cluster, todaysTree))).toEqual([]);
      return true;
    };
    await eventually(`the ${subject} are as recorded`, isKept, 30_000, 1_000);
  });
});
