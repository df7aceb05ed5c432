import { expect, test } from "bun:test";
import { ArpTable } from "./arp_table.ts";

test("the kernel's table is read once a second, however often it is asked", () => {
  let readings = 0;
  const table = new ArpTable(() => new Map([["192.0.2.1", `02:00:00:00:00:0${++readings}`]]));
  const macs = [0, 1, 999, 1_000].map((now) => table.macOf("192.0.2.1", now).slice(-2));
  expect(macs).toEqual(["01", "01", "01", "02"]);
});
