import { expect, test } from "bun:test";
import { join } from "node:path";
import { problemCodes } from "#core/problem/mod.ts";
import { problemPages } from "./problems.ts";

test.each([...problemPages()])("%s is not stale, and has an entry for every code", async (path, text) => {
  expect(await Bun.file(join(import.meta.dir, "..", path)).text(), 'run "bun run rendered"').toBe(text);
  for (const code of problemCodes) expect(text).toContain(`<a id="${code}">`);
});
