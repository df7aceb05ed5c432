import type { HistoryRow } from "#core/report/mod.ts";
import type { Edit, EditedField } from "./edit.ts";

type Target = Omit<Edit["object"], "apiVersion">;
type Fields = Record<string, unknown>;

/** The write that reverts a change, or which earlier value the history lacks for that. */
export type Undo =
  | { what: "patch"; target: Target; patch: Fields }
  | { what: "create"; kind: Target["kind"]; text: string }
  | { what: "delete"; target: Target }
  | { what: "impossible"; lacks: "password" | "size" | "ports" };

/** The change that reverts an edit. It touches only the edit's fields, so later changes of other fields stay. */
export function undoOf(kind: HistoryRow["kind"], { object, fields, more }: Edit): Undo {
  const { apiVersion, ...target } = object;
  if (kind === "created") return { what: "delete", target };
  const lacks = fields.find((field) => field.withheld && field.before !== undefined)?.withheld;
  if (lacks || more) return { what: "impossible", lacks: lacks ?? "size" };
  // A patch replaces the whole list, and the history lacks some fields of each port.
  if (fields.some(({ path }) => path.join(".") === "spec.ports"))
    return { what: "impossible", lacks: "ports" };
  if (kind !== "deleted") return { what: "patch", target, patch: withEarlierValues({}, fields) };
  const empty = { apiVersion, kind: target.kind, metadata: { name: target.name }, spec: {} };
  return { what: "create", kind: target.kind, text: JSON.stringify(withEarlierValues(empty, fields)) };
}

function withEarlierValues(object: Fields, fields: readonly EditedField[]): Fields {
  return fields.reduce(
    (result, { path, before = null }) => withValue(result, path, before) as Fields,
    object,
  );
}

function withValue(object: unknown, [name, ...rest]: readonly string[], value: unknown): unknown {
  if (name === undefined) return value;
  const fields = (object ?? {}) as Fields;
  return { ...fields, [name]: withValue(fields[name], rest, value) };
}
