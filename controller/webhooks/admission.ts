import type { Clock } from "#clock/mod.ts";
import { type ClusterState, configurationAfter, type ValidatedConfiguration } from "#core/cluster/mod.ts";
import {
  type ConfigFinding,
  type ConfigIssue,
  isSameContent,
  listOfKind,
  type Resource,
  validateRemoval,
  validateResource,
} from "#core/config/mod.ts";
import { checkJson, inputLimits, LimitError } from "#core/input/mod.ts";
import { rowOf } from "#core/problem/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import { lintFindings, Prediction } from "#core/report/mod.ts";
import { validateObject } from "#k8s/schema/mod.ts";
import type { AdmissionPort, AdmissionRequest, AdmissionResult } from "#server/ports.ts";
import { effectWarnings, fieldWarnings } from "./admission_warnings.ts";

const allowed: AdmissionResult = { issues: [], warnings: [] };
/** The API server truncates longer warnings. */
const warningsMax = 16;
/** The write waits for the answer, and so does the rest of the controller. */
const predictionMaxMs = 200;

/**
 * The validating admission webhook. It checks a write against the cluster state, with the code that also validates stored
 * objects.
 */
export class Admission implements Pick<AdmissionPort, "review"> {
  /**
   * `namespace` is the namespace of the configuration. `runOptional` runs the code for warnings, and returns undefined if that
   * fails, because a write is never refused just because its effects cannot be predicted.
   */
  constructor(
    private readonly state: ClusterState,
    private readonly namespace: string,
    private readonly clock: Pick<Clock, "steady">,
    private readonly runOptional: (warn: () => string[]) => string[] | undefined = (warn) => warn(),
  ) {}

  review(request: AdmissionRequest): AdmissionResult | undefined {
    const { operation, kind, namespace, object, oldObject, isBeingDeleted } = request;
    if (namespace !== this.namespace) return this.#reviewOtherNamespace(request);
    const list = listOfKind[kind];
    // Even a rejected object may change what is not configuration, such as finalizers or the controller's annotation.
    if (!list || isBeingDeleted || (object && oldObject && isSameContent(object, oldObject))) return allowed;
    const { configuration } = this.state;
    if (!configuration) return undefined;
    const written = operation === "DELETE" ? undefined : object;
    const tooLarge = written && sizeIssue(written);
    if (tooLarge) return { issues: [tooLarge], warnings: [] };
    const issues = written
      ? validateResource(withSchemaIssues(written), configuration.resources, configuration.config)
      : validateRemoval(oldObject ?? { kind, metadata: { name: request.name } }, configuration.resources);
    const warnings = this.runOptional(() => [
      ...(written ? fieldWarnings(written, namespace) : []),
      ...(issues.length > 0 ? [] : this.#effects(request, configuration, written)),
    ]);
    return { issues, warnings: warnings ?? [] };
  }

  #reviewOtherNamespace({ operation, namespace }: AdmissionRequest): AdmissionResult {
    const own = this.namespace;
    const sentence = `objects of namespace "${namespace}" are not read; the configuration is in namespace "${own}"`;
    if (operation !== "CREATE") return { issues: [], warnings: operation === "UPDATE" ? [sentence] : [] };
    const path = "metadata.namespace";
    const issue = { path, code: "object.namespace", message: `${path}: ${sentence}; create it there` };
    return { issues: [{ ...issue, kind: "", name: "" }], warnings: [] };
  }

  /** The effects of the write on Services, and lint findings about this object and others. */
  #effects(
    { operation, kind, name }: AdmissionRequest,
    before: ValidatedConfiguration,
    object: Resource | undefined,
  ): string[] {
    const { state, clock } = this;
    const configuration = configurationAfter(before, [...state.nodes.values()], { kind, name, object });
    const prediction = new Prediction(state, state.after({ type: "configuration", configuration }));
    for (const endsAt = clock.steady() + predictionMaxMs; clock.steady() < endsAt && prediction.step(); );
    const caused = new Set(prediction.newFindings());
    const findings = lintFindings(prediction.after).filter((finding) => {
      // One `kubectl apply` creates pools, peers and advertisements in any order, and each kind arrives by its own
      // watch.
      if (operation !== "DELETE" && rowOf(finding.why)?.awaitsObject) return false;
      if (rowOf(finding.why)?.severity === "info") return false;
      // Whether a BGP setting has an effect depends on all peers, and more of them may follow.
      const isOfNewPeer =
        operation === "CREATE" && kind === "BGPPeer" && finding.why.code === "lint.no-effect";
      if (isOfNewPeer) return isAbout(finding, kind, name);
      return isAbout(finding, kind, name) || caused.has(finding);
    });
    return [
      ...effectWarnings(prediction, kind === "IPAddressPool" ? name : undefined),
      ...newlyRejected(before.issues, configuration.issues),
      ...findings.map((finding) => wordsOf(finding, kind, name)),
    ].slice(0, warningsMax);
  }
}

/** Validation takes memory for each value, and more for each fault. */
function sizeIssue({ kind, metadata: { name }, spec = {} }: Resource): ConfigIssue | undefined {
  try {
    checkJson(JSON.stringify(spec), { ...inputLimits, textEntries: inputLimits.objectEntries });
    return undefined;
  } catch (error) {
    if (!(error instanceof LimitError)) throw error;
    return { kind, name, path: "spec", code: error.why.code, message: `spec: ${error.message}` };
  }
}

/** Adds the issues of the kind's schema, as controller and speakers see them. */
function withSchemaIssues(object: Resource): Resource {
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

function wordsOf(finding: ConfigFinding, kind: string, name: string): string {
  const subject = isAbout(finding, kind, name) ? "" : `${finding.kind} "${finding.name}": `;
  return `${subject}${finding.path}: ${reasonText(finding.why)}`;
}
