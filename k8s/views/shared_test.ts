import { expect, test } from "bun:test";
import { sharedValue } from "./shared.ts";

test("a large value is shared, and is released after a few edits", () => {
  const version = (edit: number) => sharedValue([edit, "x".repeat(300_000)]);
  const first = version(0);
  expect(version(0) === first).toBe(true);
  for (let edit = 1; edit <= 5; edit++) version(edit);
  expect(version(0) === first).toBe(false);
});
