import * as v from "valibot";
import type { KubeObject } from "../types.ts";
import { conformsTo, textMapSchema } from "./conforms.ts";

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

/**
 * For kinds with thousands of objects. The reader throws as {@link readShape} does, but returns a valid object as it is:
 * without defaults, and with all its fields.
 */
export function shapeReader<Schema extends v.GenericSchema>(
  schema: Schema,
): (object: KubeObject) => v.InferInput<Schema> {
  let conforms: ((value: unknown) => boolean) | undefined;
  return (object) => {
    conforms ??= conformsTo(schema);
    return conforms(object) ? object : readShape(schema, object);
  };
}

/** For a view that gets its optional fields by assignment, which is several times as fast as a conditional spread. */
export type Mutable<View> = { -readonly [Field in keyof View]: View[Field] };

export const none: readonly never[] = [];
export const nothing: Readonly<Record<string, string>> = {};

/** Optional fields of Kubernetes JSON are absent or null; both mean the default. */
export const textMap = v.nullish(textMapSchema, {});
export const texts = v.nullish(v.array(v.string()), []);
export const text = v.nullish(v.string());
export const flag = v.nullish(v.boolean());
