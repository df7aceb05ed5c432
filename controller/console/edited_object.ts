/** Applies a console user's change to the stored object, and detects conflicts with what others have changed in the meantime. */
import * as v from "valibot";
import { annotationsOfKind } from "#core/config/mod.ts";
import { formLimits, parseJson } from "#core/input/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { type JsonValue, type KubeObject, patched, type ResourceType } from "#k8s/mod.ts";
import { type Change, type Conflict, pathOf } from "#server/ports.ts";
import { ownerOfFields } from "../history/field_manager.ts";
import { changedSince, digests, type Merged, mergeChanges } from "./merge_changes.ts";
import { asObject, faulty, invalid, Refused, readObject } from "./read_object.ts";
import { isSecretField, notShown, withSecrets, writtenPart } from "./shown_object.ts";

/** A digest of the object's fields. A form sends it back to say which version the user has opened. */
export function versionOf(object: KubeObject): string {
  return JSON.stringify(digests(writtenPart(object) as JsonValue, object.metadata.uid ?? ""));
}

/** Returns the user-written part of the object after the change, or undefined after a deletion. Throws if there is a conflict. */
export function editedObject(
  change: Exclude<Change, { what: "create" }>,
  stored: KubeObject,
  resource: ResourceType,
): KubeObject | undefined {
  const { uid = "", name, namespace } = stored.metadata;
  const current = writtenPart(stored) as JsonValue;
  const opened = parseVersion(change.opened ?? versionOf(stored));
  if (change.what === "delete") {
    const state = annotationsOfKind.get(resource.kind)?.filter(({ isState }) => isState) ?? [];
    const changed = changedSince(opened, current, uid).filter(
      ({ keys }) => !state.some(({ path }) => path === pathOf(keys)),
    );
    if (changed.length > 0) throw conflict(stored, changed, versionOf(stored));
    return undefined;
  }
  const written =
    change.what === "patch"
      ? asObject(patched(current, change.patch as JsonValue), resource)
      : readObject(change, resource);
  const edited = withSecrets(written, stored);
  if (edited.metadata.name !== name) {
    throw faulty("metadata.name", reason("metadata.name-changed", { found: edited.metadata.name, name }));
  }
  const own = writtenPart({ ...edited, metadata: { ...edited.metadata, ...(namespace && { namespace }) } });
  const merged = mergeChanges(opened, own as JsonValue, current, uid);
  if (merged.conflicts.length > 0) throw conflict(stored, merged.conflicts, JSON.stringify(merged.opened));
  return merged.value as KubeObject;
}

function parseVersion(text: string): JsonValue {
  try {
    return v.parse(v.record(v.string(), v.unknown()), parseJson(text, formLimits)) as JsonValue;
  } catch {
    throw invalid("the form's version of the object cannot be read; open the form again");
  }
}

function conflict(object: KubeObject, fields: Merged["conflicts"], opened: string): Refused {
  const conflicts = fields.map(({ keys, stored }): Conflict => {
    const path = pathOf(keys);
    const value = stored && isSecretField(object, keys) ? notShown : stored;
    return { path, value, manager: ownerOfFields(object.metadata.managedFields, [keys]) };
  });
  const paths = conflicts.map(({ path }) => path).join(", ");
  return new Refused({ code: "conflict", message: `changed meanwhile: ${paths}`, conflicts, opened });
}
