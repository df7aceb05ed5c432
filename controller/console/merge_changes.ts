/**
 * Merges a user's edit with what others wrote since the user opened the object. A field is a value or a whole list, as
 * in a merge patch. The version that was opened travels with the form as a digest of each field: it is small, and has
 * no password.
 */
import { isFields, type JsonValue } from "#k8s/mod.ts";

type Value = JsonValue | undefined;

export interface Merged {
  /** The merged value. A field with a conflict has the user's value. */
  value: Value;
  /** The fields that both changed, to different values, with what is stored now. */
  conflicts: { keys: string[]; stored: Value }[];
  /** The opened version, in which the user has now seen those fields. */
  opened: Value;
}

/** Replaces each field's value by its digest, and keeps the nesting. The salt is the object's uid. */
export function digests(value: Value, salt: string): Value {
  if (value === undefined || value === null) return undefined;
  if (!isFields(value)) {
    return new Bun.CryptoHasher("sha256", salt)
      .update(JSON.stringify(value, inOrder))
      .digest("hex")
      .slice(0, 16);
  }
  return fieldsOf(Object.entries(value).map(([key, field]) => [key, digests(field, salt)]));
}

/** A three-way merge. `opened` has the {@link digests} of the version that the user opened, and `stored` is the current one. */
export function mergeChanges(
  opened: Value,
  edited: Value,
  stored: Value,
  salt: string,
  keys: string[] = [],
): Merged {
  const [mine, theirs] = [digests(edited, salt), digests(stored, salt)];
  if (Bun.deepEquals(mine, opened) || Bun.deepEquals(mine, theirs))
    return { value: stored, conflicts: [], opened };
  if (Bun.deepEquals(theirs, opened)) return { value: edited, conflicts: [], opened };
  const all = [opened, edited, stored].map((value) => value ?? {});
  if (!all.every(isFields)) return { value: edited, conflicts: [{ keys, stored }], opened: theirs };
  const parts = [...new Set(all.flatMap(Object.keys))].map((key) => {
    const [was, own, now] = all.map((fields) => (Object.hasOwn(fields, key) ? fields[key] : undefined));
    return { key, ...mergeChanges(was, own, now, salt, [...keys, key]) };
  });
  const value = fieldsOf(parts.map(({ key, value }) => [key, value]));
  const isRemoved = Object.keys(value).length === 0 && !(edited && stored);
  return {
    value: isRemoved ? undefined : value,
    conflicts: parts.flatMap(({ conflicts }) => conflicts),
    opened: fieldsOf(parts.map(({ key, opened }) => [key, opened])),
  };
}

/** Every field that others changed, added or removed. */
export function changedSince(
  opened: Value,
  stored: Value,
  salt: string,
  keys: string[] = [],
): Merged["conflicts"] {
  const [was, now] = [opened ?? {}, stored ?? {}];
  if (!isFields(was) || !isFields(now))
    return Bun.deepEquals(opened, digests(stored, salt)) ? [] : [{ keys, stored }];
  return Object.keys({ ...was, ...now }).flatMap((key) =>
    changedSince(was[key], now[key], salt, [...keys, key]),
  );
}

function fieldsOf(entries: [string, Value][]): Record<string, JsonValue> {
  return Object.fromEntries(entries.filter((entry): entry is [string, JsonValue] => entry[1] !== undefined));
}

function inOrder(_key: string, value: JsonValue): JsonValue {
  return isFields(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;
}
