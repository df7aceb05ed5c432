import { expect, test } from "bun:test";
import { parts } from "#core/speaker/mod.ts";
import { architecturePath, withPartsDiagram } from "./parts_diagram.ts";

test("the diagram in ARCHITECTURE.md is not stale, and shows every part", async () => {
  const page = await Bun.file(architecturePath).text();
  expect(page, 'run "bun run rendered"').toBe(withPartsDiagram(page));
  for (const name of Object.keys(parts)) expect(page).toContain(`[${name}]`);
});
