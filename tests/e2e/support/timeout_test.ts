import { describe, expect, test } from "bun:test";
import { join } from "node:path";
import { eventually } from "../../support/eventually.ts";
import { runFixture } from "../../support/fixture.ts";
import { isRunning } from "../../support/shared_process.ts";
import { missing } from "./cluster.ts";

const lacking = missing();
const fixture = join(import.meta.dir, "timeout_fixture.ts");

describe.skipIf(lacking !== undefined)(`tests on the sandbox${lacking ? ` (needs ${lacking})` : ""}`, () => {
  test("a test that times out fails alone", async () => {
    const { results } = await runFixture(fixture, "times out|the next");
    expect(results).toEqual(["(fail) times out", "(pass) the next has the sandbox"]);
  }, 150_000);

  test("the sandbox ends when the test process crashes", async () => {
    const { pid } = await runFixture(fixture, "crashes");
    expect(pid).toBeGreaterThan(0);
    await eventually("the sandbox ends", () => !isRunning(pid));
  }, 150_000);
});
