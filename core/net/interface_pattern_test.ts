import { expect, test } from "bun:test";
import fc from "fast-check";
import { exactInterface, matchesInterface } from "./mod.ts";

const textOf = (...units: string[]) => fc.string({ unit: fc.constantFrom(...units), maxLength: 6 });

test("a pattern matches the same names as its regular expression", () => {
  fc.assert(
    fc.property(textOf("e", "0", ".", "*", "?"), textOf("e", "0", "."), (pattern, name) => {
      const source = pattern.replaceAll(".", "\\.").replaceAll("?", ".").replaceAll("*", ".*");
      expect(matchesInterface([pattern], name)).toBe(new RegExp(`^${source}$`).test(name));
    }),
    { numRuns: 2_000 },
  );
});

test.each(["eth*", "eth?", "eth\\0"])("the exact name %s matches only itself", (name) => {
  expect([name, "eth0"].filter((each) => matchesInterface([exactInterface(name)], each))).toEqual([name]);
});
