import { expect, test } from "bun:test";
import { staleVersions } from "./write_version.ts";

test("chart, manifests and docs name the version of package.json", () => {
  expect([...staleVersions().keys()], 'run "bun run rendered"').toEqual([]);
});
