import { isRecord } from "./json_value.ts";
import type { Schema } from "./schema.ts";

/** A field that is not in the schema. */
export interface UnknownField {
  /** `spec.ports[0].foo`. */
  readonly path: string;
  readonly name: string;
  /** The fields that the schema allows at this place. */
  readonly known: readonly string[];
}

/** Fields that every object has, so a CustomResourceDefinition need not list them. */
const objectFields: ReadonlySet<string> = new Set(["apiVersion", "kind", "metadata"]);

/**
 * Removes, in place, the fields that are not in the schema, and returns them in the order found:
 * `fieldValidation=Strict` rejects them and `Warn` warns about them. The root is treated as an object with metadata. A
 * null that the schema does not allow is removed too, without a report, so that a default can replace it.
 */
export function pruneUnknown(object: Record<string, unknown>, schema: Schema): UnknownField[] {
  const unknown: UnknownField[] = [];
  prune(object, { ...schema, "x-kubernetes-embedded-resource": true }, "", unknown);
  return unknown;
}

function prune(value: unknown, schema: Schema, path: string, unknown: UnknownField[]): void {
  if (Array.isArray(value) && schema.items)
    for (const [index, item] of value.entries()) prune(item, schema.items, `${path}[${index}]`, unknown);
  if (!isRecord(value)) return;
  const isResource = schema["x-kubernetes-embedded-resource"] === true;
  const keepsUnknown = schema["x-kubernetes-preserve-unknown-fields"] === true;
  const { properties, additionalProperties } = schema;
  for (const key of Object.keys(value)) {
    const child = path === "" ? key : `${path}.${key}`;
    const property = properties !== undefined && Object.hasOwn(properties, key) ? properties[key] : undefined;
    if (value[key] === undefined) delete value[key];
    else if (property !== undefined) {
      if (value[key] === null && !keepsNull(property)) delete value[key];
      else prune(value[key], property, child, unknown);
    } else if (typeof additionalProperties === "object")
      prune(value[key], additionalProperties, child, unknown);
    else if (!keepsUnknown && additionalProperties !== true && !(isResource && objectFields.has(key))) {
      unknown.push({ path: child, name: key, known: Object.keys(properties ?? {}) });
      delete value[key];
    }
  }
}

function keepsNull(schema: Schema): boolean {
  return schema.nullable === true || schema["x-kubernetes-preserve-unknown-fields"] === true;
}
