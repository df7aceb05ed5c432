import { expect, test } from "bun:test";
import { words } from "#server/mod.ts";
import { forecastLines } from "./forecast_lines.ts";

const cost = (cause, seconds, service) => ({
  cause,
  seconds,
  length: "minute",
  count: 1,
  services: [service],
});
const forecast = {
  isSingleNode: false,
  nodes: [
    {
      node: "node1",
      length: "minutes",
      costs: [
        cost("only-pods", 355, "default/mail"),
        cost("dead-pods", 55, "default/web"),
        cost("takeover-waits", 14, "default/dns"),
      ],
    },
  ],
};
const textWithout = (unreported) => forecastLines(forecast, { unreported }, words("en")).join("\n");

test("with the reports of all speakers, the forecast recommends the settings that are missing", () => {
  const text = textWithout([]);
  expect(text).toContain("profile=recommended");
  expect(text).toContain("The wait keeps connections through a short fault");
  expect(text).not.toContain("not known");
});

test("without a speaker's report, the forecast says so and only has the remedies that need no report", () => {
  const text = textWithout(["node2"]);
  expect(text).toContain("their settings are not known");
  expect(text.split("\n").filter((line) => line.includes("Remedy"))).toEqual([
    `  Remedy: ${words("en").t("forecast.remedy.only-pods")}`,
  ]);
});

test("in safe mode, the forecast does not recommend the settings that safe mode overrides", () => {
  const lines = forecastLines({ ...forecast, isSafeMode: true }, { unreported: [] }, words("en"));
  expect(lines.filter((line) => line.includes("Remedy"))).toEqual([
    `  Remedy: ${words("en").t("forecast.remedy.only-pods")}`,
  ]);
});

test("a remedy that is already applied is left out, and its cause is still shown", () => {
  const costs = [{ ...cost("dead-pods", 55, "default/web"), isRemedyInUse: true }];
  const nodes = [{ node: "node1", length: "minute", costs }];
  const text = forecastLines({ ...forecast, nodes }, { unreported: [] }, words("en")).join("\n");
  expect(text).toContain("default/web is down for about 55 s");
  expect(text).not.toContain("Remedy");
});

test("where the speakers avoid the only server's Pods, the forecast neither blames nor moves them", () => {
  const costs = [
    { cause: "only-api-server", length: "until-back", count: 0, services: [], avoidsDeadPods: true },
  ];
  const nodes = [{ node: "node1", length: "until-back", costs }];
  const text = forecastLines({ ...forecast, nodes }, { unreported: [] }, words("en")).join("\n");
  expect(text).toContain("no Pod is replaced, and new Services get no address until the node is back");
  expect(text).toContain("Remedy: Run three control plane nodes.\n");
});
