import { formOf, RemoteConversion } from "../crd/mod.ts";
import { apiVersionOf, type Kind } from "../kinds/mod.ts";
import { isRecord, type KubeObject } from "../object.ts";
import type { Writer } from "../patch/mod.ts";
import { applyDefaults, decodeAsGoType, pruneUnknown, type Schema } from "../schema/mod.ts";
import { badRequest } from "../status_error.ts";
import type { Stored } from "../store/mod.ts";
import { type ApiContext, timestamp, type WriteOptions } from "./context.ts";

/**
 * Turns a client's object, in the version of `kind`, into a draft of the stored one: right kind, no unknown
 * fields, right JSON types, defaults. Takes ownership of `body` and changes it.
 */
export function draftOf(body: unknown, kind: Kind, options: WriteOptions): KubeObject {
  if (!isRecord(body)) throw badRequest("the body of the request must be a JSON object");
  const apiVersion = apiVersionOf(kind);
  body.apiVersion ||= apiVersion;
  body.kind ||= kind.kind;
  if (typeof body.apiVersion !== "string" || typeof body.kind !== "string") {
    throw badRequest("apiVersion and kind must be strings");
  }
  if (body.apiVersion !== apiVersion) {
    throw badRequest(
      `the API version in the data (${body.apiVersion}) does not match the expected API version (${apiVersion})`,
    );
  }
  if (body.kind !== kind.kind) {
    throw badRequest(
      `the kind in the data (${body.kind}) does not match the expected kind of the resource "${kind.plural}" (${kind.kind})`,
    );
  }
  if (!isRecord(body.metadata)) body.metadata = {};
  const unknown = pruneUnknown(body, kind.schema).map(({ path }) => path);
  if (unknown.length > 0) reportUnknown(unknown, kind, options);
  if (kind.isCustom) {
    decodeAsGoType({ metadata: body.metadata, apiVersion }, goPartOf(kind.schema), kind.kind);
  } else {
    decodeAsGoType(body, kind.schema, kind.kind);
  }
  applyDefaults(body, kind.schema);
  dropEmpty(body.metadata as Record<string, unknown>);
  const draft = toStored(body as unknown as KubeObject, kind);
  kind.strategy.complete?.(draft);
  return draft;
}

/** Go's encoder leaves these out ("omitempty") when they are empty. */
function dropEmpty(metadata: Record<string, unknown>): void {
  for (const field of ["labels", "annotations", "finalizers", "ownerReferences", "managedFields"]) {
    const value = metadata[field];
    if (typeof value === "object" && value !== null && Object.keys(value).length === 0)
      delete metadata[field];
  }
}

/** For a custom object only the metadata has Go types; the schema checks the rest. */
function goPartOf({ properties }: Schema): Schema {
  return { type: "object", properties: { metadata: properties?.metadata ?? {} } };
}

export function reportUnknown(
  unknown: readonly string[],
  kind: Kind,
  { fieldValidation, warn }: WriteOptions,
): void {
  const texts = unknown.map((path) => `unknown field "${path}"`);
  if (fieldValidation === "Strict") {
    throw badRequest(
      `${kind.kind} in version "${kind.version}" cannot be handled as a ${kind.kind}: strict decoding error: ${texts.join(", ")}`,
    );
  }
  if (fieldValidation === "Warn") for (const each of texts) warn?.(each);
}

/** The object in the version that `kind` serves, as JSON; written once per version of the object. */
export function encode(stored: Stored, kind: Kind): string {
  const apiVersion = apiVersionOf(kind);
  if (stored.object.apiVersion === apiVersion) return stored.json;
  const form = kind.conversion instanceof RemoteConversion ? formOf(kind.conversion) : apiVersion;
  return stored.form(form, (object) => fromStored(object, kind));
}

/** As {@link encode}, as an object that the caller may change. */
export function decodeCopy(stored: Stored, kind: Kind): KubeObject {
  return JSON.parse(encode(stored, kind)) as KubeObject;
}

/** As {@link decodeCopy}; without managed fields, unless they are needed, which saves most of the work. */
export function draftCopy(stored: Stored, kind: Kind): KubeObject {
  if (kind.conversion !== undefined) return decodeCopy(stored, kind);
  const { managedFields: _managed, ...metadata } = stored.object.metadata;
  const bare = { ...stored.object, metadata } as KubeObject;
  return JSON.parse(JSON.stringify(fromStored(bare, kind))) as KubeObject;
}

/** Shares everything below the top level with `object`. */
export function fromStored(object: KubeObject, kind: Kind): KubeObject {
  const apiVersion = apiVersionOf(kind);
  if (object.apiVersion === apiVersion) return object;
  return kind.conversion ? kind.conversion.fromStored(object) : { ...object, apiVersion };
}

export function toStored(object: KubeObject, kind: Kind): KubeObject {
  return kind.conversion
    ? kind.conversion.toStored(object)
    : { ...object, apiVersion: kind.storedApiVersion };
}

/** The sandbox's own controllers, which need no name of their own. */
const ownManager = "sandbox";

/** The writer and the fields that its endpoint can change. */
export function writerOf(
  context: ApiContext,
  kind: Kind,
  { fieldManager }: WriteOptions,
  subresource?: "status" | "scale",
): Writer {
  const writer = {
    manager: fieldManager || ownManager,
    apiVersion: apiVersionOf(kind),
    time: timestamp(context.now()),
    subresource,
  };
  if (subresource !== "status") return kind.hasStatus ? { ...writer, except: ["status"] } : writer;
  return kind.isCustom ? { ...writer, only: ["status"] } : { ...writer, except: ["spec"] };
}

/** Removes the managed fields from the request's object; they are handled separately. */
export function takeManagedFields(wanted: unknown): unknown {
  if (!isRecord(wanted) || !isRecord(wanted.metadata)) return undefined;
  const { managedFields } = wanted.metadata;
  delete wanted.metadata.managedFields;
  return managedFields;
}
