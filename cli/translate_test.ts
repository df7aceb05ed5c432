import { expect, test } from "bun:test";
import { translator } from "./translate.ts";

test.each([
  [0, "a.yaml: 0 warnings"],
  [1, "a.yaml: 1 warning"],
  [2, "a.yaml: 2 warnings"],
])("a count of %d chooses the form of its noun", (count, expected) => {
  const texts = {
    en: { found: "{file}: {count warning|warnings}" },
    ko: { found: "{file}: 경고 {count}개" },
  };
  expect(translator(texts, {})("found", { file: "a.yaml", count })).toBe(expected);
});
