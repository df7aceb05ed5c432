/** Creates and applies JSON merge patches (RFC 7386). */
export type JsonValue = null | boolean | number | string | JsonValue[] | { [name: string]: JsonValue };
type Fields = { [name: string]: JsonValue };

/**
 * The JSON merge patch (RFC 7386) that turns `from` into `to`; undefined if they are equal. A patch cannot set a null
 * inside `to`: it removes the field, which means the same to Kubernetes.
 *
 * With `repeatsAll`, the patch also has the fields that are unchanged, so that it is right even if `from` is out of date.
 */
export function mergePatch(from: JsonValue, to: JsonValue, repeatsAll = false): JsonValue | undefined {
  if (!repeatsAll && Bun.deepEquals(from, to)) return undefined;
  if (!isFields(from) || !isFields(to)) return to;
  const patch: Fields = {};
  for (const [name, value] of Object.entries(from)) {
    if (to[name] !== undefined) continue;
    // Labels and annotations are removed one by one, because others may have added entries that the user has not seen.
    const isShared = (name === "annotations" || name === "labels") && isFields(value);
    patch[name] = isShared ? (mergePatch(value, {}) ?? {}) : null;
  }
  for (const [name, value] of Object.entries(to)) {
    const change = name in from ? mergePatch(from[name] ?? null, value, repeatsAll) : value;
    if (change !== undefined) patch[name] = change;
  }
  return patch;
}

/** Applies a JSON merge patch to a value. */
export function patched(value: JsonValue, patch: JsonValue): JsonValue {
  if (!isFields(patch)) return patch;
  const fields = new Map(isFields(value) ? Object.entries(value) : []);
  for (const [name, change] of Object.entries(patch)) {
    if (change === null) fields.delete(name);
    else fields.set(name, patched(fields.get(name) ?? null, change));
  }
  return Object.fromEntries(fields);
}

/** Whether the value is a JSON object. */
export function isFields(value: JsonValue): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
