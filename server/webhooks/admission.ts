import * as v from "valibot";
import { convertObject } from "#core/config/conversion/mod.ts";
import { type ConfigIssue, helmFieldManager, isConflict, type Resource } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { isTextMap } from "#core/schema/mod.ts";
import type { AdmissionPort, AdmissionRequest } from "../ports.ts";
import { MalformedReview, readReview } from "./review.ts";

const text = v.nullish(v.string(), "");
const labels = v.nullish(v.custom<Record<string, string>>(isTextMap, "must be a map of strings"), {});

const object = v.looseObject({
  apiVersion: v.string(),
  kind: v.string(),
  metadata: v.looseObject({
    name: text,
    generateName: text,
    namespace: text,
    labels,
    annotations: labels,
    deletionTimestamp: v.nullish(v.string()),
  }),
  spec: v.optional(v.unknown()),
});

/** The fields of an AdmissionReview (admission.k8s.io/v1) that are used. */
const schema = v.object({
  apiVersion: v.literal("admission.k8s.io/v1"),
  kind: v.literal("AdmissionReview"),
  request: v.object({
    uid: v.pipe(v.string(), v.nonEmpty()),
    kind: v.object({ group: v.string(), version: v.string(), kind: v.string() }),
    operation: v.picklist(["CREATE", "UPDATE", "DELETE", "CONNECT"]),
    namespace: text,
    name: text,
    object: v.nullish(object),
    oldObject: v.nullish(object),
    dryRun: v.nullish(v.boolean(), false),
    options: v.nullish(v.object({ fieldManager: text })),
    userInfo: v.nullish(v.object({ username: text })),
  }),
});

/** An object can have a fault in each of 10,000 lines. The next ones are named when these are corrected. */
const notesMax = 100;

type ReviewedObject = v.InferOutput<typeof object>;

/** The answer to one AdmissionReview; undefined until the port has read the configuration. */
export function answerAdmission(kind: string, body: string, port: AdmissionPort): object | undefined {
  const { apiVersion, kind: envelope, request } = readReview("an AdmissionReview", schema, body);
  if (request.kind.group !== "metallb.io" || request.kind.kind !== kind) {
    const actual = `${request.kind.group}/${request.kind.kind}`;
    throw new MalformedReview(`this path reviews metallb.io/${kind}, not ${actual}`);
  }
  const { uid, operation } = request;
  const answer = (response: object) => ({ apiVersion, kind: envelope, response: { uid, ...response } });
  if (operation === "CONNECT") return answer({ allowed: true });
  if (operation !== "DELETE" && !request.object)
    throw new MalformedReview(`request.object is missing, but the operation is ${operation}`);

  const reviewed: AdmissionRequest = {
    operation,
    kind,
    namespace: request.namespace,
    name: nameOf(request),
    ...(request.object && { object: toResource(request.object, nameOf(request)) }),
    ...(request.oldObject && { oldObject: toResource(request.oldObject, nameOf(request)) }),
    isBeingDeleted: Boolean(request.object?.metadata.deletionTimestamp),
    ...(request.userInfo?.username && { username: request.userInfo.username }),
    ...(request.options?.fieldManager && { fieldManager: request.options.fieldManager }),
    ...(request.dryRun && { isDryRun: true }),
  };
  const result = port.review(reviewed);
  if (!result) return undefined;
  // A dry run checks one object at a time (kubectl diff, Argo CD), and so does the controller when it applies the Helm values. Another
  // object of the same change may resolve a conflict.
  const isPartOfChange = request.dryRun || reviewed.fieldManager === helmFieldManager;
  const isPassing = (issue: ConfigIssue): boolean => isPartOfChange && isConflict(issue);
  const passing = result.issues.filter(isPassing);
  const issues = result.issues.filter((issue) => !isPassing(issue)).slice(0, notesMax);
  const warnings = [...passing.map(({ message }) => message), ...result.warnings].slice(0, notesMax);
  return answer({
    allowed: issues.length === 0,
    ...(issues.length > 0 && { status: denial(kind, reviewed.name, issues) }),
    ...(warnings.length > 0 && { warnings }),
  });
}

/** The answer to the AdmissionReview of the Secret with the Helm values; undefined until the port has read the configuration. */
export function answerValues(body: string, port: AdmissionPort): object | undefined {
  const { apiVersion, kind, request } = readReview("an AdmissionReview", schema, body);
  const { uid, object, oldObject } = request;
  // Helm writes the Secret in every upgrade, which must also work while earlier values are not applied.
  const isUnchanged = isEqual(object?.data, oldObject?.data);
  const result = isUnchanged ? { refusal: undefined, warnings: [] } : port.reviewValues(object?.data);
  if (!result) return undefined;
  const { refusal, warnings } = result;
  const message = `the Helm value configuration is refused: ${refusal}`;
  const status = refusal && { status: "Failure", code: 400, reason: "BadRequest", message };
  return {
    apiVersion,
    kind,
    response: { uid, allowed: !refusal, status, warnings: warnings.slice(0, notesMax) },
  };
}

/** With `generateName` the API server has not chosen the name yet. */
function nameOf({ name, object }: { name: string | null; object?: ReviewedObject | null | undefined }) {
  const { name: own, generateName } = object?.metadata ?? {};
  return name || own || (generateName ? `${generateName}*` : "");
}

/** The object in the version that the configuration uses; matchPolicy Exact sends others. */
function toResource(reviewed: ReviewedObject, name: string): Resource {
  const { kind, metadata } = reviewed;
  const { labels, annotations, namespace } = metadata;
  const modern = kind === "BGPPeer" ? convertObject(reviewed, "metallb.io/v1beta2") : { converted: reviewed };
  if ("failed" in modern) throw new MalformedReview(modern.failed);
  const { spec } = modern.converted;
  return { kind, metadata: { name, ...(namespace && { namespace }), labels, annotations }, spec };
}

/** Problems that no other value can solve are Forbidden, the rest Invalid (metav1.Status). */
const forbidden: ReadonlySet<string> = new Set(["object.namespace", "bfd-profile.in-use"]);

function denial(kind: string, name: string, issues: readonly ConfigIssue[]): object {
  const isForbidden = issues.some(({ code }) => forbidden.has(code));
  return {
    status: "Failure",
    code: isForbidden ? 403 : 422,
    reason: isForbidden ? "Forbidden" : "Invalid",
    message: issues.map(({ message }) => message).join("; "),
    details: {
      group: "metallb.io",
      kind,
      name,
      causes: issues.map(({ path, message }) => ({
        reason: "FieldValueInvalid",
        field: path,
        // The field is in a separate property.
        message: message.startsWith(`${path}: `) ? message.slice(path.length + 2) : message,
      })),
    },
  };
}
