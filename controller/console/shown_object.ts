/** Prepares a Kubernetes object for the console's editor and its diff. */

import { stringify } from "yaml";
import { isContentAnnotation, isHarmlessAnnotation } from "#core/config/mod.ts";
import { checkJson, formLimits } from "#core/input/mod.ts";
import type { KubeObject } from "#k8s/mod.ts";

/** Shown instead of a secret value. If the user leaves it as it is, the value is kept. */
export const notShown = "(not shown)";

const serverFields = [
  "managedFields",
  "uid",
  "resourceVersion",
  "generation",
  "creationTimestamp",
  "selfLink",
] as const;
/** kubectl's copy of the whole applied object. */
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/** Throws a `LimitError` for an object that was stored by other means, and is too large to be shown or compared. */
export function checkSize({ metadata: { labels, annotations }, spec }: KubeObject): void {
  checkJson(JSON.stringify({ labels, annotations, spec }), formLimits);
}

/** The part of an object that users write: without status and without the fields that the API server adds. */
export function writtenPart(object: KubeObject): KubeObject {
  const { status: _status, metadata, ...rest } = structuredClone(object);
  for (const field of serverFields) delete metadata[field];
  if (metadata.annotations) {
    delete metadata.annotations[lastApplied];
    if (Object.keys(metadata.annotations).length === 0) delete metadata.annotations;
  }
  const { apiVersion, kind, ...body } = rest;
  return { apiVersion, kind, metadata, ...body } as KubeObject;
}

/** Whether the field is the password of a BGPPeer, or another tool's annotation, which may hold a copy of the password. */
export function isSecretField({ kind }: KubeObject, [section, field, name = ""]: readonly string[]): boolean {
  if (kind !== "BGPPeer") return false;
  if (section === "spec") return field === "password";
  return field === "annotations" && !isContentAnnotation(name) && !isHarmlessAnnotation(name);
}

/** The {@link writtenPart}, with its secret fields hidden. */
export function shownPart(object: KubeObject): KubeObject {
  const written = writtenPart(object);
  const { spec } = written as { spec?: { password?: unknown } };
  if (spec?.password) spec.password = notShown;
  const { annotations = {} } = written.metadata;
  for (const name of Object.keys(annotations)) {
    if (isSecretField(object, ["metadata", "annotations", name])) annotations[name] = notShown;
  }
  return written;
}

/** The {@link shownPart} as YAML. */
export function shownText(object: KubeObject): string {
  return stringify(shownPart(object), { lineWidth: 0 });
}

/** Restores the values that {@link shownPart} has hidden. */
export function withSecrets(edited: KubeObject, stored: KubeObject): KubeObject {
  const restored = structuredClone(edited);
  restoreFields(restored.spec, stored.spec);
  restoreFields(restored.metadata.annotations, stored.metadata.annotations);
  return restored;
}

function restoreFields(edited: unknown, stored: unknown): void {
  const [to = {}, from = {}] = [edited, stored].map((fields) => (fields ?? {}) as Record<string, unknown>);
  for (const [name, value] of Object.entries(to)) {
    if (value !== notShown) continue;
    if (Object.hasOwn(from, name)) to[name] = from[name];
    else delete to[name];
  }
}
