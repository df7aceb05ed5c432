import { isRecord, updateField } from "../object.ts";
import type { Schema } from "../schema/mod.ts";
import { type FieldSet, isMember } from "./field_set.ts";

/**
 * Merges an applied value into the live one (structured-merge-diff `Merge`); `live` may be changed, a null
 * removes.
 */
export function merge(live: unknown, applied: unknown, schema: Schema | undefined): unknown {
  const merging = mergingOf(applied, schema);
  if (merging.kind === "fields" && isRecord(applied)) {
    const result = isRecord(live) ? live : {};
    for (const [key, value] of Object.entries(applied)) {
      if (value === null) delete result[key];
      else updateField(result, key, (old) => merge(old, value, childSchema(schema, key)));
    }
    return result;
  }
  if (!Array.isArray(applied) || !Array.isArray(live) || merging.kind === "atomic") return applied;
  return mergeItems(live, applied, merging, schema);
}

/** Applied elements keep the configuration's order; others stay after their predecessor. */
function mergeItems(
  live: readonly unknown[],
  applied: readonly unknown[],
  merging: Merging,
  schema: Schema | undefined,
): unknown[] {
  const wanted = new Map(applied.map((item) => [itemStep(item, merging, schema), item]));
  const known = new Map<string, unknown>();
  for (const item of live) {
    const step = itemStep(item, merging, schema);
    if (!known.has(step)) known.set(step, item);
  }
  const result: unknown[] = [];
  const pending = [...wanted.keys()];
  const take = (step: string) => {
    const item = wanted.get(step);
    result.push(
      known.has(step) && merging.kind === "map" ? merge(known.get(step), item, schema?.items) : item,
    );
  };
  for (const item of live) {
    const step = itemStep(item, merging, schema);
    if (!wanted.has(step)) result.push(item);
    // At a shared element, everything before it is added first.
    else if (pending.includes(step))
      for (const each of pending.splice(0, pending.indexOf(step) + 1)) take(each);
  }
  for (const step of pending) take(step);
  return result;
}

/**
 * Removes from `live` the fields that an applier set before (`dropped`) and no manager owns any longer
 * (structured-merge-diff `prune`). A struct is removed as a whole once no manager owns any of it.
 */
export function removeDropped(
  live: unknown,
  dropped: FieldSet,
  owned: FieldSet | undefined,
  schema: Schema | undefined,
): void {
  for (const step in dropped) {
    const below = dropped[step];
    if (step === "." || below === undefined) continue;
    const holder = owned?.[step];
    if (step.startsWith("f:") && isRecord(live)) {
      const key = step.slice(2);
      const isNamed = isNamedField(schema, key);
      const goes = (isNamed || isMember(below)) && !(holder && (isNamed || isMember(holder)));
      if (goes) delete live[key];
      else if (Object.hasOwn(live, key)) removeDropped(live[key], below, holder, childSchema(schema, key));
    } else if (Array.isArray(live)) {
      const merging = mergingOf(live, schema);
      const index = live.findIndex((item) => itemStep(item, merging, schema) === step);
      if (index < 0) continue;
      if (isMember(below) && !(holder && isMember(holder))) live.splice(index, 1);
      else removeDropped(live[index], below, holder, schema?.items);
    }
  }
}

/** How a list or an object merges, by the schema; by default lists are atomic and objects granular. */
export type Merging =
  | { readonly kind: "atomic" | "fields" | "set" }
  | { readonly kind: "map"; readonly keys: readonly string[] };

const atomic: Merging = { kind: "atomic" };
const fields: Merging = { kind: "fields" };

export function mergingOf(value: unknown, schema: Schema | undefined): Merging {
  if (Array.isArray(value)) {
    const keys = schema?.["x-kubernetes-list-map-keys"];
    const listType = schema?.["x-kubernetes-list-type"];
    if (listType === "map" && keys !== undefined) return { kind: "map", keys };
    return listType === "set" ? { kind: "set" } : atomic;
  }
  return isRecord(value) && schema?.["x-kubernetes-map-type"] !== "atomic" ? fields : atomic;
}

/** The path step that identifies a list's element. */
export function itemStep(item: unknown, merging: Merging, schema: Schema | undefined): string {
  return merging.kind === "map" ? elementStep(item, merging.keys, schema) : `v:${JSON.stringify(item)}`;
}

/** `k:{"port":80,"protocol":"TCP"}`: keys in alphabetical order, an absent one by its default. */
function elementStep(item: unknown, keys: readonly string[], schema: Schema | undefined): string {
  const values: Record<string, unknown> = {};
  for (const key of [...keys].sort()) {
    const value = (isRecord(item) ? item[key] : undefined) ?? schema?.items?.properties?.[key]?.default;
    if (value !== undefined) values[key] = value;
  }
  return `k:${JSON.stringify(values)}`;
}

export function childSchema(schema: Schema | undefined, key: string): Schema | undefined {
  if (isNamedField(schema, key)) return schema?.properties?.[key];
  return typeof schema?.additionalProperties === "object" ? schema.additionalProperties : undefined;
}

/** Whether the schema names the field, as opposed to an entry of a map. */
export function isNamedField(schema: Schema | undefined, key: string): boolean {
  return schema?.properties !== undefined && Object.hasOwn(schema.properties, key);
}
