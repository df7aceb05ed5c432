import { expect, test } from "bun:test";
import { helmChange } from "./helm_change.ts";
import { wordingFor } from "./texts.ts";

test.each([
  [{ spec: { enableGracefulRestart: true } }, 'set {"enableGracefulRestart":true}'],
  [{ spec: { interfaces: null } }, "remove interfaces"],
  [{ metadata: { annotations: { old: null, new: "1" } } }, 'remove old; set {"annotations":{"new":"1"}}'],
])("the patch %j as a change of a Helm value", (patch, changes) => {
  expect(helmChange("configuration.x", patch, wordingFor({}).translate)).toBe(
    `Change the Helm value configuration.x, and upgrade the release: ${changes}`,
  );
});
