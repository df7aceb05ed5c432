import { expect, test } from "bun:test";
import { absencesPart } from "./absences.ts";

test("an absence begins with the last heartbeat, also if the takeover has waited", () => {
  const member = { node: "node2", state: "dead", by: "ring", lastHeardAt: 10_000 };
  const view = {
    settings: { takeoverDelayMs: 5_000 },
    members: { get: () => member, list: () => [member] },
    deadNodes: new Set(["node2"]),
    silentNodes: new Map(),
    now: { wallMs: 15_600, steadyMs: 15_600 },
  };
  const absences = absencesPart.create(view);
  absences.decide(view);
  expect(absences.report(view).absences).toMatchObject([{ node: "node2", startedAt: 10_000 }]);
});

test.each([
  ["is an absence", { takeoverDelayMs: 5_000 }, [{ startedAt: 10_300, endedAt: 12_000, isNodeDead: true }]],
  ["is left to the ring if there is no delay", { takeoverDelayMs: 0 }, []],
  ["is no evidence for a node that loses packets", { takeoverDelayMs: 5_000, lossyNetworks: [{}] }, []],
])("a silence of 2 s %s", (_, values, expected) => {
  const member = { node: "node2", state: "alive", by: "ring" };
  const viewAt = (ms: number, silentNodes: [string, number][]) => ({
    settings: { takeoverDelayMs: "auto" },
    members: { get: () => member, list: () => [member] },
    deadNodes: new Set(),
    silentNodes: new Map(silentNodes),
    lossyNetworks: [],
    now: { wallMs: ms, steadyMs: ms },
    ...values,
  });
  const absences = absencesPart.create(viewAt(0, []));
  absences.decide(viewAt(10_800, [["node2", 10_300]]));
  absences.decide(viewAt(12_000, []));
  expect(absences.report(viewAt(13_000, [])).absences).toMatchObject(expected);
});
