import * as v from "valibot";
import type { Edit } from "#core/history/mod.ts";

const entrySchema = v.object({
  manager: v.string(),
  time: v.optional(v.string(), ""),
  subresource: v.optional(v.string()),
  fieldsV1: v.unknown(),
});

/** `time` has whole seconds, and is from the API server's clock. */
const justNowMs = 2_000;
const managerLengthMax = 128;

/**
 * The field manager that made the change, from the `managedFields` of its watch event: the one that owns a field that
 * got a value. A removed field has no owner; then it is the only manager that has written just now, if there is one.
 */
export function managerOf(managedFields: unknown, { fields }: Edit, now: number): string | undefined {
  if (!Array.isArray(managedFields)) return undefined;
  const entries = managedFields
    .filter((entry) => v.is(entrySchema, entry))
    .filter(({ subresource }) => !subresource)
    .sort((a, b) => Date.parse(b.time ?? "") - Date.parse(a.time ?? ""));
  const paths = fields.filter(({ after }) => after !== undefined).map(({ path }) => path);
  const owner = entries.find(({ fieldsV1 }) => paths.some((path) => owns(fieldsV1, path)));
  const recent = entries.filter(({ time = "" }) => Math.abs(now - Date.parse(time)) <= justNowMs);
  return (owner ?? (recent.length === 1 ? recent[0] : undefined))?.manager.slice(0, managerLengthMax);
}

function owns(fieldSet: unknown, [name, ...rest]: readonly string[]): boolean {
  if (typeof fieldSet !== "object" || fieldSet === null) return false;
  return name === undefined || owns(Reflect.get(fieldSet, `f:${name}`), rest);
}
