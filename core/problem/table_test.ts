import { expect, test } from "bun:test";
import { problemTable } from "./table.ts";

test.each([
  ["out-of-service", "can corrupt volumes", "볼륨이 손상"],
  ["kubectl drain", "local volume", "로컬 볼륨"],
])("every remedy with %s says what it does to volumes", (advice, english, korean) => {
  const rows = Object.values(problemTable).filter(({ remedy }) => remedy.en.includes(advice));
  expect(rows).not.toBeEmpty();
  for (const { remedy } of rows) {
    expect(remedy.en).toContain(english);
    expect(remedy.ko).toContain(korean);
  }
});

test.each(Object.entries(problemTable))("the first sentence of %s fits on a line", (_, { text }) => {
  const [first] = text.en.split(". ");
  const withOrdinaryNames = first.replaceAll(/(?:\b(?:node|router) )?\{\w+\}/gi, "x".repeat(10));
  expect(withOrdinaryNames.length).toBeLessThanOrEqual(112);
});
