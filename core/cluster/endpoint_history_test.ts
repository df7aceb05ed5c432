import { expect, test } from "bun:test";
import type { EndpointView } from "#core/ipam/mod.ts";
import { momentOf, testEpochMs } from "#core/time/testing/mod.ts";
import { EndpointHistory } from "./endpoint_history.ts";

const on = (...nodes: string[]): EndpointView[] =>
  nodes.map((nodeName) => ({ addresses: ["10.244.0.2"], nodeName, canServe: true }));
const young = (ages: EndpointHistory, service = "a") =>
  Array.from(ages.of(service) ?? [], ([node, since]) => [node, since - testEpochMs]);

test("endpoints at the start are old, and later ones count from the first decision that saw them", () => {
  const ages = new EndpointHistory();
  ages.setDelays([5_000, 0]);
  ages.changed("a", [], on("node1"));
  expect([...ages.tick(momentOf(1_000))]).toEqual([]);
  expect([young(ages), ages.next]).toEqual([[], undefined]);
  ages.changed("a", on("node1"), on("node1", "node2"));
  ages.tick(momentOf(2_000));
  expect([young(ages), ages.next]).toEqual([[["node2", 2_000]], 7_000]);
  expect([...ages.tick(momentOf(6_999))]).toEqual([]);
  expect([...ages.tick(momentOf(7_000))]).toEqual(["a"]);
  expect(ages.next).toBeUndefined();
  ages.tick(momentOf(62_000));
  expect(young(ages)).toEqual([]);
});

test("an endpoint that cannot serve is ignored, and one that disappears before a decision leaves nothing", () => {
  const ages = new EndpointHistory();
  ages.tick(momentOf(0));
  ages.changed("a", [], [{ addresses: ["10.244.0.2"], nodeName: "node1", canServe: false }]);
  ages.changed("a", [], on("node2"));
  ages.changed("a", on("node2"), []);
  ages.tick(momentOf(1_000));
  expect(young(ages)).toEqual([]);
});

test.each([
  ["are not kept", [], []],
  ["are kept while an advertisement has a delay", [5_000], [["node1", 1_000]]],
])("the ages of a Service that is not Local %s", (_, delays, expected) => {
  const ages = new EndpointHistory();
  ages.setDelays(delays);
  ages.tick(momentOf(0));
  for (const service of ["cluster", "local"]) ages.changed(service, [], on("node1"));
  ages.tick(momentOf(1_000), (service) => service === "local");
  expect<unknown>([young(ages, "cluster"), young(ages, "local")]).toEqual([expected, [["node1", 1_000]]]);
});

test.each([3_600_000, -3_600_000])(
  "an endpoint keeps its age when the wall clock is set by %d ms",
  (byMs) => {
    const ages = new EndpointHistory();
    ages.setDelays([60_000]);
    ages.tick(momentOf(100_000));
    ages.changed("a", [], on("node1"));
    ages.tick(momentOf(101_000));
    expect([...ages.tick(momentOf(102_000, byMs))]).toEqual([]);
    expect([young(ages), ages.next]).toEqual([[["node1", 101_000 + byMs]], 161_000]);
  },
);

test("the arrivals of a burst are forgotten after a minute, without another change", () => {
  const ages = new EndpointHistory();
  ages.tick(momentOf(0));
  for (let index = 0; index < 300; index++) ages.changed(`s${index}`, [], on("node1"));
  ages.tick(momentOf(1_000));
  expect(ages.next).toBe(61_000);
  ages.tick(momentOf(61_000));
  expect([ages.of("s299"), ages.next]).toEqual([undefined, undefined]);
});
