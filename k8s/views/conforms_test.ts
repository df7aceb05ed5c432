import { expect, test } from "bun:test";
import fc from "fast-check";
import * as v from "valibot";
import { conformsTo } from "./conforms.ts";

const leaves = [
  v.string(),
  v.number(),
  v.boolean(),
  v.picklist(["a", "b"]),
  v.pipe(v.string(), v.minLength(1)),
];
const { schema: schemas } = fc.letrec<{ schema: v.GenericSchema }>((tie) => ({
  schema: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom(...leaves),
    tie("schema").map((inner) => v.nullish(inner)),
    tie("schema").map((inner) => v.array(inner)),
    tie("schema").map((inner) => v.record(v.string(), inner)),
    tie("schema").map((inner) => v.object({ a: inner })),
  ),
}));
const { value: values } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom("a", "", 1, true, null),
    fc.array(tie("value"), { maxLength: 2 }),
    fc.dictionary(fc.constantFrom("a", "b"), tie("value")),
  ),
}));

test("conformsTo() agrees with valibot, except that an array is no object", () => {
  fc.assert(
    fc.property(schemas, values, (schema, value) => {
      const conforms = conformsTo(schema)(value);
      if (conforms || !JSON.stringify(value).includes("[")) expect(conforms).toBe(v.is(schema, value));
    }),
    { numRuns: 5_000 },
  );
  expect([conformsTo(v.array(v.string()))(["a"]), conformsTo(v.object({}))([])]).toEqual([true, false]);
});
