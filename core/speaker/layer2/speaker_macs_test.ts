import { expect, test } from "bun:test";
import { SpeakerMacs } from "./speaker_macs.ts";

const mac = "02:00:00:00:00:02";

test("a failed speaker that claims one address for 20 s is a conflict, until it is back", () => {
  const macs = new SpeakerMacs();
  macs.set("node2", [mac]);
  const isExcusedAfter = (address: string, second: number, isAlive = false) => {
    macs.claimed(mac, address, () => isAlive, second * 1_000);
    return macs.excused().has(mac);
  };
  expect([isExcusedAfter("a", 0, true), isExcusedAfter("a", 60, true)]).toEqual([true, true]);
  expect([isExcusedAfter("a", 100), isExcusedAfter("a", 119), isExcusedAfter("b", 120)]).toEqual([
    true,
    true,
    true,
  ]);
  expect(isExcusedAfter("a", 120)).toBeFalse();
  expect([macs.excuseLiving(() => false), macs.excuseLiving(() => true)]).toEqual([false, true]);
  expect(isExcusedAfter("a", 200)).toBeTrue();
});

test("the MAC address of a deleted node is no longer excused", () => {
  const macs = new SpeakerMacs();
  for (const last of [2, 3]) macs.set(`node${last}`, [`02:00:00:00:00:0${last}`]);
  expect(macs.keepOnly((node) => node === "node3")).toBe(true);
  expect([...macs.excused()]).toEqual(["02:00:00:00:00:03"]);
});
