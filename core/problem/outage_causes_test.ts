import { expect, test } from "bun:test";
import { outageCauses } from "./outage_causes.ts";
import { problemTable } from "./table.ts";

test("every problem that can cause an outage has a short form for the headline", () => {
  const missing = Object.entries(problemTable)
    .filter(([_, { effect, explains }]) => !["none", "partial"].includes(effect) || explains.length > 0)
    .filter(([code]) => !(code in outageCauses));
  expect(missing.map(([code]) => code)).toEqual([]);
});

test.each(Object.entries(outageCauses))("the short form of %s is one short clause", (code, { en, ko }) => {
  expect(en).toMatch(/^[^.:;]{1,52}$/);
  expect(ko).toMatch(/^[^.:;]+ 때문입니다$/);
  for (const name of `${en} ${ko}`.match(/\{\w+\}/g) ?? [])
    expect(problemTable[code].text.en).toContain(name);
});
