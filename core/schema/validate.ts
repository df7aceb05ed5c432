import { isEqual } from "#core/equal/mod.ts";
import { isInIntegerFormat, matchesFormat } from "./formats.ts";
import { isRecord } from "./json_value.ts";
import type { Schema } from "./schema.ts";

/** The schema keyword that a value violates. */
export type BrokenRule =
  | "type"
  | "format"
  | "enum"
  | "required"
  | "pattern"
  | "minLength"
  | "maxLength"
  | "minimum"
  | "exclusiveMinimum"
  | "maximum"
  | "exclusiveMaximum"
  | "multipleOf"
  | "minItems"
  | "maxItems"
  | "uniqueItems"
  | "minProperties"
  | "maxProperties"
  | "anyOf"
  | "oneOf"
  | "not";

export interface SchemaProblem {
  /** `spec.addresses[0]`; empty for the whole value. */
  readonly path: string;
  readonly rule: BrokenRule;
  /** The actual value; for limits of counts (items, properties) the count. */
  readonly value: unknown;
  /**
   * The value of the keyword: the type, the limit, the pattern, the allowed values; for `oneOf` the number of matching
   * branches.
   */
  readonly wanted: unknown;
}

/** Checks a value against its structural schema, without the schema's rules in CEL. */
export function findProblems(value: unknown, schema: Schema, path: string): SchemaProblem[] {
  const problems: SchemaProblem[] = [];
  check(value, schema, path, (at, rule, found, wanted) =>
    problems.push({ path: at, rule, value: found, wanted }),
  );
  return problems;
}

type Report = (path: string, rule: BrokenRule, value: unknown, wanted: unknown) => void;

function check(value: unknown, schema: Schema, path: string, report: Report): void {
  if (value === null && schema.nullable === true) return;
  const wanted = wantedType(value, schema);
  if (wanted !== undefined) {
    report(path, "type", value, wanted);
    return;
  }
  if (schema.enum !== undefined && !schema.enum.some((allowed) => isEqual(allowed, value))) {
    report(path, "enum", value, schema.enum);
  }
  if (typeof value === "string") checkString(value, schema, path, report);
  else if (typeof value === "number") checkNumber(value, schema, path, report);
  else if (Array.isArray(value)) checkArray(value, schema, path, report);
  else if (isRecord(value)) checkObject(value, schema, path, report);
  checkCombinations(value, schema, path, report);
}

/** The type that the schema requires, if the value has another one. */
function wantedType(value: unknown, schema: Schema): string | undefined {
  const actual = typeName(value);
  if (schema["x-kubernetes-int-or-string"] === true) {
    return actual === "integer" || actual === "string" ? undefined : "integer,string";
  }
  const expected = schema.type;
  if (expected === undefined || expected === actual) return undefined;
  return expected === "number" && actual === "integer" ? undefined : expected;
}

/** The type of a JSON value, as named in schemas. */
export function typeName(value: unknown): string {
  if (value === null || value === undefined) return "null";
  if (Array.isArray(value)) return "array";
  if (typeof value === "number") return Number.isInteger(value) ? "integer" : "number";
  return typeof value;
}

function checkString(value: string, schema: Schema, path: string, report: Report): void {
  const { minLength, maxLength, pattern, format } = schema;
  const length = minLength === undefined && maxLength === undefined ? 0 : [...value].length;
  if (minLength !== undefined && length < minLength) report(path, "minLength", value, minLength);
  if (maxLength !== undefined && length > maxLength) report(path, "maxLength", value, maxLength);
  if (pattern !== undefined && !compiled(pattern).test(value)) report(path, "pattern", value, pattern);
  if (format !== undefined && !matchesFormat(format, value)) report(path, "format", value, format);
}

function checkNumber(value: number, schema: Schema, path: string, report: Report): void {
  const { minimum = -Infinity, maximum = Infinity, multipleOf } = schema;
  if (schema.type === "integer" && !isInIntegerFormat(schema.format, value)) {
    report(path, "format", value, schema.format ?? "integer");
  }
  if (schema.exclusiveMinimum && value <= minimum) report(path, "exclusiveMinimum", value, minimum);
  else if (value < minimum) report(path, "minimum", value, minimum);
  if (schema.exclusiveMaximum && value >= maximum) report(path, "exclusiveMaximum", value, maximum);
  else if (value > maximum) report(path, "maximum", value, maximum);
  if (multipleOf !== undefined && !Number.isInteger(value / multipleOf)) {
    report(path, "multipleOf", value, multipleOf);
  }
}

function checkArray(value: unknown[], schema: Schema, path: string, report: Report): void {
  const { minItems, maxItems, items } = schema;
  if (minItems !== undefined && value.length < minItems) report(path, "minItems", value.length, minItems);
  if (maxItems !== undefined && value.length > maxItems) report(path, "maxItems", value.length, maxItems);
  checkUnique(value, schema, path, report);
  if (items === undefined) return;
  for (const [index, item] of value.entries()) check(item, items, `${path}[${index}]`, report);
}

function checkUnique(value: unknown[], schema: Schema, path: string, report: Report): void {
  const keys = schema["x-kubernetes-list-map-keys"];
  const isSet = schema["x-kubernetes-list-type"] === "set" || schema.uniqueItems === true;
  if (!isSet && (schema["x-kubernetes-list-type"] !== "map" || keys === undefined)) return;
  const seen = new Set<string>();
  for (const [index, item] of value.entries()) {
    const identity = isSet || keys === undefined ? item : keyOf(item, keys);
    const text = JSON.stringify(identity) ?? "null";
    if (seen.has(text)) report(`${path}[${index}]`, "uniqueItems", identity, true);
    seen.add(text);
  }
}

function keyOf(item: unknown, keys: readonly string[]): Record<string, unknown> {
  const fields = typeof item === "object" && item !== null ? (item as Record<string, unknown>) : {};
  return Object.fromEntries(keys.filter((key) => key in fields).map((key) => [key, fields[key]]));
}

function checkObject(value: Record<string, unknown>, schema: Schema, path: string, report: Report): void {
  const { properties, additionalProperties, minProperties, maxProperties } = schema;
  const child = (key: string) => (path === "" ? key : `${path}.${key}`);
  for (const key of schema.required ?? []) {
    if (!Object.hasOwn(value, key) || value[key] === undefined)
      report(child(key), "required", undefined, true);
  }
  // In JSON an undefined member does not exist.
  const keys = Object.keys(value).filter((key) => value[key] !== undefined);
  if (minProperties !== undefined && keys.length < minProperties) {
    report(path, "minProperties", keys.length, minProperties);
  }
  if (maxProperties !== undefined && keys.length > maxProperties) {
    report(path, "maxProperties", keys.length, maxProperties);
  }
  for (const key of keys) {
    const property = properties !== undefined && Object.hasOwn(properties, key) ? properties[key] : undefined;
    const rest = typeof additionalProperties === "object" ? additionalProperties : undefined;
    const schemaOfKey = property ?? rest;
    if (schemaOfKey !== undefined) check(value[key], schemaOfKey, child(key), report);
  }
}

function checkCombinations(value: unknown, schema: Schema, path: string, report: Report): void {
  const isValid = (branch: Schema) => findProblems(value, branch, path).length === 0;
  for (const branch of schema.allOf ?? []) check(value, branch, path, report);
  if (schema.anyOf !== undefined && !schema.anyOf.some(isValid)) report(path, "anyOf", value, undefined);
  const valid = schema.oneOf?.filter(isValid).length;
  if (valid !== undefined && valid !== 1) report(path, "oneOf", value, valid);
  if (schema.not !== undefined && isValid(schema.not)) report(path, "not", value, undefined);
}

const patterns = new Map<string, RegExp>();

/**
 * Patterns are Go's RE2; the subset that CRDs use means the same here. A pattern that does not compile accepts
 * everything.
 */
function compiled(pattern: string): RegExp {
  return patterns.getOrInsertComputed(pattern, () => compile(pattern, "u") ?? compile(pattern, "") ?? /(?:)/);
}

function compile(pattern: string, flags: string): RegExp | undefined {
  try {
    return new RegExp(pattern, flags);
  } catch {
    return undefined;
  }
}
