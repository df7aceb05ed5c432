import { expect, test } from "bun:test";
import { fillTemplate } from "./template.ts";

test.each([
  ["node {node} answers", { node: "node3" }, "node3 answers"],
  ["node {node} answers", { node: "k8s-node-3" }, "k8s-node-3 answers"],
  ["node {node} answers", { node: "alpha" }, "node alpha answers"],
  ["Router {name}", { name: "router" }, "router"],
  ["라우터 {name}", { name: "router" }, "router"],
  ["Router {name}", { name: "core-1" }, "Router core-1"],
  ["node {node} answers", {}, "node {node} answers"],
  ["{count} nodes", { count: 0 }, "0 nodes"],
])("a noun is not doubled: %s with %j", (template, values, text) => {
  expect(fillTemplate(template, values)).toBe(text);
});

test("a time of ours is written for people, and a user's value is quoted unchanged", () => {
  const time = "2026-03-01T10:15:30Z";
  expect(fillTemplate("until {until}", { until: time })).toBe("until 2026-03-01 10:15:30 UTC");
  expect(fillTemplate('"{value}" is not allowed', { value: time })).toBe(`"${time}" is not allowed`);
});

test("a value is quoted for a shell in a command, and only there", () => {
  const template = "Pod {pod} waits. Run: `kubectl delete pod {pod} -n {namespace}`";
  expect(fillTemplate(template, { pod: "a; b" })).toBe(
    "Pod a; b waits. Run: kubectl delete pod 'a; b' -n {namespace}",
  );
});
