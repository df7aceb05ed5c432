import { expect, test } from "bun:test";
import { chartStatusName, unappliedValuesView } from "./chart_status.ts";

const namespace = "lb";

test.each([
  ["no Job has ended", { wanted: "a" }, { namespace }],
  ["the Job has succeeded", { wanted: "a", tried: "a" }, undefined],
  ["the Job has failed", { tried: "a", error: "no" }, { namespace, error: "no" }],
  ["failed values are tried again", { wanted: "a", tried: "a", error: "no" }, { namespace, error: "no" }],
  ["other values follow a failure", { wanted: "b", tried: "a", error: "no" }, { namespace }],
  ["a second Job has succeeded after a failure", { tried: "a" }, undefined],
])("the chart's status when %s", (_, data, expected) => {
  expect(unappliedValuesView({ metadata: { name: chartStatusName, namespace }, data })).toEqual(expected);
});
