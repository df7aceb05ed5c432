import { expect, test } from "bun:test";
import { lineDiff } from "./line_diff.ts";

const lines = (count: number, prefix: string): string =>
  Array.from({ length: count }, (_, index) => `${prefix}${index}\n`).join("");

test("a small change in a long text marks only its lines", () => {
  const before = lines(10_000, "a");
  const changed = lineDiff(before, before.replace("a7\n", "").replace("a9000\n", "b\n"));
  expect(changed.filter(({ is }) => is !== "same")).toEqual([
    { text: "a7", is: "removed" },
    { text: "a9000", is: "removed" },
    { text: "b", is: "added" },
  ]);
});

test.each([
  ["", lines(1_000, "b")],
  [lines(1_000, "a"), ""],
  [`start\n${lines(1_000, "a")}end\n`, `start\n${lines(900, "b")}end\n`],
  ["a\n".repeat(1_000), "a\n".repeat(2_000)],
])("both texts can be read from the diff of large change %#", (before, after) => {
  const without = (leftOut: string): string =>
    lineDiff(before, after)
      .flatMap(({ text, is }) => (is === leftOut ? [] : `${text}\n`))
      .join("");
  expect([without("added"), without("removed")]).toEqual([before, after]);
});
