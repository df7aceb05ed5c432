import * as v from "valibot";
import { isTextMap } from "#core/schema/mod.ts";

type Check = (value: unknown) => boolean;
type Part = v.GenericSchema;
type Simple =
  | v.StringSchema<undefined>
  | v.NumberSchema<undefined>
  | v.BooleanSchema<undefined>
  | v.PicklistSchema<v.PicklistOptions, undefined>
  | v.NullishSchema<Part, undefined>
  | v.ArraySchema<Part, undefined>
  | v.ObjectSchema<Record<string, Part>, undefined>;

const validTextMap = v.custom<Record<string, string>>(() => true);
/** Finds the key for the error. */
const invalidTextMap = v.record(v.string(), v.string());
/** Labels and annotations. Unlike `v.record`, it keeps the object as it is. */
export const textMapSchema = v.lazy((value) => (isTextMap(value) ? validTextMap : invalidTextMap));

/**
 * Like `v.is` for parsed JSON, but without a copy of the value and a result object for each field. The schema is compiled
 * to one expression, because `value.spec` is much faster than `value[name]` in a loop.
 */
export function conformsTo(schema: Part): Check {
  const helpers: Check[] = [];
  const test = expressionOf(schema, "value", helpers);
  return new Function("helpers", `return (value) => ${test};`)(helpers) as Check;
}

/** JavaScript that is true if the expression `value` matches the schema. It may call `helpers`. */
function expressionOf(schema: Part, value: string, helpers: Check[]): string {
  const call = (check: Check): string => `helpers[${helpers.push(check) - 1}](${value})`;
  const simple = "pipe" in schema ? undefined : (schema as Simple);
  switch (simple?.type) {
    case "string":
    case "number":
    case "boolean":
      return `typeof ${value} === "${simple.type}"`;
    case "picklist":
      return call((each) => simple.options.includes(each as string));
    case "nullish":
      return `(${value} == null || ${expressionOf(simple.wrapped, value, helpers)})`;
    case "array":
      return `(Array.isArray(${value}) && ${value}.every(helpers[${helpers.push(conformsTo(simple.item)) - 1}]))`;
    case "object": {
      const fields = Object.entries(simple.entries).map(([name, entry]) =>
        expressionOf(entry, `${value}[${JSON.stringify(name)}]`, helpers),
      );
      const isObject = `typeof ${value} === "object" && ${value} !== null && !Array.isArray(${value})`;
      return `(${[isObject, ...fields].join(" && ")})`;
    }
    default:
      return call(schema === textMapSchema ? isTextMap : (each) => v.is(schema, each));
  }
}
