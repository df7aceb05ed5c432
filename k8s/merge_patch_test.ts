import { expect, test } from "bun:test";
import fc from "fast-check";
import { type JsonValue, mergePatch } from "./merge_patch.ts";

/** RFC 7386 §2. */
function apply(target: JsonValue, patch: JsonValue): JsonValue {
  if (typeof patch !== "object" || patch === null || Array.isArray(patch)) return patch;
  const isObject = typeof target === "object" && target !== null && !Array.isArray(target);
  const result: { [name: string]: JsonValue } = isObject ? { ...target } : {};
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete result[name];
    else result[name] = apply(result[name] ?? null, value);
  }
  return result;
}

/** As Kubernetes stores it: no null, and no names that are special in JavaScript. */
const stored = fc
  .object({
    key: fc.constantFrom("a", "b", "c"),
    values: [fc.boolean(), fc.integer(), fc.string()],
    maxDepth: 3,
  })
  .map((value) => value as JsonValue);

test("the patch between two objects turns the first into the second", () => {
  fc.assert(
    fc.property(stored, stored, (from, to) => {
      const patch = mergePatch(from, to);
      expect(patch === undefined ? from : apply(from, patch)).toEqual(to);
    }),
  );
});

test("nothing changed: no patch", () => {
  expect(mergePatch({ a: { b: [1] } }, { a: { b: [1] } })).toBeUndefined();
});
