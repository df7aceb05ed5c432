import { describe, expect, test } from "bun:test";
import { availabilityOf } from "./availability.ts";
import { incidentsOf } from "./incidents.ts";
import { emptyRecord, endedAt, extended, limits, merged, trimmed } from "./record.ts";

const span = (from: number, to: number, more = {}) => ({ startedAt: from * 1e3, endedAt: to * 1e3, ...more });
const outage = (service: string, from: number, to: number, more = {}) =>
  span(from, to, { service, code: "announce.no-endpoints", about: `Service/${service}`, ...more });
const recordOf = (more) => ({ ...emptyRecord, observed: [span(0, Infinity)], ...more });
const seconds = (all) =>
  all.map((each) => `${each.startedAt / 1e3}-${each.endedAt / 1e3}${each.isOpen ? "?" : ""}`).sort();
const periods = (record, query, now: number) =>
  availabilityOf(record, { since: 0, ...query }, now * 1e3).periods.map(
    ({ to, state }) => `${state} ${to / 1e3}`,
  );

describe("the records of two controllers", () => {
  const leader = endedAt(recordOf({ outages: [outage("a/db", 10, Infinity)] }), 50_000);

  test("merge in any order, and twice; the end that was seen counts", () => {
    const standby = recordOf({ outages: [outage("a/db", 11, 48), outage("a/db", 60, 70)] });
    for (const record of [
      merged(leader, standby),
      merged(standby, leader),
      merged(merged(standby, leader), leader),
    ])
      expect(seconds(record.outages)).toEqual(["10-48", "60-70"]);
  });

  test("an outage lasts through a restart, but not through a long gap", () => {
    const from = (at: number) =>
      merged(leader, { observed: [span(at, Infinity)], outages: [outage("a/db", at, 900)] });
    expect(seconds(from(65).outages)).toEqual(["10-900"]);
    expect(periods(from(600), {}, 1_000)).toEqual(["up 10", "down 50", "unknown 600", "down 900", "up 1000"]);
  });

  test("what was open at the last write lasts as long as its writer", () => {
    expect(periods(extended(leader, 50_000, 80_000), {}, 100)).toEqual(["up 10", "down 80", "unknown 100"]);
    expect(incidentsOf(extended(leader, 50_000, Infinity), { since: 0 })[0].endedAt).toBeUndefined();
  });
});

describe("the limits", () => {
  const old = outage("b/shop", 1, 9);

  test("a flapping Service loses only its own outages, and their time is not green", () => {
    const flaps = Array.from({ length: 20_000 }, (_, at) => outage("b/flaps", 20 * at, 20 * at + 10));
    const record = trimmed(recordOf({ outages: [old, ...flaps] }), 4e8);
    expect(record.outages).toHaveLength(limits.ofService + 1);
    expect(periods(record, { service: "b/shop" }, 4e5)).toEqual(["up 1", "down 9", "up 400000"]);
    expect(periods(record, { service: "b/flaps" }, 4e5)[0]).toBe("unknown 397990");
    expect(incidentsOf(record, { since: 0 })).toHaveLength(2);
  });

  test("so does a tenant with many Services", () => {
    const many = Array.from({ length: 15_000 }, (_, at) => outage(`constructor/s${at}`, 50, 60));
    const record = trimmed(recordOf({ outages: [old, ...many] }), 1e5);
    expect([record.outages.length, record.unknownUntil.length]).toEqual([limits.outages, limits.others + 1]);
    expect(periods(record, { namespaces: ["b"] }, 100)).toEqual(["up 1", "down 9", "up 100"]);
    expect(periods(record, { service: "constructor/s14999" }, 100)).toEqual(["unknown 60", "up 100"]);
    expect(incidentsOf(record, { since: 0 })).toHaveLength(2);
  });

  test("an outage is kept for 30 days of observed time, so a clock that is set ahead deletes nothing", () => {
    const kept = (startedAt: number, now: number) =>
      trimmed(recordOf({ outages: [old], observed: [{ startedAt, endedAt: Infinity }] }), now).outages.length;
    expect([kept(0, limits.ageMs + 9_000), kept(0, limits.ageMs + 9_001)]).toEqual([1, 0]);
    expect(kept(13 * limits.ageMs, 13 * limits.ageMs + 30_000)).toBe(1);
  });
});

describe("incidents", () => {
  const record = recordOf({
    faults: [
      span(100, 185, { kind: "cut-off", nodes: ["node2"], moved: 7, isSeen: true }),
      span(500, 520, { kind: "split", nodes: ["node1", "node2"] }),
    ],
    outages: [
      outage("a/db", 100, 185, { node: "node2" }),
      outage("b/game", 102, 190, { node: "node2" }),
      outage("b/wiki", 150, 208),
      outage("b/blog", 151, 209),
    ],
  });
  const brief = (query) =>
    incidentsOf(record, { since: 0, ...query }).map(({ fault, outages }) =>
      [fault?.kind, fault?.moved, ...outages.map(({ service }) => service)].filter(Boolean).join(" "),
    );

  test("have one cause each", () => {
    expect(brief({})).toEqual(["split", "b/blog", "b/wiki", "cut-off 7 a/db b/game"]);
    expect(brief({ since: 200_000, service: "b/wiki" })).toEqual(["b/wiki"]);
  });

  test("of a tenant have no name, count or time of other Services", () => {
    expect(brief({ namespaces: ["a"] })).toEqual(["cut-off a/db"]);
    expect(brief({ namespaces: ["a"], service: "b/game" })).toEqual([]);
    expect(periods(record, { namespaces: ["a"] }, 600)).toEqual([
      "up 100",
      "down 185",
      "up 500",
      "unknown 520",
      "up 600",
    ]);
  });
});

test("a fault that no controller saw while it lasted is not green, unless it was too short to be seen", () => {
  const faults = [span(10, 12), span(20, 30), span(40, 50, { isSeen: true })].map((each) => ({
    ...each,
    kind: "cut-off",
    nodes: ["node1"],
  }));
  expect(periods(recordOf({ faults }), {}, 60)).toEqual(["up 20", "unknown 30", "up 60"]);
});

test("the more exact of two equal ends stays", () => {
  const [exact, vague] = [5_000, 26_000].map((endWithinMs) =>
    recordOf({ outages: [outage("a/db", 1, 9, { endWithinMs })] }),
  );
  for (const { outages } of [merged(exact, vague), merged(vague, exact)])
    expect(outages).toEqual(exact.outages);
});

test("a Service's next outage belongs to the same reboot, and a later one does not", () => {
  const faults = [span(10, 20, { kind: "restarted", nodes: ["node1"] })];
  const outages = [outage("a/db", 10, 21, { node: "node1" }), outage("a/db", 26, 33), outage("a/db", 90, 99)];
  expect(incidentsOf(recordOf({ faults, outages }), { since: 0 }).map((each) => each.outages.length)).toEqual(
    [1, 2],
  );
});

test("a bad deploy is not filed under a node that died an hour before", () => {
  const faults = [span(10, Infinity, { kind: "silent", nodes: ["node1"] })];
  const outages = [outage("a/db", 10, 350, { node: "node1" }), outage("a/db", 3_600, 3_700)];
  expect(incidentsOf(recordOf({ faults, outages }), { since: 0 })).toMatchObject([
    { fault: { kind: "silent" }, outages: [{ startedAt: 10_000 }] },
    { fault: undefined, outages: [{ startedAt: 3_600_000 }] },
  ]);
});
