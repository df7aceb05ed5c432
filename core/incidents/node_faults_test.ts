import { expect, test } from "bun:test";
import { speakerState } from "#core/cluster/testing/mod.ts";
import { incidentCause } from "#core/report/shapes/mod.ts";
import { availabilityOf } from "./availability.ts";
import { incidentsOf } from "./incidents.ts";
import { nodeFaults, wasIsolated, withEarlierMoves, withMoves } from "./node_faults.ts";
import { emptyRecord, merged } from "./record.ts";

/** `lost`: by speaker, the nodes that it had lost from second 100 to 140. */
const reportsOf = (lost: Record<string, string>) =>
  Object.entries(lost).map(([node, others]) =>
    speakerState({
      node,
      absences: [...others].map((other) => ({
        node: other,
        startedAt: 100_000,
        endedAt: 140_000,
        isNodeDead: true,
      })),
    }),
  );
const recordOf = (reports, known = []) => merged(emptyRecord, nodeFaults(reports, known, 150_000));
const brief = ({ faults }) => faults.map(({ kind, nodes }) => `${kind} ${nodes.join("")}`).sort();

test.each([
  ["one of three is cut off", { a: "b", b: "ac", c: "b" }, ["cut-off b"]],
  ["it had time to lose only one", { a: "b", b: "c", c: "b" }, ["cut-off b"]],
  [
    "two of five are cut off",
    { a: "bcde", b: "acde", c: "ab", d: "ab", e: "ab" },
    ["cut-off a", "cut-off b"],
  ],
  ["two of three do not report", { a: "bc" }, ["silent b", "silent c"]],
  ["only the speaker beside a cut-off controller has lost a node", { a: "c", b: "" }, []],
  ["the switch is silent", { a: "bc", b: "ac", c: "ab" }, ["split abc"]],
  ["two halves", { a: "cd", b: "cd", c: "ab", d: "ab" }, ["split abcd"]],
  ["two nodes without a witness", { a: "b", b: "a" }, ["split ab"]],
])("%s", (_, lost, expected) => {
  expect(brief(recordOf(reportsOf(lost)))).toEqual(expected);
});

test("a fault that the controller has seen decides between two nodes, and outlasts the restart of its witnesses", () => {
  const { faults } = recordOf(reportsOf({ a: "b" }));
  expect(brief(recordOf(reportsOf({ a: "b", b: "a" }), faults))).toEqual(["cut-off b"]);
  expect(brief(recordOf(reportsOf({ a: "", b: "a" }), faults))).toEqual([]);
});

const stateOf = (reports) => ({
  speakers: { announcers: { stateOf: (name: string) => reports.find(({ node }) => node === name) } },
});

test("a node's own report of a move does not count if the new node has missed it, and so reports the move itself", () => {
  const reports = reportsOf({ a: "b", b: "", c: "" });
  const isDropped = (to: string) =>
    wasIsolated(recordOf([]), stateOf(reports), "b", { at: 101_000, from: "b", to });
  expect(["a", "c"].map(isDropped)).toEqual([true, false]);
});

test("a cut-off speaker's takeover does not count although it has noted the other node's absence only afterwards", () => {
  const reports = reportsOf({ a: "b", b: "ac", c: "b" });
  const { startedAt } = reports[1].absences[0];
  const isDropped = (reporter: string, from: string) =>
    wasIsolated(recordOf(reports), stateOf(reports), reporter, { at: startedAt - 2, from, to: reporter });
  expect([isDropped("b", "a"), isDropped("a", "b")]).toEqual([true, false]);
});

test("a handover to a node that was cut off counts although that node still misses the others", () => {
  const reports = reportsOf({ a: "b", b: "ac", c: "b" });
  for (const absence of reports[1].absences) absence.endedAt += 500;
  const move = { at: 140_100, from: "a", to: "b" };
  expect(wasIsolated(recordOf(reports), stateOf(reports), "a", move)).toBe(false);
});

test("only the speaker that was cut off is not believed, and only for that time", () => {
  const reports = reportsOf({ a: "b", b: "ac", c: "b" });
  const at = (at: number) =>
    reports.map(({ node }) => wasIsolated(recordOf(reports), stateOf(reports), node, { at }));
  expect([at(101_000), at(141_000)]).toEqual([
    [false, true, false],
    [false, false, false],
  ]);
});

test("one speaker alone cannot blame a node whose report the controller still holds", () => {
  const own = speakerState({ node: "a", absences: [{ node: "c", startedAt: 100_000, isNodeDead: true }] });
  expect(brief(recordOf([own, speakerState({ node: "c", absences: [] })]))).toEqual([]);
  expect(brief(recordOf([own]))).toEqual(["silent c"]);
  // The controller is cut off with it, and has so far given up only c.
  own.absences.push({ node: "b", startedAt: 100_000 });
  expect(brief(recordOf([own, speakerState({ node: "b", absences: [] })]))).toEqual([]);
});

test("a controller that was cut off waits for new reports before it believes its own node's speaker", () => {
  const [own, ...others] = reportsOf({ a: "bc", b: "", c: "" });
  const early = recordOf([own, ...others.map((each) => ({ ...each, reportedAt: 99_000 }))]);
  expect(brief(early)).toEqual([]);
  expect(brief(recordOf(reportsOf({ a: "bc", b: "a", c: "a" }), early.faults))).toEqual(["cut-off a"]);
});

test("a report that arrives late turns a split into the fault of one node", () => {
  const early = recordOf(reportsOf({ a: "bc", b: "a", c: "" }));
  expect(brief(early)).toEqual(["split abc"]);
  expect(brief(merged(early, recordOf(reportsOf({ a: "bc", b: "a", c: "a" }), early.faults)))).toEqual([
    "cut-off a",
  ]);
});

test.each([
  [
    "two of ten lose each other",
    { ...Object.fromEntries([..."cdefghij"].map((node) => [node, ""])), a: "b", b: "a" },
    0,
  ],
  ["two halves do", { a: "cd", b: "cd", c: "ab", d: "ab" }, 40_000],
])("the time that is not observed if %s", (_, lost, unknownMs) => {
  const record = merged(recordOf(reportsOf(lost)), { observed: [{ startedAt: 0, endedAt: Infinity }] });
  expect(record.faults).toMatchObject([{ kind: "split" }]);
  expect(availabilityOf(record, { since: 0 }, 150_000)).toMatchObject({ unknownMs });
});

test.each([
  ["the same boot ID", "first", "silent c"],
  ["another boot ID", "second", "restarted c"],
])("a new speaker just after a fault, with %s", (_, id, expected) => {
  const record = recordOf([
    ...reportsOf({ a: "c", b: "c" }),
    speakerState({ node: "c", startedAt: 142_000, absences: [] }),
  ]);
  const boots = [
    { node: "c", id: "first", seenAt: 0 },
    { node: "c", id, seenAt: 145_000 },
  ];
  expect(brief(merged(record, { boots }))).toEqual([expected]);
});

test("a node that has long been off does not make a split of two nodes one of the whole cluster", () => {
  const off = { node: "d", startedAt: 10_000, isNodeDead: true };
  const reports = reportsOf({ a: "b", b: "a", c: "" }).map((each) => ({
    ...each,
    absences: [off, ...each.absences],
  }));
  expect(recordOf(reports).faults.find(({ kind }) => kind === "split").isPartial).toBe(true);
});

test("three of eight nodes that are cut off together are one incident, and a later fault is another", () => {
  const lost = Object.fromEntries([..."abcdefgh"].map((node) => [node, node < "d" ? "defgh" : "abc"]));
  const times = { startedAt: 110_000, endedAt: 130_000 };
  const record = merged(recordOf(reportsOf(lost)), {
    faults: [{ kind: "silent", nodes: ["h"], ...times }],
    outages: ["a", "c"].map((node) => ({
      service: `default/${node}`,
      code: "pods.all-on-dead-node",
      about: `Node/${node}`,
      node,
      ...times,
    })),
  });
  expect(incidentsOf(record, { since: 0 })).toMatchObject([
    { fault: { nodes: ["h"] }, outages: [] },
    {
      fault: { kind: "cut-off", nodes: ["a", "b", "c"] },
      outages: [{ service: "default/a" }, { service: "default/c" }],
    },
  ]);
});

test.each([
  ["explains a failed delivery check", 200, "not-delivering", ["network.unreachable"]],
  ["is a symptom of the node's isolation", 200, "cut-off", ["cut-off"]],
  ["stays apart from a reboot that it outlasts", 9_000, "restarted", ["network.unreachable", "restarted"]],
])("the fault of a card %s", (_, endSecond, kind, causes) => {
  const why = { code: "network.unreachable", params: { node: "a", interface: "eth1" } };
  const faults = [
    { kind, nodes: ["a"], startedAt: 100_000, endedAt: 190_000 },
    { kind: "not-delivering", nodes: ["a"], why, startedAt: 110_000, endedAt: endSecond * 1_000 },
  ];
  expect(incidentsOf(merged(emptyRecord, { faults }), { since: 0 }).map(incidentCause)).toEqual(causes);
});

test.each([
  ["not-delivering", 2],
  ["cut-off", 0],
])("the moves that a node reports itself while it is %s count as %d", (kind, moved) => {
  const history = [{ kind: "moved", from: "a", to: "b", startedAt: 100_000, count: 2 }];
  const fault = { kind, nodes: ["a"], startedAt: 100_000, endedAt: Infinity };
  expect(withMoves(fault, [speakerState({ node: "a", history })]).moved).toBe(moved);
});

test("a fault that lasts keeps its moves when the reports no longer list them", () => {
  const fault = { kind: "silent", nodes: ["a"], startedAt: 100_000, endedAt: Infinity, moved: 0, movedMs: 0 };
  const earlier = { ...fault, moved: 2, movedMs: 651 };
  expect(withEarlierMoves(fault, [earlier])).toEqual(earlier);
  const others = [
    { ...earlier, nodes: ["b"] },
    { ...earlier, startedAt: 50_000 },
  ];
  expect(withEarlierMoves(fault, others)).toEqual(fault);
});
