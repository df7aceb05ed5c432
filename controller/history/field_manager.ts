/** Finds out from an object's `managedFields` which program has changed it. */
import * as v from "valibot";
import type { Edit } from "#core/history/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

const entrySchema = v.object({
  manager: v.optional(v.string()),
  time: v.optional(v.string(), ""),
  subresource: v.optional(v.string()),
  fieldsV1: v.optional(v.unknown()),
});

/** `time` has whole seconds, and is from the API server's clock. */
const justNowMs = 2_000;

/**
 * Who made a change, according to the `managedFields` of its watch event. `owner` is the manager of a field that got a value. A
 * removed field has no owner, so there is also `latest`: the manager that has written just now, if there is only one.
 */
export function managersOf(
  managedFields: unknown,
  { fields }: Edit,
  now: WallMs,
): { owner?: string; latest?: string } {
  const paths = fields.filter(({ after }) => after !== undefined).map(({ path }) => path);
  const recent = writes(managedFields).filter(({ time }) => Math.abs(now - Date.parse(time)) <= justNowMs);
  return {
    owner: ownerOfFields(managedFields, paths),
    latest: recent.length === 1 ? recent[0]?.manager : undefined,
  };
}

/** The program that wrote one of the fields last. */
export function ownerOfFields(managedFields: unknown, paths: readonly string[][]): string | undefined {
  return writes(managedFields).find(({ fieldsV1 }) => paths.some((path) => owns(fieldsV1, path)))?.manager;
}

function writes(managedFields: unknown): v.InferOutput<typeof entrySchema>[] {
  return v
    .parse(v.fallback(v.array(entrySchema), []), managedFields)
    .filter(({ subresource }) => !subresource)
    .sort((a, b) => b.time.localeCompare(a.time));
}

function owns(fieldSet: unknown, [name, ...rest]: readonly string[]): boolean {
  if (typeof fieldSet !== "object" || fieldSet === null) return false;
  return name === undefined || owns(Reflect.get(fieldSet, `f:${name}`), rest);
}
