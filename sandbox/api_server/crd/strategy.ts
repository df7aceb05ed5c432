import { invalid } from "#k8s/built_in/mod.ts";
import type { Registry, Strategy } from "../kinds/mod.ts";
import type { KubeObject } from "../object.ts";
import type { Schema } from "../schema/mod.ts";
import type { PrinterColumn } from "../table/mod.ts";
import { validateDefinition } from "./validate.ts";

/** Keeps a definition until its objects are gone (apiextensions "customresourcecleanup"). */
export const cleanupFinalizer = "customresourcecleanup.apiextensions.k8s.io";

/**
 * CustomResourceDefinitions. A real server accepts names and establishes the kind a moment after the
 * creation; here both happen in the same step, so a created definition is served at once.
 */
export function definitionStrategy(registry: Registry, timestamp: () => string): Strategy {
  return {
    complete(draft) {
      const { names } = definitionSpec(draft);
      if (!names?.kind) return;
      names.singular ||= names.kind.toLowerCase();
      names.listKind ||= `${names.kind}List`;
    },
    prepareForCreate(draft, time) {
      draft.metadata.finalizers = [...new Set([...listOf(draft.metadata.finalizers), cleanupFinalizer])];
      draft.status = statusOf(draft, undefined, registry, time);
    },
    prepareForUpdate(draft, before) {
      draft.status = statusOf(draft, before, registry, timestamp());
    },
    validate: validateDefinition,
    validateUpdate(draft, before) {
      const [spec, old] = [definitionSpec(draft), definitionSpec(before)];
      const errors = [];
      if (isEstablished(before)) {
        if (spec.scope !== old.scope) errors.push(invalid("spec.scope", spec.scope, "field is immutable"));
        if (spec.names.kind !== old.names.kind) {
          errors.push(invalid("spec.names.kind", spec.names.kind, "field is immutable"));
        }
      }
      if (spec.group !== old.group) errors.push(invalid("spec.group", spec.group, "field is immutable"));
      const { storedVersions = [] } = (before.status ?? {}) as Partial<DefinitionStatus>;
      for (const [index, name] of storedVersions.entries()) {
        if (spec.versions.some((version) => version.name === name)) continue;
        const detail = "must appear in spec.versions";
        errors.push(invalid(`status.storedVersions[${index}]`, name, detail));
      }
      return errors;
    },
  };
}

function statusOf(
  draft: KubeObject,
  before: KubeObject | undefined,
  registry: Registry,
  time: string,
): DefinitionStatus {
  const spec = definitionSpec(draft);
  const old = (before?.status ?? {}) as Partial<DefinitionStatus>;
  const taken = spec.names === undefined ? undefined : takenName(spec, registry);
  const condition = (type: string, status: Condition["status"], reason: string, message: string) => {
    const same = old.conditions?.find((each) => each.type === type && each.status === status);
    return { type, status, lastTransitionTime: same?.lastTransitionTime ?? time, reason, message };
  };
  const storage = (Array.isArray(spec.versions) ? spec.versions : []).find(
    (version) => version.storage,
  )?.name;
  const others = (old.conditions ?? []).filter(
    ({ type }) => !["NamesAccepted", "Established"].includes(type),
  );
  return {
    conditions: [
      ...others,
      taken === undefined
        ? condition("NamesAccepted", "True", "NoConflicts", "no conflicts found")
        : condition("NamesAccepted", "False", taken.reason, taken.message),
      taken === undefined
        ? condition("Established", "True", "InitialNamesAccepted", "the initial names have been accepted")
        : condition("Established", "False", "NotAccepted", "not all names are accepted"),
    ],
    acceptedNames: taken === undefined ? { ...spec.names } : {},
    storedVersions: [...new Set([...(old.storedVersions ?? []), ...(storage ? [storage] : [])])],
  };
}

/** Plural, singular, short names and kind are each unique within a group. */
function takenName(
  spec: DefinitionSpec,
  registry: Registry,
): { reason: string; message: string } | undefined {
  const collection = collectionOf(spec);
  const { plural, singular = "", shortNames = [], kind } = spec.names;
  for (const other of registry.all()) {
    if (other.group !== spec.group || other.collection === collection) continue;
    const used = [other.plural, other.singular, ...other.shortNames];
    const clash = [plural, singular, ...shortNames].find((name) => used.includes(name));
    if (clash !== undefined) return { reason: "PluralConflict", message: `"${clash}" is already in use` };
    if (other.kind === kind) return { reason: "KindConflict", message: `"${kind}" is already in use` };
  }
  return undefined;
}

function listOf(value: unknown): string[] {
  return Array.isArray(value) ? (value as string[]) : [];
}

/** The parts of a CustomResourceDefinition that the server acts on; their JSON types are checked before. */
export interface DefinitionSpec {
  group: string;
  scope: "Namespaced" | "Cluster";
  names: Names;
  versions: DefinitionVersion[];
  conversion?: {
    strategy?: string;
    webhook?: { clientConfig?: Record<string, unknown>; conversionReviewVersions?: string[] };
  };
}

export interface Names {
  plural: string;
  singular?: string;
  kind: string;
  listKind?: string;
  shortNames?: string[];
  categories?: string[];
}

export interface DefinitionVersion {
  name: string;
  served: boolean;
  storage: boolean;
  deprecated?: boolean;
  deprecationWarning?: string;
  schema?: { openAPIV3Schema?: Schema };
  subresources?: {
    status?: object;
    scale?: { specReplicasPath: string; statusReplicasPath: string; labelSelectorPath?: string };
  };
  additionalPrinterColumns?: PrinterColumn[];
  selectableFields?: { jsonPath: string }[];
}

export interface Condition {
  type: string;
  status: "True" | "False" | "Unknown";
  lastTransitionTime: string;
  reason: string;
  message: string;
}

export interface DefinitionStatus {
  conditions: Condition[];
  acceptedNames: Partial<Names>;
  storedVersions: string[];
}

export function definitionSpec(definition: KubeObject): DefinitionSpec {
  return (definition.spec ?? {}) as DefinitionSpec;
}

/** The collection of the definition's objects: `plural.group`, the definition's name. */
export function collectionOf({ group, names }: DefinitionSpec): string {
  return `${names.plural}.${group}`;
}

export function isEstablished(definition: KubeObject): boolean {
  const { conditions = [] } = (definition.status ?? {}) as Partial<DefinitionStatus>;
  return conditions.some((each) => each.type === "Established" && each.status === "True");
}
