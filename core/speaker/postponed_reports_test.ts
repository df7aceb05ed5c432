import { expect, test } from "bun:test";
import { PostponedReports, postponedMaxMs } from "./postponed_reports.ts";

const death = { type: "member", node: "node2", state: "dead" };
const written = [{ do: "write-l2-status" }, { do: "report-takeover" }];
const done = { netAdmin: {}, areDeadNodesKnown: true, kernelAwaitedSince: Infinity };

function afterDeath() {
  const reports = new PostponedReports();
  reports.observe(death, 0);
  const urgent = [{ do: "answer" }, { do: "set-kernel" }, { do: "change-routes" }];
  expect([...written, ...urgent].filter((action) => !reports.postpone(action))).toEqual(urgent);
  return reports;
}

test("reports wait for the election, the verdict about the node and the kernel", () => {
  const reports = afterDeath();
  expect(reports.takeDue(done, 0, 0)).toEqual([]);
  expect(reports.takeDue({ ...done, areDeadNodesKnown: false }, Infinity, 10)).toEqual([]);
  expect(reports.takeDue({ ...done, kernelAwaitedSince: 20 }, Infinity, 30)).toEqual([]);
  expect(reports.takeDue(done, Infinity, 40)).toEqual(written);
  expect(reports.postpone(written[0])).toBe(false);
});

test("neither a hung nft nor more deaths prolong the wait", () => {
  const reports = afterDeath();
  reports.observe(death, postponedMaxMs - 1);
  expect(reports.takeDue({ ...done, kernelAwaitedSince: 0 }, 0, postponedMaxMs)).toEqual(written);
});

test.each([{ netAdmin: undefined }, { isStopped: true }])("a speaker with %o waits for no rules", (view) => {
  expect(afterDeath().takeDue({ ...done, areDeadNodesKnown: false, ...view }, Infinity, 0)).toEqual(written);
});
