/** Creates and applies JSON merge patches (RFC 7386). */
export type Json = null | boolean | number | string | Json[] | { [name: string]: Json };
type Fields = { [name: string]: Json };

/**
 * The JSON merge patch (RFC 7386) that turns `from` into `to`; undefined if they are equal. A patch cannot set a null
 * inside `to`: it removes the field, which means the same to Kubernetes.
 */
export function mergePatch(from: Json, to: Json): Json | undefined {
  if (Bun.deepEquals(from, to)) return undefined;
  if (!isFields(from) || !isFields(to)) return to;
  const patch: Fields = {};
  for (const [name, value] of Object.entries(from)) {
    if (name in to) continue;
    // Labels and annotations are removed one by one, because others may have added entries that the user has not seen.
    const isShared = (name === "annotations" || name === "labels") && isFields(value);
    patch[name] = isShared ? (mergePatch(value, {}) ?? {}) : null;
  }
  for (const [name, value] of Object.entries(to)) {
    const change = name in from ? mergePatch(from[name] ?? null, value) : value;
    if (change !== undefined) patch[name] = change;
  }
  return patch;
}

/** Applies a JSON merge patch to a value. */
export function patched(value: Json, patch: Json): Json {
  if (!isFields(patch)) return patch;
  const fields = new Map(isFields(value) ? Object.entries(value) : []);
  for (const [name, change] of Object.entries(patch)) {
    if (change === null) fields.delete(name);
    else fields.set(name, patched(fields.get(name) ?? null, change));
  }
  return Object.fromEntries(fields);
}

/** Whether the value is a JSON object. */
export function isFields(value: Json): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
