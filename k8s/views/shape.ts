import * as v from "valibot";
import { isTextMap } from "#core/schema/mod.ts";
import type { KubeObject } from "../types.ts";

/** An object of the cluster that does not match its kind's schema: object, field, actual and expected value. */
export class ShapeError extends Error {
  override readonly name = "ShapeError";
}

/** Parses the object by the schema and drops other fields; all issues are in one {@link ShapeError}. */
export function readShape<Schema extends v.GenericSchema>(
  schema: Schema,
  object: KubeObject,
): v.InferOutput<Schema> {
  const result = v.safeParse(schema, object);
  if (result.success) return result.output;
  const { kind = "object", metadata } = object;
  const name = [metadata?.namespace, metadata?.name].filter((part) => part).join("/");
  const details = result.issues.map((issue) => `${v.getDotPath(issue) ?? "object"}: ${issue.message}`);
  throw new ShapeError(`Cannot read ${kind} "${name}": ${details.slice(0, 5).join("; ")}`);
}

export const none: readonly never[] = [];
export const nothing: Readonly<Record<string, string>> = {};

const validTextMap = v.custom<Record<string, string>>(() => true);
/** Finds the key for the error. */
const invalidTextMap = v.record(v.string(), v.string());
/** Labels and annotations: see {@link isTextMap}. */
const textMapSchema = v.lazy((value) => (isTextMap(value) ? validTextMap : invalidTextMap));

/** Optional fields of Kubernetes JSON are absent or null; both mean the default. */
export const textMap = v.nullish(textMapSchema, {});
export const texts = v.nullish(v.array(v.string()), []);
export const text = v.nullish(v.string());
export const flag = v.nullish(v.boolean());

/** An optional list of objects. */
export function listOf<const Entries extends v.ObjectEntries>(entries: Entries) {
  return v.nullish(v.array(v.object(entries)), []);
}

/** An optional object. */
export function objectOf<const Entries extends v.ObjectEntries>(entries: Entries) {
  return v.nullish(v.object(entries));
}
