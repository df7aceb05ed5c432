import { Relevance, type Schema } from "#core/schema/mod.ts";
import { type FieldError, notSupported, required } from "#k8s/built_in/mod.ts";
import { isRecord } from "../object.ts";

/**
 * Evaluates the `x-kubernetes-validations` of one schema against one value. `before` is the earlier value,
 * for rules that use `oldSelf`.
 */
export type RuleEvaluator = (schema: Schema, value: unknown, before: unknown, path: string) => FieldError[];

const ruled = new Relevance((schema) => schema["x-kubernetes-validations"] !== undefined);

/** Errors after which rules are not evaluated (apiextensions `hasBlockingErr`). */
const blocking: ReadonlySet<string> = new Set([
  "FieldValueNotSupported",
  "FieldValueRequired",
  "FieldValueTooLong",
  "FieldValueTooMany",
  "FieldValueTypeInvalid",
]);

/** The errors of a schema's rules; `errors` are those that the schema itself found. */
export function validateByRules(
  value: unknown,
  schema: Schema,
  path: string,
  errors: readonly FieldError[],
  evaluate: RuleEvaluator,
  before: unknown,
): FieldError[] {
  if (!ruled.has(schema)) return [];
  if (errors.some(({ reason }) => blocking.has(reason))) {
    const why =
      "some validation rules were not checked because the object was invalid; correct the existing errors to complete validation";
    return [{ reason: "FieldValueInvalid", field: "<nil>", message: `Invalid value: "null": ${why}` }];
  }
  const found: FieldError[] = [];
  validateNode(value, schema, path, { found, evaluate }, before);
  return found;
}

interface Run {
  readonly found: FieldError[];
  readonly evaluate: RuleEvaluator;
}

function validateNode(value: unknown, schema: Schema, path: string, run: Run, before: unknown): void {
  if (value === null || value === undefined || !ruled.has(schema)) return;
  if (Array.isArray(value)) validateItems(value, schema, path, run, before);
  else if (isRecord(value)) {
    const old = isRecord(before) ? before : {};
    const { properties = {}, additionalProperties: rest } = schema;
    for (const key of Object.keys(value)) {
      const property = Object.hasOwn(properties, key)
        ? properties[key]
        : typeof rest === "object"
          ? rest
          : undefined;
      if (property !== undefined)
        validateNode(value[key], property, path === "" ? key : `${path}.${key}`, run, old[key]);
    }
  }
  if (schema["x-kubernetes-validations"] !== undefined) {
    run.found.push(...run.evaluate(schema, value, before ?? undefined, path));
  }
}

/** Only list elements with a key have an old value (KEP-2876, "Transition rules"). */
function validateItems(
  value: readonly unknown[],
  schema: Schema,
  path: string,
  run: Run,
  before: unknown,
): void {
  const { items } = schema;
  if (items === undefined) return;
  const keys = schema["x-kubernetes-list-map-keys"];
  const keyOf = (item: unknown) =>
    JSON.stringify(keys?.map((key) => (isRecord(item) ? item[key] : undefined)));
  const old = new Map((keys && Array.isArray(before) ? before : []).map((item) => [keyOf(item), item]));
  for (const [index, item] of value.entries()) {
    validateNode(item, items, `${path}[${index}]`, run, keys && old.get(keyOf(item)));
  }
}

const constrained = new Relevance((schema) => schema.enum !== undefined || schema.mustBeSet !== undefined);

/** The errors of a built-in object: empty required fields and values outside an enum. */
export function validateBuiltIn(value: unknown, schema: Schema, path = ""): FieldError[] {
  const errors: FieldError[] = [];
  check(value, schema, path, errors);
  return errors;
}

function check(value: unknown, schema: Schema, path: string, errors: FieldError[]): void {
  if (value === undefined || !constrained.has(schema)) return;
  if (Array.isArray(value)) {
    const items = schema.items;
    if (items === undefined) return;
    for (const [index, item] of value.entries()) check(item, items, `${path}[${index}]`, errors);
    return;
  }
  if (schema.enum !== undefined && value !== "" && !schema.enum.includes(value)) {
    errors.push(notSupported(path, value, schema.enum));
  }
  if (typeof value !== "object" || value === null) return;
  const fields = value as Record<string, unknown>;
  for (const key of schema.mustBeSet ?? []) {
    if (isEmpty(fields[key])) errors.push(required(child(path, key)));
  }
  for (const [key, property] of constrained.properties(schema))
    check(fields[key], property, child(path, key), errors);
  const { additionalProperties } = schema;
  if (typeof additionalProperties !== "object") return;
  for (const key of Object.keys(fields)) check(fields[key], additionalProperties, child(path, key), errors);
}

function child(path: string, key: string): string {
  return path === "" ? key : `${path}.${key}`;
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === "" || value === 0 || (Array.isArray(value) && value.length === 0);
}
