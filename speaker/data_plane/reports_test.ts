import { expect, test } from "bun:test";
import { OwnedTable } from "#core/l2/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import { Layer2Reports } from "./layer2_reports.ts";
import { Outbox } from "./outbox.ts";
import { Problems } from "./problems.ts";

const clock = { steady: () => 0, now: () => 1_700_000_000_000 };
const eth0 = { index: 2, name: "eth0", macText: "02:00:00:00:00:01" };
const eth1 = { index: 3, name: "eth1", macText: "02:00:00:00:00:02" };

function setUp() {
  const reported: DataPlaneEvent[] = [];
  const owned = new OwnedTable();
  const entry = owned.set("192.0.2.1", [])?.entry;
  if (!entry) throw new Error("nothing owned");
  return { reported, owned, entry, reports: new Layer2Reports(clock, (report) => reported.push(report)) };
}

test("Layer2Reports reports an announcement once for each interface and each of its MACs", () => {
  const { reported, entry, reports } = setUp();
  for (const port of [eth0, eth0, eth1, eth0]) reports.announced(entry, port);
  reports.announced(entry, { ...eth0, macText: "02:00:00:00:00:09" });
  reports.forgetInterface(eth0.index, "ipv6");
  reports.announced(entry, { ...eth0, macText: "02:00:00:00:00:09" });
  reports.forgetInterface(eth1.index, "ipv4");
  reports.announced(entry, eth1);
  reports.forget(entry);
  reports.announced(entry, eth0);
  const macs = reported.map(
    (report) => report.type === "announced" && report.interfaces.map(({ mac }) => mac),
  );
  expect(macs).toEqual([
    ["02:00:00:00:00:01"],
    ["02:00:00:00:00:01", "02:00:00:00:00:02"],
    ["02:00:00:00:00:09", "02:00:00:00:00:02"],
    ["02:00:00:00:00:09", "02:00:00:00:00:02"],
    ["02:00:00:00:00:01"],
  ]);
});

test("Layer2Reports sends the counters at most twice a second, and only when one changed", () => {
  const { reported, owned, entry, reports } = setUp();
  expect(reports.nextDeadline()).toBe(Infinity);
  entry.requests = 1;
  reports.counted(entry);
  reports.tick(owned, 1_000);
  expect(reported).toEqual([
    {
      type: "counters",
      addresses: [{ address: "192.0.2.1", requests: 1, responses: 0, gratuitous: 0 }],
    },
  ]);
  reports.counted(entry);
  expect(reports.nextDeadline()).toBe(1_500);
  reports.tick(owned, 1_499);
  expect(reported).toHaveLength(1);
  reports.tick(owned, 1_500);
  expect(reported).toHaveLength(2);
  expect(reports.nextDeadline()).toBe(Infinity);
});

test("Problems reports the same message once in ten seconds", () => {
  const reported: DataPlaneEvent[] = [];
  const problems = new Problems((report) => reported.push(report));
  for (const now of [0, 9_999, 10_000]) problems.report("link is down", now);
  problems.report("another", 10_001);
  expect(reported.map((report) => report.type === "problem" && report.message)).toEqual([
    "link is down",
    "link is down",
    "another",
  ]);
});

test("Layer2Reports reports eight hosts a second for an address, however many MACs claim it", () => {
  const { reported, entry, reports } = setUp();
  for (let host = 10; host < 100; host++)
    reports.conflict(entry, `02:00:00:00:01:${host}`, eth0, "probe", host);
  expect(reported).toHaveLength(8);
  reports.conflict(entry, "02:00:00:00:02:00", eth0, "probe", 1_010);
  expect(reported).toHaveLength(9);
});

test("with thousands of addresses the count of gratuitous frames waits, but that of requests does not", () => {
  const { owned, entry, reports } = setUp();
  reports.counted(entry);
  reports.tick(owned, 0);
  reports.counted(entry, "gratuitous");
  expect(reports.nextDeadline()).toBe(500);
  for (let count = 0; count < 3_000; count++) reports.announced({ ...entry }, eth0);
  expect(reports.nextDeadline()).toBe(10_000);
  reports.counted(entry);
  expect(reports.nextDeadline()).toBe(500);
});

test("the announcements of one turn are one message, and no other report waits or overtakes them", () => {
  const messages: string[] = [];
  const outbox = new Outbox((reports) => messages.push(reports.map(({ type }) => type).join()));
  const announced: DataPlaneEvent = { type: "announced", address: "192.0.2.1", interfaces: [], at: 0 };
  for (const report of [announced, { type: "ready" } as const, announced, announced]) outbox.add(report);
  expect([messages, outbox.nextDeadline()]).toEqual([["announced,ready"], -Infinity]);
  outbox.tick();
  expect([messages[1], outbox.nextDeadline()]).toEqual(["announced,announced", Infinity]);
});
