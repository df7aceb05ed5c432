import { expect, test } from "bun:test";
import { isEqual } from "./mod.ts";

test.each([
  [{}, { constructor: "a label" }, false],
  [{ zone: undefined }, { zone: "a" }, false],
  [{ zone: undefined }, {}, true],
])("%j and %j: %p", (a, b, expected) => {
  expect([isEqual(a, b), isEqual(b, a)]).toEqual([expected, expected]);
});
