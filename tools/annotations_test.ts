import { expect, test } from "bun:test";
import { join } from "node:path";
import { annotationsOfKind } from "#core/config/mod.ts";
import { annotationPages } from "./annotations.ts";

test.each([...annotationPages()])("%s is not stale, and explains every annotation", async (path, text) => {
  expect(await Bun.file(join(import.meta.dir, "..", path)).text(), 'run "bun run rendered"').toBe(text);
  for (const { name } of [...annotationsOfKind.values()].flat()) expect(text).toContain(`| \`${name}\` |`);
});
