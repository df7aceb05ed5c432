import { expect, test } from "bun:test";
import { absencesPart } from "./absences.ts";

test("an absence begins with the last heartbeat, also if the takeover has waited", () => {
  const member = { node: "node2", state: "dead", by: "ring", lastHeardAt: 10_000 };
  const view = {
    settings: { takeoverDelayMs: 5_000 },
    members: { get: () => member, list: () => [member] },
    deadNodes: new Set(["node2"]),
    now: { wallMs: 15_600, steadyMs: 15_600 },
  };
  const absences = absencesPart.create(view);
  absences.decide(view);
  expect(absences.report(view).absences).toMatchObject([{ node: "node2", startedAt: 10_000 }]);
});
