import { expect, test } from "bun:test";
import { StandbyChanges } from "./standby_changes.ts";

const standby = (address: string, behind = "node2") => ({ address, interfaces: [], behind });

test("StandbyChanges sends only addresses that are new, changed or gone", () => {
  const changes = new StandbyChanges();
  changes.take([standby("a"), standby("b"), standby("c")]);
  expect(changes.take([standby("a"), standby("b", "node3"), standby("d")])).toEqual({
    addresses: [standby("b", "node3"), standby("d")],
    unwanted: ["c"],
  });
});
