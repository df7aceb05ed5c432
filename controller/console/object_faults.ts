import type { ValidatedConfiguration } from "#core/cluster/mod.ts";
import {
  annotationsOfKind,
  isSameContent,
  listOfKind,
  validateRemoval,
  validateResource,
} from "#core/config/mod.ts";
import { configObject, type KubeObject } from "#k8s/mod.ts";
import { validateObject } from "#k8s/schema/mod.ts";
import type { FieldNote, WritableKind } from "#server/ports.ts";

/**
 * Why the API server or the webhook would refuse a write, as reasons that can be translated. Without `after` it is a
 * deletion.
 */
export function faultsOf(
  kind: WritableKind,
  { before, after }: { before: KubeObject | undefined; after: KubeObject | undefined },
  configuration: ValidatedConfiguration | undefined,
): FieldNote[] {
  if (!listOfKind[kind]) return after ? annotationFaults(kind, before, after) : [];
  if (!configuration) return [];
  const { resources, config } = configuration;
  if (!after) return before ? notesOf(validateRemoval(configObject(before), resources)) : [];
  const { resource, issues = [] } = validateObject(after) ?? {};
  if (!resource || (before && issues.length === 0 && isSameContent(resource, configObject(before))))
    return [];
  // A stored field that we do not know comes from a newer definition.
  const stored = new Set(validateObject(before)?.issues.map(({ message }) => message));
  const own = issues.filter(({ code, message }) => !(code.includes("unknown-field") && stored.has(message)));
  return notesOf(validateResource({ ...resource, issues: own }, resources, config));
}

/** Nothing refuses a wrong annotation of a Service or a Node: it would be stored, and have no effect. */
function annotationFaults(
  kind: WritableKind,
  before: KubeObject | undefined,
  after: KubeObject,
): FieldNote[] {
  return (annotationsOfKind.get(kind) ?? [])
    .filter((annotation) => annotation.text(after.metadata) !== annotation.text(before?.metadata ?? {}))
    .flatMap((annotation) =>
      annotation.faults(after.metadata).map((why) => ({ path: annotation.path, why })),
    );
}

export function notesOf(issues: readonly Partial<FieldNote>[]): FieldNote[] {
  return issues.flatMap(({ path = "", why }) => (why ? { path, why } : []));
}
