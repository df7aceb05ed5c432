/**
 * Objects against Kubernetes' structural schemas: unknown fields, defaults, types, limits.
 *
 * ```ts
 * const unknown = pruneUnknown(object, schema); // [{ path: "spec.foo", name: "foo", known: ["addresses"] }]
 * applyDefaults(object, schema);
 * const problems = findProblems(object, schema, "");
 * ```
 */
export { applyDefaults } from "./defaults.ts";
export { isInIntegerFormat, matchesFormat } from "./formats.ts";
export { isRecord, isTextMap, valueText } from "./json_value.ts";
export {
  annotationsBytesMax,
  dnsLabelPattern,
  isDns1035Label,
  isDnsLabel,
  isDnsSubdomain,
  isLabelValue,
  isQualifiedName,
  nameLengthMax,
} from "./names.ts";
export { nearestName } from "./nearest.ts";
export { pruneUnknown, type UnknownField } from "./prune.ts";
export { Relevance } from "./relevance.ts";
export type { Schema, ValidationRule } from "./schema.ts";
export { findProblems, type SchemaProblem, typeName } from "./validate.ts";
