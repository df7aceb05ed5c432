import { textsOf } from "#core/config/mod.ts";
import {
  annotationsBytesMax,
  isDnsSubdomain,
  isLabelValue,
  isQualifiedName,
  nameLengthMax,
} from "#core/schema/mod.ts";
import type { AddIssue } from "./validate_object.ts";

/** The API server's rules for names, labels and annotations, and the namespace that MetalLB reads. */
export function validateMetadata(
  metadata: unknown,
  addIssue: AddIssue,
  ownNamespace: string | undefined,
): void {
  const { name, generateName, namespace, labels, annotations } = (metadata ?? {}) as Record<string, unknown>;
  if (name === undefined || name === "") {
    if (typeof generateName !== "string" || generateName === "")
      addIssue("metadata.name", "metadata.no-name");
  } else if (typeof name === "string" && !isDnsSubdomain(name)) {
    addIssue("metadata.name", "metadata.name", { name, limit: nameLengthMax });
  }
  for (const [key, value] of Object.entries(textsOf(labels))) {
    const path = `metadata.labels.${key}`;
    if (!isQualifiedName(key)) addIssue(path, "metadata.key", { key });
    if (!isLabelValue(value)) addIssue(path, "metadata.label-value", { value });
  }
  let size = 0;
  for (const [key, value] of Object.entries(textsOf(annotations))) {
    size += Buffer.byteLength(key) + Buffer.byteLength(value);
    // Unlike in a label's value, the key's prefix may have capital letters.
    if (!isQualifiedName(key.toLowerCase())) addIssue(`metadata.annotations.${key}`, "metadata.key", { key });
  }
  if (size > annotationsBytesMax) {
    addIssue("metadata.annotations", "metadata.annotations-size", { size, limit: annotationsBytesMax });
  }
  if (typeof namespace !== "string" || namespace === "") return;
  if (!isDnsSubdomain(namespace)) {
    addIssue("metadata.namespace", "metadata.name", { name: namespace, limit: nameLengthMax });
  } else if (ownNamespace !== undefined && namespace !== ownNamespace) {
    addIssue("metadata.namespace", "metadata.namespace", { namespace, own: ownNamespace });
  }
}
