/** Run by timeout_test.ts. The first test times out on purpose. */
import { afterAll, beforeAll, expect, test } from "bun:test";
import { TestCluster } from "./cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start();
}, 90_000);
afterAll(() => cluster?.stop());

test("times out", () => new Promise(() => {}), 100);

test("the next has the sandbox", async () => {
  expect(await Promise.race([cluster.ended(), Bun.sleep(1_000)])).toBeUndefined();
  expect(await cluster.kubectl("get", "nodes")).toContain("node1");
});

test("crashes", () => {
  console.log(`pid ${cluster.pid}`);
  process.kill(process.pid, "SIGKILL");
});
