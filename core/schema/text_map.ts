/**
 * Whether the value can be labels or annotations. A record of valibot is no way to read them: it drops the keys
 * `prototype` and `constructor`, which are valid names.
 */
export function isTextMap(value: unknown): value is Record<string, string> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  for (const name in value) if (typeof (value as Record<string, unknown>)[name] !== "string") return false;
  return true;
}
