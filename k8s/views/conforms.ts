import * as v from "valibot";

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

/** Like `v.is` for parsed JSON, but without a copy of the value and a result object for each field. */
export function conformsTo(schema: Part): Check {
  const simple = "pipe" in schema ? undefined : (schema as Simple);
  switch (simple?.type) {
    case "string":
      return (value) => typeof value === "string";
    case "number":
      return (value) => typeof value === "number";
    case "boolean":
      return (value) => typeof value === "boolean";
    case "picklist":
      return (value) => simple.options.includes(value as string);
    case "nullish": {
      const isValid = conformsTo(simple.wrapped);
      return (value) => value === undefined || value === null || isValid(value);
    }
    case "array": {
      const isItem = conformsTo(simple.item);
      return (value) => Array.isArray(value) && value.every(isItem);
    }
    case "object":
      return objectOf(simple.entries);
    default:
      return (value) => v.is(schema, value);
  }
}

function objectOf(entries: Record<string, Part>): Check {
  const fields = Object.entries(entries).map(([name, entry]) => ({ name, isValid: conformsTo(entry) }));
  return (value) => {
    if (!isObject(value)) return false;
    for (const { name, isValid } of fields) if (!isValid(value[name])) return false;
    return true;
  };
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
