import { isEqual } from "#core/equal/mod.ts";
import { isRecord, type KubeObject } from "../object.ts";
import type { Schema } from "../schema/mod.ts";
import { StatusError } from "../status_error.ts";
import {
  compare,
  difference,
  type FieldSet,
  fieldSetOf,
  intersection,
  leaf,
  pathsOf,
  union,
} from "./field_set.ts";
import {
  arranged,
  beforeFirstApply,
  entryOf,
  inScope,
  isOf,
  type ManagedFields,
  managedFieldsOf,
  ownedByAny,
  updated,
  type Writer,
  without,
} from "./managers.ts";
import { merge, removeDropped } from "./merge.ts";

/** kubectl's own name when it applies: it may take over from its client-side apply. */
const kubectl = "kubectl";
/** Without owners, and never removed by an apply: metadata and name. */
const identity = { "f:metadata": { ".": leaf, "f:name": leaf, "f:namespace": leaf } };

/**
 * Server-side apply (kubernetes.io "Server-Side Apply", structured-merge-diff `Updater.Apply`): `applied` is
 * merged into a live object; fields that the applier set before and no manager owns any longer are removed; a
 * field that another manager owns with another value is a conflict, which `force` decides for the applier.
 * Returns a new object with its managed fields. An entry in another version of the kind is compared by the
 * names of its fields, without a conversion.
 */
export function applyConfiguration(
  live: KubeObject | undefined,
  applied: KubeObject,
  schema: Schema,
  writer: Writer,
  force: boolean,
): KubeObject {
  const managed = managedBeforeApply(live, schema, writer);
  const first = attempt(live, applied, schema, writer, managed);
  let { conflicts } = first;
  if (conflicts.length > 0 && !force && writer.manager === kubectl) {
    conflicts = withoutAllowed(conflicts, lastAppliedFields(live, schema));
  }
  if (conflicts.length > 0 && !force) throw fieldConflicts(conflicts);
  const { result } = first;
  if (writer.manager === kubectl && hasLastApplied(result)) setLastApplied(result, applied);
  return result;
}

/** On the first apply to an object without managed fields the other manager is `before-first-apply`. */
function managedBeforeApply(
  live: KubeObject | undefined,
  schema: Schema,
  writer: Writer,
): readonly ManagedFields[] {
  const managed = managedFieldsOf(live);
  if (managed.length > 0 || live === undefined) return managed;
  const { subresource: _any, only: _only, except: _except, ...unknown } = writer;
  return updated([], undefined, live, schema, { ...unknown, manager: beforeFirstApply });
}

function attempt(
  live: KubeObject | undefined,
  applied: KubeObject,
  schema: Schema,
  writer: Writer,
  managed: readonly ManagedFields[],
): { result: KubeObject; conflicts: FieldConflict[] } {
  const before = managed.find((entry) => isOf(entry, writer, "Apply"));
  const others = managed.filter((entry) => entry !== before);
  const named = inScope(fieldSetOf(applied, schema), writer);
  const result = merge(structuredClone(live), applied, schema) as KubeObject;
  if (before !== undefined) {
    const owned = union(union(named, ownedByAny(others)), identity);
    removeDropped(result, before.fieldsV1, owned, schema);
  }
  const comparison = compare(live ?? {}, result, schema);
  const changed = inScope(comparison.changed, writer);
  const removed = inScope(comparison.removed, writer);
  const conflicts = others.flatMap((entry) => {
    const fields = intersection(entry.fieldsV1, changed);
    return fields === undefined ? [] : [{ entry, fields }];
  });
  const left = others.flatMap((entry) => without(entry, union(changed, removed)) ?? []);
  // A repeated apply keeps its time, so that nothing changes.
  const isSame = changed === undefined && removed === undefined && isEqual(before?.fieldsV1, named);
  const own = isSame ? before : named && entryOf(writer, "Apply", named);
  result.metadata.managedFields = arranged([...left, ...(own === undefined ? [] : [own])]);
  return { result, conflicts };
}

/** Fields that an apply would change and another manager owns. */
export interface FieldConflict {
  readonly entry: ManagedFields;
  readonly fields: FieldSet;
}

export function withoutAllowed(
  conflicts: readonly FieldConflict[],
  allowed: FieldSet | undefined,
): FieldConflict[] {
  return conflicts.flatMap(({ entry, fields }) => {
    const left = difference(fields, allowed);
    return left === undefined ? [] : [{ entry, fields: left }];
  });
}

/** The 409 of apimachinery `managedfields/internal/conflict.go`, which kubectl shows with its hints. */
export function fieldConflicts(conflicts: readonly FieldConflict[]): StatusError {
  const byManager = new Map<string, string[]>();
  for (const { entry, fields } of conflicts) {
    const manager = managerText(entry);
    byManager.set(manager, [...(byManager.get(manager) ?? []), ...pathsOf(fields)]);
  }
  const sorted = [...byManager].sort(([a], [b]) => (a < b ? -1 : 1));
  const causes = sorted.flatMap(([manager, paths]) =>
    paths.map((field) => ({ reason: "FieldManagerConflict", message: `conflict with ${manager}`, field })),
  );
  const [only] = causes;
  const text =
    causes.length === 1
      ? `Apply failed with 1 conflict: ${only?.message}: ${only?.field}`
      : `Apply failed with ${causes.length} conflicts: ${sorted
          .map(
            ([manager, paths]) =>
              `conflicts with ${manager}:\n${paths.map((path) => `- ${path}`).join("\n")}`,
          )
          .join("\n")}`;
  return new StatusError(409, "Conflict", text, { causes });
}

function managerText({ manager, operation, apiVersion, subresource }: ManagedFields): string {
  const name =
    JSON.stringify(manager) + (subresource ? ` with subresource ${JSON.stringify(subresource)}` : "");
  if (operation === "Apply") return name;
  return `${name} using ${apiVersion}`;
}

const annotation = "kubectl.kubernetes.io/last-applied-configuration";

export function hasLastApplied({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[annotation] !== undefined;
}

/**
 * The fields that kubectl's client-side apply set and that have not changed since: kubectl can take these
 * over without a conflict when it switches to server-side apply (apiserver `lastAppliedManager`).
 */
export function lastAppliedFields(live: KubeObject | undefined, schema: Schema): FieldSet | undefined {
  const text = live?.metadata.annotations?.[annotation];
  const configuration = text === undefined ? undefined : parsed(text);
  if (configuration === undefined) return undefined;
  const { changed, removed } = compare(configuration, live, schema);
  return difference(fieldSetOf(configuration, schema), union(changed, removed));
}

/** Updates the annotation, so that a client-side apply can follow again (apiserver `lastAppliedUpdater`). */
export function setLastApplied(object: KubeObject, applied: KubeObject): void {
  const { managedFields: _managed, annotations, ...metadata } = applied.metadata;
  const { [annotation]: _last, ...others } = annotations ?? {};
  const configuration = { ...applied, metadata: { ...metadata, annotations: others } };
  object.metadata.annotations = {
    ...object.metadata.annotations,
    [annotation]: `${JSON.stringify(configuration)}\n`,
  };
}

function parsed(text: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isRecord(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
