import { quote } from "#core/config/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import {
  nearestName,
  type Schema,
  type SchemaProblem,
  typeName,
  type UnknownField,
} from "#core/schema/mod.ts";

/** Why the schema rejects an unknown field: misspelt, in the wrong place, or from another format. */
export function reasonOfUnknown({ path, name, known }: UnknownField, schema: Schema): Reason {
  const nearest = nearestName(name, known);
  if (nearest !== undefined) return reason("schema.unknown-field-near", { field: name, nearest });
  const parent = parentOf(name, schema, "");
  const here = path.slice(0, Math.max(0, path.length - name.length - 1)).replaceAll(/\[\d+\]/g, "[]");
  if (parent !== undefined && parent !== here) {
    return reason("schema.misplaced-field", { field: name, parent: parent || "the object itself" });
  }
  return reason("schema.unknown-field", { field: name, known: known.join(", ") || "none" });
}

/** The path of the first object in the schema that has a field of this name; `spec`, `spec.nodeSelectors[]`. */
function parentOf(name: string, schema: Schema, path: string): string | undefined {
  const properties = schema.properties ?? {};
  if (Object.hasOwn(properties, name)) return path;
  for (const [key, property] of Object.entries(properties)) {
    if (key === "metadata" || key === "status") continue;
    const [inner, suffix] = property.items ? [property.items, "[]"] : [property, ""];
    const found = parentOf(name, inner, `${path === "" ? "" : `${path}.`}${key}${suffix}`);
    if (found !== undefined) return found;
  }
  return undefined;
}

export function reasonOfProblem({ path, rule, value, wanted }: SchemaProblem, kind: string): Reason {
  const params = {
    value: quote(value),
    wanted: Array.isArray(wanted) ? wanted.map(quote).join(", ") : String(wanted),
  };
  switch (rule) {
    case "type":
      if (kind === "BGPAdvertisement" && path.startsWith("spec.peers[") && typeof value === "object") {
        return reason("schema.peer-object");
      }
      return reasonOfType(value, params, path.endsWith(".password"));
    case "required":
      return reason("schema.required");
    case "format":
      if (wanted === "byte") return reason("schema.base64");
      if (wanted !== "int32") return reason("schema.format", params);
      return Number(value) > 0
        ? reason("schema.maximum", { ...params, wanted: 2 ** 31 - 1 })
        : reason("schema.minimum", { ...params, wanted: -(2 ** 31) });
    case "enum":
    case "pattern":
      return reason(`schema.${rule}`, params);
    case "minimum":
    case "exclusiveMinimum":
      return reason("schema.minimum", params);
    case "maximum":
    case "exclusiveMaximum":
      return reason("schema.maximum", params);
    case "minItems":
    case "minProperties":
      return reason("schema.too-short", params);
    case "maxItems":
    case "maxProperties":
      return reason("schema.too-long", params);
    case "minLength":
      return reason("schema.too-short", { ...params, value: [...String(value)].length });
    case "maxLength":
      return reason("schema.too-long", { ...params, value: [...String(value)].length });
    case "uniqueItems":
      return reason("schema.duplicate", params);
    default:
      return reason("schema.other-rule", { ...params, rule });
  }
}

/**
 * In YAML, quotes decide whether `10` and `true` are strings: most values of a wrong type lack quotes or have too many.
 */
function reasonOfType(value: unknown, params: { value: string; wanted: string }, isSecret: boolean): Reason {
  const found = typeName(value);
  const { wanted } = params;
  if (isSecret || typeof value === "object") return reason("schema.type-only", { found, wanted });
  if (wanted === "string") {
    return reason("schema.type-quotes", { ...params, found, quoted: JSON.stringify(String(value)) });
  }
  const isMeant =
    (wanted === "boolean" && /^(true|false)$/.test(String(value))) ||
    (wanted === "integer" && /^-?\d+$/.test(String(value)));
  return isMeant ? reason("schema.type-no-quotes", params) : reason("schema.type", { ...params, found });
}
