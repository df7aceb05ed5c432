import { expect, test } from "bun:test";
import fc from "fast-check";
import { compareNames } from "./order.ts";

test("numbers within names count by their value", () => {
  const names = [
    "edge",
    "edge-1",
    "edge-1-b",
    "edge-2",
    "edge-10",
    "edge-19",
    "edge-100",
    "edge-a",
    "edge2",
    "f",
  ];
  expect(names.toReversed().sort(compareNames)).toEqual(names);
});

test("the order of names is total", () => {
  const name = fc.string({ unit: fc.constantFrom(..."ab-/0129"), maxLength: 5 });
  fc.assert(
    fc.property(name, name, name, (...names) => {
      const [a, b, c] = names.sort(compareNames);
      expect([compareNames(a, b), compareNames(b, c), compareNames(a, c)].every((order) => order <= 0)).toBe(
        true,
      );
      expect(compareNames(b, a) === 0).toBe(a === b);
    }),
    { numRuns: 5_000, seed: 1 },
  );
});
