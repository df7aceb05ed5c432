import { convertObject, withoutV1beta1Zeros } from "#core/config/conversion/mod.ts";
import { type ConfigIssue, type Resource, textsOf } from "#core/config/mod.ts";
import { type Reason, type ReasonCode, type ReasonParams, reason, reasonText } from "#core/reason/mod.ts";
import {
  applyDefaults,
  findProblems,
  isRecord,
  nearestName,
  pruneUnknown,
  type Schema,
} from "#core/schema/mod.ts";
import { type ConfigKind, configKinds, group, stateKinds } from "./definitions.ts";
import { validateMetadata } from "./metadata.ts";
import { reasonOfProblem, reasonOfUnknown } from "./reasons.ts";

/** An issue with one field of an object. It always has its reason as data. */
export type ObjectIssue = Required<ConfigIssue>;

export interface ValidatedObject {
  /**
   * Input for `parseConfig` and `validateResource`: in the version that controller and speakers read, with defaults.
   * Absent if the kind or its version is unknown.
   */
  readonly resource?: Resource;
  readonly issues: readonly ObjectIssue[];
}

export interface ValidateOptions {
  /**
   * The namespace of the configuration; an object of another namespace is rejected. Absent: any namespace is allowed.
   */
  readonly namespace?: string | undefined;
  /**
   * The API server has already accepted the object. An unknown field then comes from a newer definition and is ignored.
   */
  readonly isStored?: boolean;
}

/**
 * Validates an object as the API server does: the schema of its kind in `k8s/crds`, the rules for metadata, and the
 * namespace. `check`, `convert`, the webhook, the controller and the speakers read every object with this function.
 * Undefined for an object that is not configuration of metallb.io. The object itself is not changed.
 */
export function validateObject(object: unknown, options: ValidateOptions = {}): ValidatedObject | undefined {
  if (!isRecord(object)) return undefined;
  const issues: ObjectIssue[] = [];
  const addIssue = addIssueTo(issues, object);
  const found = findKind(object, addIssue);
  if (found === undefined) return issues.length > 0 ? { issues } : undefined;

  const { kind, version } = found;
  const draft = structuredClone(object);
  if (options.isStored && kind.kind === "BGPPeer" && isRecord(draft.spec))
    draft.spec = withoutV1beta1Zeros(draft.spec);
  issues.push(...applySchema(draft, kind.schemas.get(version) ?? {}, options.isStored === true));
  validateMetadata(draft.metadata, addIssue, options.namespace);

  const resource = resourceOf(inVersion(draft, kind.version), kind.kind);
  return { resource: { ...resource, issues }, issues };
}

/** Validates an object of any kind by its schema and the rules for metadata. */
export function validateBySchema(object: Readonly<Record<string, unknown>>, schema: Schema): ObjectIssue[] {
  const draft = structuredClone(object);
  const issues = applySchema(draft, schema, false);
  validateMetadata(draft.metadata, addIssueTo(issues, object), undefined);
  return issues;
}

/**
 * At most this many unknown fields and this many invalid values are reported, because each costs a search for its line and
 * for a similar name.
 */
const issuesMax = 100;

/** Removes unknown fields from the draft, adds the defaults, and returns its issues. */
function applySchema(draft: Record<string, unknown>, schema: Schema, isStored: boolean): ObjectIssue[] {
  const unknown = pruneUnknown(draft, schema).slice(0, issuesMax);
  applyDefaults(draft, schema);
  const problems = findProblems(draft, schema, "").slice(0, issuesMax);
  // If there is an object instead of a string, issues about its fields would only distract.
  const isInside = (path: string): boolean =>
    problems.some(({ rule, path: outer }) => rule === "type" && path.startsWith(`${outer}.`));
  return [
    ...(isStored ? [] : unknown).flatMap((field) =>
      isInside(field.path) ? [] : issueOf(draft, field.path, reasonOfUnknown(field, schema)),
    ),
    ...problems.map((problem) => issueOf(draft, problem.path, reasonOfProblem(problem, textOf(draft.kind)))),
  ];
}

function addIssueTo(issues: ObjectIssue[], object: Readonly<Record<string, unknown>>): AddIssue {
  return (path, code, params = {}) => void issues.push(issueOf(object, path, reason(code, params)));
}

export type AddIssue = (path: string, code: ReasonCode, params?: ReasonParams) => void;

/** The kind and version to validate against. Reports an apiVersion or kind that looks like a misspelt one of ours. */
function findKind(
  object: Record<string, unknown>,
  addIssue: AddIssue,
): { kind: ConfigKind; version: string } | undefined {
  const apiVersion = textOf(object.apiVersion);
  const name = textOf(object.kind);
  const [, objectGroup = "", version = ""] = /^(.*?)(?:\/([^/]*))?$/.exec(apiVersion) ?? [];
  const kind = configKinds.get(name);
  if (objectGroup !== group) {
    // Other groups have kinds with these names, too (Calico's BGPPeer), so only similar groups count as misspelt.
    const isMeant = apiVersion === "" || nearestName(objectGroup, [group]) !== undefined;
    if (kind === undefined || !isMeant) return undefined;
    const wanted = `${group}/${kind.version}`;
    if (apiVersion === "") addIssue("apiVersion", "object.no-api-version", { wanted });
    else addIssue("apiVersion", "object.api-version", { kind: name, found: apiVersion, wanted });
    return undefined;
  }
  if (kind?.schemas.has(version)) return { kind, version };
  if (stateKinds.has(name)) return undefined;
  const known = [...configKinds.keys()];
  const nearest = nearestName(name, known);
  if (kind !== undefined) {
    const wanted = [...kind.schemas.keys()].map((each) => `${group}/${each}`).join(" or ");
    addIssue("apiVersion", "object.api-version", { kind: name, found: apiVersion, wanted });
  } else if (name === "") addIssue("kind", "object.no-kind");
  else if (name === "AddressPool") addIssue("kind", "object.address-pool");
  else if (nearest !== undefined) addIssue("kind", "object.kind-near", { kind: name, nearest });
  else addIssue("kind", "object.kind", { kind: name, known: known.join(", ") });
  return undefined;
}

function issueOf(object: Readonly<Record<string, unknown>>, place: string, why: Reason): ObjectIssue {
  const kind = textOf(object.kind) || "object";
  const name = isRecord(object.metadata) ? textOf(object.metadata.name) : "";
  // Keys of labels and annotations contain dots themselves.
  const path = place.replace(/^(metadata\.(?:labels|annotations))\.(.+)$/, '$1["$2"]');
  const sentence = reasonText(why);
  return { kind, name, path, code: why.code, message: path === "" ? sentence : `${path}: ${sentence}`, why };
}

function inVersion(object: Record<string, unknown>, version: string): Record<string, unknown> {
  if (object.apiVersion === `${group}/${version}`) return object;
  const conversion = convertObject(object, `${group}/${version}`);
  return "converted" in conversion ? { ...conversion.converted } : object;
}

/** The parts that core/config reads, each with its expected type; other values are reported as issues. */
function resourceOf(object: Record<string, unknown>, kind: string): Resource {
  const metadata = isRecord(object.metadata) ? object.metadata : {};
  const { namespace, generation, creationTimestamp } = metadata;
  return {
    kind,
    metadata: {
      name: textOf(metadata.name),
      ...(typeof namespace === "string" && namespace !== "" && { namespace }),
      labels: textsOf(metadata.labels),
      annotations: textsOf(metadata.annotations),
      ...(typeof generation === "number" && { generation }),
      ...(typeof creationTimestamp === "string" && { creationTimestamp }),
    },
    spec: object.spec,
  };
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}
