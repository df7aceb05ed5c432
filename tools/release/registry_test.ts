import { expect, test } from "bun:test";
import { parseChartPath, parseRegistry } from "./registry.ts";

test.each(["registry.example.com/team", "192.0.2.1:5000/a/b-c", "localhost/x_y", "registry:5000"])(
  "--registry %s is accepted",
  (text) => expect(parseRegistry(text)).toBe(text),
);

test.each([
  "",
  "team/lab",
  "https://registry.example.com/team",
  "oci://registry.example.com",
  "registry.example.com/Team",
  "registry.example.com/team/",
  "registry.example.com/team:1.0",
])("--registry %j is refused", (text) => expect(() => parseRegistry(text)).toThrow("allowed is HOST/PATH"));

test.each(["metallb", "charts/metallb", "metallb-chart", "metallb-ts/chart"])(
  "--chart-path %s is accepted",
  (text) => expect(parseChartPath(text)).toBe(text),
);

test.each([
  "",
  "/metallb",
  "charts/",
  "../metallb",
  "Charts/metallb",
  "metallb:1.0",
  "oci://example.com/metallb",
])("--chart-path %j is refused", (text) =>
  expect(() => parseChartPath(text)).toThrow("allowed is a path below --registry"),
);
