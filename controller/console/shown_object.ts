/** Prepares a Kubernetes object for the console's editor and its diff. */
import { diffLines } from "diff";
import { stringify } from "yaml";
import type { KubeObject } from "#k8s/mod.ts";
import type { Preview } from "#server/ports.ts";

/** Shown instead of a password. If the user leaves it as it is, the password is kept. */
export const hiddenPassword = "(not shown)";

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

/** The {@link writtenPart} as YAML, with the password hidden. */
export function shownText(object: KubeObject): string {
  const written = writtenPart(object);
  const { spec } = written as { spec?: { password?: unknown } };
  if (spec?.password) spec.password = hiddenPassword;
  return stringify(written, { lineWidth: 0 });
}

/** Restores the password that {@link shownText} has hidden. */
export function withPassword(edited: KubeObject, stored: KubeObject): KubeObject {
  const [to, from] = [edited, stored].map(({ spec }) => spec as { password?: unknown } | undefined);
  if (to?.password !== hiddenPassword) return edited;
  return { ...edited, spec: { ...to, password: from?.password } };
}

/** The differences between two texts, line by line. */
export function lineDiff(before: string, after: string): Preview["lines"] {
  return diffLines(before, after).flatMap(({ value, added, removed }) => {
    const is = added ? "added" : removed ? "removed" : "same";
    return value
      .replace(/\n$/, "")
      .split("\n")
      .map((text) => ({ text, is }) as const);
  });
}
