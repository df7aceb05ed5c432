/** The README's first example on a new cluster works, and no event or log line reports a problem. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../support/eventually.ts";
import { missing, TestCluster } from "./support/cluster.ts";

const lacking = missing("curl");
const example = join(import.meta.dir, "..", "..", "docs", "examples", "layer2.yaml");
/** Warnings are delayed by up to two seconds. */
const warningMs = 2_500;

describe.skipIf(lacking !== undefined)(`the first example${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.start();
  }, 90_000);
  afterAll(() => cluster?.stop());

  test("one kubectl apply on a new cluster: the Service answers, without a warning", async () => {
    await cluster.kubectl("apply", "-f", example);
    await eventually("the Service answers", async () => {
      const argv = ["curl", "-sS", "--max-time", "2", "http://192.168.1.240/"];
      return (await cluster.exec("client", argv)).stdout.includes("pod metallb-demo-");
    });
    await Bun.sleep(warningMs);
    const warnings = ["get", "events", "-A", "--field-selector=type=Warning", "-o", "name"];
    expect(await cluster.kubectl(...warnings)).toBe("");
    const folder = join(cluster.stateDirectory, "logs");
    const files = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isFile());
    const lines = files.map(({ name }) => Bun.file(join(folder, name)).text());
    const troubled = (await Promise.all(lines)).join("\n").match(/^.*"level":"(warn|error)".*$/gm);
    expect(troubled ?? []).toEqual([]);
  }, 60_000);
});
