/**
 * Whether the value can be labels or annotations. A record of valibot is no way to read them: it drops the keys
 * `prototype` and `constructor`, which are valid names.
 */
export function isTextMap(value: unknown): value is Record<string, string> {
  if (!isRecord(value)) return false;
  for (const name in value) if (typeof value[name] !== "string") return false;
  return true;
}

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Any JSON value as text. `String()` hides an object's content, and throws if it has a field "toString". */
export function valueText(value: unknown): string {
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}
