/** Parses the YAML that a user has entered in the console, and defines the errors by which the console refuses a change. */
import { formLimits, LimitError } from "#core/input/mod.ts";
import { type Reason, reason, reasonText } from "#core/reason/mod.ts";
import { isRecord } from "#core/schema/mod.ts";
import type { KubeObject, ResourceType } from "#k8s/mod.ts";
import { readDocuments } from "#k8s/yaml/mod.ts";
import type { Refusal } from "#server/ports.ts";

/** A change is prepared again for its write and after each conflict, but its text is parsed once. */
const parsed = new WeakMap<object, KubeObject>();

/** Parses exactly one object of the kind. Any other text throws {@link Refused}, or a `LimitError` if it is too large. */
export function readObject(source: { readonly text: string }, resource: ResourceType): KubeObject {
  return parsed.getOrInsertComputed(source, () => asObject(onlyValueOf(source.text), resource));
}

function onlyValueOf(text: string): unknown {
  const documents = readDocuments(text, { isOneObject: true, limits: formLimits });
  const [document] = documents;
  if (!document) throw faulty("", reason("text.no-object"));
  if (documents.length > 1) throw faulty("", reason("text.several-objects"));
  const { fault, value } = document;
  if (fault?.limit) throw new LimitError(fault.limit);
  if (fault) throw faulty("", reason("text.syntax", { line: fault.line, details: fault.message }));
  return value;
}

/** Throws {@link Refused} unless the value is an object of the kind. */
export function asObject(value: unknown, { kind, group, version }: ResourceType): KubeObject {
  const object = value as Partial<KubeObject> | null;
  if (!isRecord(object)) {
    throw faulty("", reason("text.no-object"));
  }
  const apiVersion = group === "" ? version : `${group}/${version}`;
  for (const [field, wanted] of Object.entries({ kind, apiVersion })) {
    const found = JSON.stringify(object[field] ?? "");
    if (object[field] !== wanted) throw faulty("", reason("text.other-kind", { field, found, wanted }));
  }
  if (typeof object.metadata?.name !== "string" || object.metadata.name === "") {
    throw faulty("metadata.name", reason("metadata.no-name"));
  }
  return object as KubeObject;
}

/** The console's own refusal of a change. */
export class Refused extends Error {
  constructor(readonly refusal: Refusal) {
    super(refusal.message);
  }
}

/** Creates a refusal that names the invalid field, with a translatable reason. */
export function faulty(path: string, why: Reason): Refused {
  return new Refused({ code: "invalid", message: reasonText(why), faults: [{ path, why }] });
}

/** Creates a refusal with a message that has no translation. */
export function invalid(message: string): Refused {
  return new Refused({ code: "invalid", message });
}
