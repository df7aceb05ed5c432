import { expect, test } from "bun:test";
import { DerivedRows } from "./derived_rows.ts";

test("DerivedRows builds a row once after its changes, and keeps its place", () => {
  const values = new Map(Object.entries({ a: 1, b: 2, c: 3, d: 4 }));
  const built: string[] = [];
  const rows = new DerivedRows((address) => {
    built.push(address);
    return values.get(address);
  });
  for (const address of values.keys()) rows.touch(address);
  expect(rows.list()).toEqual([1, 2, 3, 4]);
  built.length = 0;
  values.set("a", 10).delete("b");
  for (const address of ["a", "a", "b", "c"]) rows.touch(address);
  rows.remove("c");
  expect(rows.list()).toEqual([10, 4]);
  expect(built).toEqual(["a", "b"]);
});
