import { expect, test } from "bun:test";
import { AdvanceRequests } from "./advance_requests.ts";

const request = { node: "node1", destinations: [], limitMs: 60_000 };

function asked() {
  const heard = { at: 0 };
  const requests = new AdvanceRequests(150, () => heard.at);
  requests.set(request, 0);
  return { requests, heard };
}

test("a request is due when two heartbeats are missing, before the ring accuses", () => {
  const { requests, heard } = asked();
  heard.at = 1_000;
  expect(requests.nextDeadline()).toBe(1_375);
  expect([requests.takeSilent(1_374), requests.takeSilent(1_375)]).toEqual([[], [request]]);
});

test("a request is used once", () => {
  const { requests } = asked();
  requests.takeSilent(375);
  expect([requests.takeSilent(750), requests.nextDeadline()]).toEqual([[], Infinity]);
});

test("a request without time withdraws the earlier one", () => {
  const { requests } = asked();
  requests.set({ ...request, limitMs: 0 }, 1);
  expect(requests.takeSilent(375)).toEqual([]);
});

test("a request that is not repeated expires", () => {
  const { requests, heard } = asked();
  heard.at = 25_000;
  expect([requests.takeSilent(25_375), requests.nextDeadline()]).toEqual([[], Infinity]);
});
