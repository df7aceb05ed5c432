import { expect, test } from "bun:test";
import { needsHelm } from "../helm/mod.ts";
import { factsOfTree } from "./facts/mod.ts";
import { lostFacts } from "./recordings.ts";
import { todaysTree } from "./release.ts";

for (const [subject, collect] of Object.entries(factsOfTree)) {
  const needs = subject === "chart" ? needsHelm : "";
  test.skipIf(needs !== "")(`the program keeps the released ${subject}${needs}`, async () => {
    expect(lostFacts(subject, await collect(todaysTree))).toEqual([]);
  });
}
