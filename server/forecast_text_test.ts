import { expect, test } from "bun:test";
import { forecastText } from "./forecast_text.ts";
import { words as wordsIn } from "./i18n/mod.ts";

const words = wordsIn("en");
const failover = (count = 2) => ({ cause: "failover", length: "second", seconds: 1, count, services: [] });
const alone = (excluded?: object[]) => ({
  cause: "only-announcer",
  count: 1,
  services: ["default/web"],
  excluded,
});
const textOf = (costsByNode: object, rest = {}) => {
  const nodes = Object.entries(costsByNode).map(([node, costs]) => ({ node, length: "second", costs }));
  return forecastText({ isSingleNode: false, nodes, ...rest }, words);
};
const labelsOf = ({ rows }) =>
  rows.map(({ nodes, others, lines }) => `${[...nodes, others ?? []].flat().join(" ")}: ${lines.length}`);

test("a line that every node has is said once, before the exceptions", () => {
  expect(labelsOf(textOf({ a: [failover()], b: [failover()] }))).toEqual(["any node: 1"]);
  const text = textOf({ a: [failover()], b: [alone(), failover()], c: [failover()] });
  expect(labelsOf(text)).toEqual(["any node: 1", "b: 1"]);
});

test("the nodes besides an exception share one row", () => {
  const text = textOf({ a: [failover(3)], b: [alone(), failover()], c: [failover(3)] });
  expect(labelsOf(text)).toEqual(["b: 2", "any other node: 1"]);
});

test("it does not speak of any node if the failure of some costs nothing", () => {
  const text = textOf({ a: [failover()], b: [failover()] }, { unaffectedCount: 1 });
  expect(labelsOf(text)).toEqual(["a b: 1"]);
});

test("each reason that keeps nodes out has its own remedy", () => {
  const excluded = [
    { code: "announce.node-excluded", nodes: "b, c" },
    { code: "announce.about-to", nodes: "d" },
  ];
  expect(textOf({ a: [alone(excluded)] }).remedies.map(({ text }) => text)).toEqual([
    expect.stringContaining("exclude-from-external-load-balancers from b, c"),
    "metallb explain shows what keeps d from announcing the Service.",
  ]);
});

test("safe mode gets no remedy that recommends a setting", () => {
  const costs = { a: [{ cause: "takeover-waits", seconds: 6, count: 1, services: ["default/web"] }] };
  expect(textOf(costs).remedies).toHaveLength(1);
  expect(textOf(costs, { isSafeMode: true }).remedies).toEqual([]);
});
