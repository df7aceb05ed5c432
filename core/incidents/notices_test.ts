import { expect, test } from "bun:test";
import { emptyRecord, IncidentNotices, incidentsOf, noticedSinceMs } from "./mod.ts";

const outage = (service, from, to, more = {}) => ({
  ...{ service, startedAt: from * 1_000, endedAt: to * 1_000 },
  ...{ code: "announce.no-endpoints", about: `Service/${service}`, ...more },
});
const fault = (from, to) => ({
  kind: "died",
  nodes: ["node1"],
  startedAt: from * 1_000,
  endedAt: to * 1_000,
});

/** Plays the spans second by second, and returns each notice with its second. A span is unknown before `knownAt`. */
function told({ outages = [], faults = [], planned = [] }, from = 0) {
  const notices = new IncidentNotices();
  return Array.from({ length: 2_000 - from }, (_, index) => {
    const now = (from + index) * 1_000;
    const sofar = (spans) =>
      spans
        .filter(({ startedAt, knownAt = startedAt }) => knownAt <= now)
        .map((span) => (span.endedAt > now ? { ...span, endedAt: Infinity } : span));
    const record = { ...emptyRecord, outages: sofar(outages), faults: sofar(faults), planned };
    const due = notices.due(incidentsOf(record, { since: now - noticedSinceMs }), now);
    return due.map(({ status }) => `${now / 1_000} ${status}`);
  }).flat();
}

test("an outage is told after 30 s, and its end after 10 s", () => {
  expect(told({ outages: [outage("shop/web", 100, 200)] })).toEqual(["130 started", "210 ended"]);
  expect(told({ outages: [outage("shop/web", 100, 129)] })).toEqual([]);
});

test("a node's death with 300 Services is one message", () => {
  const outages = Array.from({ length: 300 }, (_, at) => outage(`shop/s${at}`, 101, 205, { node: "node1" }));
  expect(told({ outages, faults: [fault(100, 200)] })).toEqual(["130 started", "215 ended"]);
});

test("a cause that becomes known late starts no second incident", () => {
  const outages = [outage("shop/web", 101, 200, { node: "node1" })];
  expect(told({ outages, faults: [{ ...fault(100, 200), knownAt: 150_000 }] })).toEqual([
    "131 started",
    "210 ended",
  ]);
});

test("a Service that fails twenty times sends four messages", () => {
  const outages = Array.from({ length: 20 }, (_, at) => outage("shop/web", 60 * at, 60 * at + 40));
  expect(told({ outages })).toEqual(["30 started", "50 ended", "90 started", "1480 ended"]);
});

test("the reboot of a drained node and a Service that has never answered send nothing", () => {
  const planned = [{ kind: "drained", name: "node1", startedAt: 0, endedAt: 500_000 }];
  const outages = [outage("shop/new", 100, 400, { isBeforeFirstAnswer: true })];
  expect(told({ planned, outages, faults: [fault(100, 400)] })).toEqual([]);
});

test("a controller that begins to send tells of ongoing and recent incidents only", () => {
  const outages = [outage("a/old", 0, 100), outage("a/recent", 400, 450), outage("a/ongoing", 300, 600)];
  expect(told({ outages }, 500).sort()).toEqual(["500 ended", "500 started", "610 ended"]);
});
