import { describe, expect, test } from "bun:test";
import { join } from "node:path";
import { eventually } from "../support/eventually.ts";
import { runFixture } from "../support/fixture.ts";
import { isRunning } from "../support/shared_process.ts";
import { noBrowser } from "./browser.ts";

const fixture = join(import.meta.dir, "timeout_fixture.ts");

describe.skipIf(noBrowser !== undefined)(
  `tests in Chromium${noBrowser ? ` (skipped: ${noBrowser})` : ""}`,
  () => {
    test("a test that times out fails alone", async () => {
      const { results } = await runFixture(fixture, "times out|the next");
      expect(results).toEqual([
        "(fail) times out",
        "(pass) the next has the browser, and the page to itself",
      ]);
    }, 150_000);

    test("the browser ends when the test process crashes", async () => {
      const { pid } = await runFixture(fixture, "crashes");
      expect(pid).toBeGreaterThan(0);
      await eventually("the browser ends", () => !isRunning(pid));
    }, 150_000);
  },
);
