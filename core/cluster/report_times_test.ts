import { expect, test } from "bun:test";
import { ReportTimes } from "./report_times.ts";
import { speakerState } from "./testing/mod.ts";

/** Made at second 1,000, about an absence from 900 to 920. The clock was off by `atStart` in its first half. */
const report = (atStart: number, later: number) =>
  speakerState({
    reportedAt: 1e6 + later,
    absences: [
      { node: "b", startedAt: 9e5 + atStart, startedMsAgo: 1e5, endedAt: 9.2e5 + later, endedMsAgo: 8e4 },
    ],
  });
const right = { absences: [{ startedAt: 9e5, endedAt: 9.2e5 }] };

test.each([
  ["behind", -120_000, -120_000],
  ["ahead", 3_000, 3_000],
  ["set during the fault", -120_000, 0],
])("an absence has its true times although the speaker's clock is %s", (_, atStart, later) => {
  const times = new ReportTimes();
  expect(times.convert(report(atStart, later), 1e6 - 10_000, 1e6)).toMatchObject(right);
  expect(times.convert(report(atStart, later), 1e6 + 900, 1e6 + 900)).toMatchObject(right);
});

test("an answer that is read late moves no time", () => {
  expect(new ReportTimes().convert(report(0, 0), 1e6, 1e6 + 5_000)).toMatchObject(right);
});

test("a node's return and a session's end have their true times although the speaker's clock is behind", () => {
  const behind = speakerState({
    reportedAt: 5e5,
    facts: { stableSince: 4e5 },
    sessions: [{ since: 3e5, downSince: 2e5 }],
  });
  expect(new ReportTimes().convert(behind, 1e6, 1e6)).toMatchObject({
    facts: { stableSince: 9e5 },
    sessions: [{ since: 8e5, downSince: 7e5 }],
  });
});
