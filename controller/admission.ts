import {
  type Config,
  type ConfigFinding,
  type ConfigIssue,
  type ConfigResources,
  isSameContent,
  lint,
  listOfKind,
  mayResolveItself,
  parseConfig,
  type Resource,
  validateRemoval,
  validateResource,
} from "#core/config/mod.ts";
import type { ServiceBook } from "#core/ipam/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import { validateObject } from "#k8s/schema/mod.ts";
import type { AdmissionPort, AdmissionRequest, AdmissionResult } from "#server/ports.ts";
import { fieldWarnings, servicesTouched } from "./admission_warnings.ts";
import { type FactSources, lintFacts } from "./findings.ts";

interface Parts extends FactSources {
  /** Whose configuration is read. */
  namespace: string;
  /** All configuration objects of the namespace, as stored; undefined until every kind is listed. */
  resources(): ConfigResources | undefined;
  /** The configuration in force. Without it, the stored objects alone count. */
  config?(): Config | undefined;
  book: Pick<ServiceBook, "decision" | "decisions">;
}

const allowed: AdmissionResult = { issues: [], warnings: [] };
/** The API server truncates longer warnings. */
const warningsMax = 16;

/** Validates writes against the caches, with the code that also validates stored objects. */
export class Admission implements AdmissionPort {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  review(request: AdmissionRequest): AdmissionResult | undefined {
    const { operation, kind, namespace, object, oldObject, isBeingDeleted } = request;
    if (namespace !== this.#parts.namespace) return this.#reviewOtherNamespace(request);
    const list = listOfKind[kind];
    // Even a rejected object may change what is not configuration, such as finalizers or the controller's mark.
    if (!list || isBeingDeleted || (object && oldObject && isSameContent(object, oldObject))) return allowed;
    const stored = this.#parts.resources();
    if (!stored) return undefined;
    const nodes = [...this.#parts.nodes.values()];
    const before: ConfigResources = { ...stored, ...(nodes.length > 0 && { nodes }) };
    if (operation === "DELETE" || !object) {
      const removed = oldObject ?? { kind, metadata: { name: request.name } };
      const issues = validateRemoval(removed, before);
      return { issues, warnings: issues.length > 0 ? [] : this.#warnings(request, list, before, undefined) };
    }
    const issues = validateResource(judged(object), before, this.#parts.config?.());
    return {
      issues,
      warnings: [
        ...fieldWarnings(object, namespace),
        ...(issues.length > 0 ? [] : this.#warnings(request, list, before, object)),
      ],
    };
  }

  #reviewOtherNamespace({ operation, namespace }: AdmissionRequest): AdmissionResult {
    const { namespace: own } = this.#parts;
    const sentence = `objects of namespace "${namespace}" are not read; the configuration is in namespace "${own}"`;
    if (operation !== "CREATE") return { issues: [], warnings: operation === "UPDATE" ? [sentence] : [] };
    const path = "metadata.namespace";
    const issue = { path, code: "object.namespace", message: `${path}: ${sentence}; create it there` };
    return { issues: [{ ...issue, kind: "", name: "" }], warnings: [] };
  }

  /** The effects of the write on Services, and lint findings about this object and others. */
  #warnings(
    { operation, kind, name }: AdmissionRequest,
    list: Exclude<keyof ConfigResources, "nodes" | "secrets">,
    before: ConfigResources,
    object: Resource | undefined,
  ): string[] {
    const { book } = this.#parts;
    const rest = before[list].filter(({ metadata }) => metadata.name !== name);
    const after = { ...before, [list]: object ? [...rest, object] : rest };
    const was = parseConfig(before, this.#parts.config?.());
    const is = parseConfig(after, was.config);
    const facts = lintFacts(this.#parts);
    const known = new Set(lint(was.config, facts).map(keyOf));
    const findings = lint(is.config, facts).filter((finding) => {
      // One `kubectl apply` creates pools, peers and advertisements in any order, and each kind arrives by its own
      // watch.
      if (operation !== "DELETE" && mayResolveItself(finding)) return false;
      return isAbout(finding, kind, name) || !known.has(keyOf(finding));
    });
    const touched = kind === "IPAddressPool" ? servicesTouched(name, was.config, is.config, book) : [];
    return [
      ...touched,
      ...newlyRejected(was.issues, is.issues),
      ...findings.map((finding) => wordsOf(finding, kind, name)),
    ].slice(0, warningsMax);
  }
}

/** Adds the issues of the kind's schema, as controller and speakers see them. */
function judged(object: Resource): Resource {
  const { kind, metadata } = object;
  const apiVersion = kind === "BGPPeer" ? "metallb.io/v1beta2" : "metallb.io/v1beta1";
  // With generateName the API server has not chosen the name yet: it ends in a star.
  const name = metadata.name.replace(/\*$/, "x");
  const found = validateObject(
    { ...object, apiVersion, metadata: { ...metadata, name } },
    { isStored: true },
  );
  if (!found?.resource) return object;
  const issues = found.issues.map((issue) => ({ ...issue, name: metadata.name }));
  const { spec } = found.resource;
  return { ...object, ...(spec !== undefined && { spec }), issues };
}

/** Objects that are in force now and would not be after the write, such as an advertisement whose alias is deleted. */
function newlyRejected(before: readonly ConfigIssue[], after: readonly ConfigIssue[]): string[] {
  const known = new Set(before.map(({ kind, name }) => `${kind}/${name}`));
  return after
    .filter(({ kind, name }) => !known.has(`${kind}/${name}`))
    .map(({ kind, name, message }) => `${kind} "${name}" is rejected by this write: ${message}`);
}

function isAbout(finding: ConfigFinding, kind: string, name: string): boolean {
  return finding.kind === kind && finding.name === name;
}

function keyOf({ kind, name, path, why }: ConfigFinding): string {
  return `${kind}/${name} ${path} ${why.code}`;
}

function wordsOf(finding: ConfigFinding, kind: string, name: string): string {
  const subject = isAbout(finding, kind, name) ? "" : `${finding.kind} "${finding.name}": `;
  return `${subject}${finding.path}: ${reasonText(finding.why)}`;
}
