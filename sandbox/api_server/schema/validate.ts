import { findProblems, type Schema, type SchemaProblem, typeName } from "#core/schema/mod.ts";
import {
  duplicate,
  type FieldError,
  invalid,
  notSupported,
  required,
  tooLong,
  tooMany,
  typeInvalid,
} from "#k8s/built_in/mod.ts";
import { type RuleEvaluator, validateByRules } from "./rules.ts";

/** The errors of a custom resource by its structural schema, worded like a real server's. */
export function validateValue(
  value: unknown,
  schema: Schema,
  path: string,
  evaluateRules?: RuleEvaluator,
  before?: unknown,
): FieldError[] {
  const errors = findProblems(value, schema, path).map(fieldError);
  if (evaluateRules === undefined) return errors;
  return [...errors, ...validateByRules(value, schema, path, errors, evaluateRules, before)];
}

function fieldError({ path, rule, value, wanted }: SchemaProblem): FieldError {
  const fail = (detail: string) => invalid(path, value, `${path} in body ${detail}`);
  switch (rule) {
    case "type": {
      const found = typeName(value);
      return typeInvalid(path, found, `${path} in body must be of type ${wanted}: "${found}"`);
    }
    case "format":
      return fail(`must be of type ${wanted}: ${JSON.stringify(value)}`);
    case "enum":
      return notSupported(path, value, wanted as unknown[]);
    case "required":
      return required(path);
    case "pattern":
      return fail(`should match '${wanted}'`);
    case "minLength":
      return fail(`should be at least ${wanted} chars long`);
    case "maxLength":
      return tooLong(path, wanted as number);
    case "minimum":
      return fail(`should be greater than or equal to ${wanted}`);
    case "exclusiveMinimum":
      return fail(`should be greater than ${wanted}`);
    case "maximum":
      return fail(`should be less than or equal to ${wanted}`);
    case "exclusiveMaximum":
      return fail(`should be less than ${wanted}`);
    case "multipleOf":
      return fail(`should be a multiple of ${wanted}`);
    case "minItems":
      return fail(`should have at least ${wanted} items`);
    case "minProperties":
      return fail(`should have at least ${wanted} properties`);
    case "maxItems":
    case "maxProperties":
      return tooMany(path, value as number, wanted as number);
    case "uniqueItems":
      return duplicate(path, value);
    case "anyOf":
      return invalid(path, value, `"${path}" must validate at least one schema (anyOf)`);
    case "oneOf": {
      const found = wanted === 0 ? "Found none valid" : `Found ${wanted} valid alternatives`;
      return invalid(path, value, `"${path}" must validate one and only one schema (oneOf). ${found}`);
    }
    case "not":
      return invalid(path, value, `"${path}" must not validate the schema (not)`);
  }
}
