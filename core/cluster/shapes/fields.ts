/**
 * The building blocks of the schemas for speakers' reports and the API. Their size limits keep a broken speaker from filling the
 * controller's memory.
 */

import * as v from "valibot";
import { isReasonCode, type Reason } from "#core/reason/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

export const addressesMax = 65_536;
export const servicesMax = 10_000;
export const nodesMax = 4_096;

/** A time in the API. */
export type Instant = WallMs;

/** A schema with its description in the OpenAPI document. */
export function about<Schema extends v.GenericSchema>(description: string, schema: Schema): Schema {
  return v.pipe(schema, v.description(description)) as v.GenericSchema as Schema;
}

/** An array with at most `lengthMax` items. */
export function list<Item>(
  item: v.GenericSchema<unknown, Item>,
  lengthMax = 1_024,
): v.GenericSchema<unknown, Item[]> {
  return v.pipe(v.array(item), v.maxLength(lengthMax));
}

/** Returns the same schema, typed as a read-only array. */
export function readonly<Item>(
  schema: v.GenericSchema<unknown, Item[]>,
): v.GenericSchema<unknown, readonly Item[]> {
  return schema;
}

/**
 * The schema entries for a type that is declared in a package without schemas. The compiler reports a missing or different field.
 */
export type EntriesOf<Type> = { [Name in keyof Required<Type>]: v.GenericSchema<unknown, Type[Name]> };

export const text = v.pipe(
  v.string(),
  v.maxLength(4_096),
  // A shortened message may end inside a character, and no link can hold that.
  v.transform((each) => each.toWellFormed()),
);
/** A list of strings without a length limit, for rows that the controller makes itself. */
export const texts = v.array(text);
export const count = v.pipe(v.number(), v.integer(), v.minValue(0));
export const flag = v.boolean();
export const durationMs = v.pipe(
  v.number(),
  v.check((ms) => Math.abs(ms) <= 1e15, "Invalid duration: it is too long to be shown"),
  v.description("Milliseconds"),
);
export const instant: v.GenericSchema<number, Instant> = v.pipe(
  v.number(),
  v.check((at) => Math.abs(at) <= 1e15, "Invalid time: it is too far from 1970 to be shown"),
  v.description("Milliseconds since 1970"),
);
export const family = v.picklist(["ipv4", "ipv6"]);
export const protocol = v.picklist(["layer2", "bgp"]);

/** Stands for a reason that only a newer speaker knows. */
export const unknownReason: Reason = { code: "state.other", params: {} };

/** Why something was decided: a code, and the parameters of its text. */
export const reasonSchema = v.pipe(
  v.object({
    code: about("Such as `pool.exhausted`", text),
    params: v.record(v.string(), v.union([v.string(), v.number()])),
  }),
  v.transform(({ code, params }): Reason => (isReasonCode(code) ? { code, params } : unknownReason)),
);
