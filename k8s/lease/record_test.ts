import { expect, test } from "bun:test";
import { hasLeader } from "./record.ts";

const at = (seconds: number) => new Date(seconds * 1_000).toISOString();
const lease = (renewedAt: number, managedFields?: object[], holderIdentity = "controller-1") => ({
  metadata: { name: "metallb-controller", managedFields },
  spec: { holderIdentity, leaseDurationSeconds: 30, renewTime: at(renewedAt) },
});

test("a holder leads until its renewal deadline, and a released Lease has no leader", () => {
  expect([hasLeader(lease(100), 121_000), hasLeader(lease(100), 123_000)]).toEqual([true, false]);
  expect(hasLeader(lease(100, undefined, ""), 100_000)).toBe(false);
});

test("a holder whose clock is behind still leads", () => {
  const written = lease(40, [{ time: at(0) }, { time: at(100) }]);
  expect([hasLeader(written, 121_000), hasLeader(written, 123_000)]).toEqual([true, false]);
});
