/**
 * The server's use of schemas, in addition to `#core/schema`: Go-like decoding, the rules of built-in kinds,
 * and errors worded like a real server's.
 *
 * ```ts
 * const errors = validateValue(object, schema, "");
 * ```
 */
export { applyDefaults, pruneUnknown, type Schema, type ValidationRule } from "#core/schema/mod.ts";
export { builtInSchema } from "#k8s/built_in/mod.ts";
export { decodeAsGoType, goName } from "./go_types.ts";
export { type RuleEvaluator, validateBuiltIn } from "./rules.ts";
export { validateValue } from "./validate.ts";
