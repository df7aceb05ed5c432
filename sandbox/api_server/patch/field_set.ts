import { isEqual } from "#core/equal/mod.ts";
import { isRecord } from "../object.ts";
import type { Schema } from "../schema/mod.ts";
import { childSchema, isNamedField, itemStep, type Merging, mergingOf } from "./merge.ts";

/**
 * A set of fields, in the form of `managedFields[].fieldsV1`: `f:name` is a field, `k:{…}` a list element by its keys,
 * `v:…` a member of a set, `.` the field itself beside what is below it; an empty object is a field alone. Sets are
 * never changed once made, so versions of an object share them. The algebra is structured-merge-diff's `fieldpath.Set`:
 * a field and what is below it are members each for itself.
 */
export interface FieldSet {
  readonly [step: string]: FieldSet;
}

/** A leaf. */
export const leaf: FieldSet = Object.freeze({});

/** Whether the set has the field itself, and not only a field below it. */
export function isMember(set: FieldSet): boolean {
  if ("." in set) return true;
  for (const _ in set) return false;
  return true;
}

/** Makes a set; undefined for an empty one. Takes ownership of `below`. */
export function fieldSet(isItself: boolean, below: Record<string, FieldSet>): FieldSet | undefined {
  for (const _ in below) return isItself ? { ".": leaf, ...below } : below;
  return isItself ? leaf : undefined;
}

export function union(a: FieldSet | undefined, b: FieldSet | undefined): FieldSet | undefined {
  if (a === undefined || b === undefined || a === b) return a ?? b;
  const below: Record<string, FieldSet> = {};
  for (const step in a) if (step !== ".") below[step] = union(a[step], b[step]) ?? leaf;
  for (const step in b) if (step !== "." && !(step in a)) below[step] = b[step] ?? leaf;
  return fieldSet(isMember(a) || isMember(b), below);
}

/** The members of `a` that are not in `b`; `a` itself if they have nothing in common. */
export function difference(a: FieldSet | undefined, b: FieldSet | undefined): FieldSet | undefined {
  if (a === undefined || b === undefined) return a;
  let isChanged = isMember(a) && isMember(b);
  const below: Record<string, FieldSet> = {};
  for (const step in a) {
    if (step === ".") continue;
    const left = difference(a[step], b[step]);
    if (left !== a[step]) isChanged = true;
    if (left !== undefined) below[step] = left;
  }
  return isChanged ? fieldSet(isMember(a) && !isMember(b), below) : a;
}

export function intersection(a: FieldSet | undefined, b: FieldSet | undefined): FieldSet | undefined {
  if (a === undefined || b === undefined) return undefined;
  const below: Record<string, FieldSet> = {};
  for (const step in a) {
    if (step === ".") continue;
    const common = intersection(a[step], b[step]);
    if (common !== undefined) below[step] = common;
  }
  return fieldSet(isMember(a) && isMember(b), below);
}

/** Every member as in a conflict's message: `.spec.ports[port=80,protocol="TCP"].nodePort`. */
export function pathsOf(set: FieldSet | undefined, prefix = ""): string[] {
  if (set === undefined) return [];
  const own = isMember(set) && prefix !== "" ? [prefix] : [];
  const steps = Object.keys(set)
    .filter((step) => step !== ".")
    .sort();
  return [...own, ...steps.flatMap((step) => pathsOf(set[step], prefix + stepText(step)))];
}

function stepText(step: string): string {
  const rest = step.slice(2);
  if (step.startsWith("f:")) return `.${rest}`;
  if (step.startsWith("v:")) return `[=${rest}]`;
  const keys = Object.entries(JSON.parse(rest) as Record<string, unknown>);
  return `[${keys.map(([key, value]) => `${key}=${JSON.stringify(value)}`).join(",")}]`;
}

/** The changes of a write: added or changed fields, and removed ones. */
export interface Comparison {
  readonly changed: FieldSet | undefined;
  readonly removed: FieldSet | undefined;
}

const same: Comparison = { changed: undefined, removed: undefined };

/**
 * Compares two values of a type, either of which may be absent (structured-merge-diff `TypedValue.Compare`).
 * A new struct is no field of its own in a built-in kind, because Go's zero value already has it.
 */
export function compare(before: unknown, after: unknown, schema: Schema | undefined): Comparison {
  if (before === after) return same;
  if (before === undefined) return { changed: wholeOf(after, schema), removed: undefined };
  if (after === undefined) return { changed: undefined, removed: wholeOf(before, schema) };
  const [left, right] = [mergingOf(before, schema), mergingOf(after, schema)];
  if (left.kind !== right.kind) {
    return { changed: wholeOf(after, schema), removed: wholeOf(before, schema) };
  }
  if (right.kind === "atomic") return isEqual(before, after) ? same : { changed: leaf, removed: undefined };
  return Array.isArray(after)
    ? compareItems(before as unknown[], after, right, schema)
    : compareFields(before as Record<string, unknown>, after as Record<string, unknown>, schema);
}

function compareFields(
  before: Record<string, unknown>,
  after: Record<string, unknown>,
  schema: Schema | undefined,
): Comparison {
  const difference = new Difference();
  for (const key in after) {
    if (after[key] !== undefined) {
      difference.add(`f:${key}`, compare(before[key], after[key], childSchema(schema, key)));
    }
  }
  for (const key in before) {
    if (before[key] !== undefined && after[key] === undefined) {
      difference.add(`f:${key}`, compare(before[key], undefined, childSchema(schema, key)));
    }
  }
  return difference.result();
}

function compareItems(
  before: readonly unknown[],
  after: readonly unknown[],
  merging: Merging,
  schema: Schema | undefined,
): Comparison {
  const old = new Map<string, unknown>();
  for (const item of before) {
    const step = itemStep(item, merging, schema);
    if (!old.has(step)) old.set(step, item);
  }
  const difference = new Difference();
  // If an element occurs twice, only the first one counts.
  const seen = new Set<string>();
  for (const item of after) {
    const step = itemStep(item, merging, schema);
    if (seen.has(step)) continue;
    seen.add(step);
    if (!old.has(step)) difference.add(step, { changed: itemOf(item, schema), removed: undefined });
    else if (merging.kind === "map") difference.add(step, compare(old.get(step), item, schema?.items));
    old.delete(step);
  }
  for (const [step, item] of old) {
    difference.add(step, { changed: undefined, removed: itemOf(item, schema) });
  }
  return difference.result();
}

class Difference {
  readonly #changed: Record<string, FieldSet> = {};
  readonly #removed: Record<string, FieldSet> = {};

  add(step: string, { changed, removed }: Comparison): void {
    if (changed !== undefined) this.#changed[step] = changed;
    if (removed !== undefined) this.#removed[step] = removed;
  }

  result(): Comparison {
    return { changed: fieldSet(false, this.#changed), removed: fieldSet(false, this.#removed) };
  }
}

/** A new or removed value with everything in it. */
function wholeOf(value: unknown, schema: Schema | undefined): FieldSet | undefined {
  const merging = mergingOf(value, schema);
  if (merging.kind === "atomic") return leaf;
  const below: Record<string, FieldSet> = {};
  if (Array.isArray(value)) {
    for (const item of value) below[itemStep(item, merging, schema)] = itemOf(item, schema);
    return fieldSet(true, below);
  }
  const entries = value as Record<string, unknown>;
  for (const key in entries) {
    const child = entries[key] === undefined ? undefined : wholeOf(entries[key], childSchema(schema, key));
    if (child !== undefined) below[`f:${key}`] = child;
  }
  return fieldSet(schema?.typeName === undefined, below);
}

function itemOf(item: unknown, schema: Schema | undefined): FieldSet {
  const { ".": _itself, ...below } = wholeOf(item, schema?.items) ?? leaf;
  return fieldSet(true, below) ?? leaf;
}

/** The fields of an applied configuration (structured-merge-diff `ToFieldSet`). */
export function fieldSetOf(value: unknown, schema: Schema | undefined): FieldSet | undefined {
  const merging = mergingOf(value, schema);
  if (merging.kind === "atomic") return leaf;
  const below: Record<string, FieldSet> = {};
  if (Array.isArray(value)) {
    for (const item of value) {
      const { ".": _itself, ...inside } = fieldSetOf(item, schema?.items) ?? leaf;
      below[itemStep(item, merging, schema)] = fieldSet(true, inside) ?? leaf;
    }
    return fieldSet(false, below);
  }
  const entries = value as Record<string, unknown>;
  for (const key in entries) {
    const child = entries[key];
    if (child === undefined) continue;
    const inside = fieldSetOf(child, childSchema(schema, key));
    const isEmpty = isRecord(child) && Object.keys(child).length === 0;
    const { ".": _itself, ...deeper } = inside ?? {};
    const isItself = isEmpty || inside === leaf || !isNamedField(schema, key);
    const set = inside === undefined && !isItself ? undefined : fieldSet(isItself, deeper);
    if (set !== undefined) below[`f:${key}`] = set;
  }
  return fieldSet(false, below);
}
