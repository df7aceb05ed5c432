import { expect, test } from "bun:test";
import { RingReports } from "./ring_reports.ts";

test("a change of the local health waits for the next refresh, and a change of a member does not", () => {
  const reported = [];
  const reports = new RingReports({ now: () => 0, steady: () => 0 }, ({ ring, isRefresh }) =>
    reported.push([ring.awareness, isRefresh]),
  );
  const look = (now, awareness, state = "alive") =>
    reports.look({ awareness, members: [{ node: "node2", state, awareness }], verdicts: [] }, now);
  for (let second = 0; second <= 10; second++) look(second * 1_000, second % 3);
  look(10_500, 2, "dead");
  expect(reported).toEqual([
    [0, false],
    [1, true],
    [2, false],
  ]);
});
