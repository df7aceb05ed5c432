import * as v from "valibot";
import type { Resource } from "#core/config/mod.ts";
import { validateObject } from "../schema/mod.ts";
import type { KubeObject } from "../types.ts";
import { readShape, ShapeError } from "./shape.ts";

/** A metallb.io object for core/config, with the fields that events and writes need. */
export interface ConfigObject extends Resource {
  readonly apiVersion: string;
  readonly metadata: Resource["metadata"] & { readonly uid: string };
  /** As stored, to compare before a write. */
  readonly status?: unknown;
}

const configSchema = v.object({
  apiVersion: v.string(),
  kind: v.string(),
  metadata: v.object({ name: v.string(), uid: v.string() }),
});

/**
 * Validates by the schema of its kind, like `check` and the webhooks: `issues` has the errors, and defaults are set.
 */
export function configObject(object: KubeObject): ConfigObject {
  const { apiVersion, metadata } = readShape(configSchema, object);
  const { status, ...configuration } = object;
  const resource = validateObject(configuration, { isStored: true })?.resource;
  if (!resource)
    throw new ShapeError(`Cannot read ${object.kind} "${metadata.name}": ${apiVersion} is not known`);
  const editedAt = lastEditOf(object);
  return {
    ...resource,
    apiVersion,
    editedAt,
    metadata: { ...resource.metadata, uid: metadata.uid },
    status,
  };
}

const specWriteSchema = v.object({ time: v.string(), fieldsV1: v.object({ "f:spec": v.object({}) }) });

/** Only a list delivers `managedFields`. That is enough: they stand in for the past that a new process has not seen. */
function lastEditOf({ metadata: { managedFields } }: KubeObject): string | undefined {
  if (!Array.isArray(managedFields)) return undefined;
  const times = managedFields.flatMap((entry) => (v.is(specWriteSchema, entry) ? [entry.time] : []));
  return times.sort().at(-1);
}
