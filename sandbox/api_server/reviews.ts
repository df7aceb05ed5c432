import { type FieldError, forbidden, invalid } from "#k8s/built_in/mod.ts";
import {
  type Attributes,
  type Authorization,
  type PolicyRule,
  type RulesOf,
  reviewedAttributes,
} from "./authorization/mod.ts";
import { isRecord, record, text } from "./object.ts";
import { builtInSchema, type Schema } from "./schema/mod.ts";
import { badRequest, invalidObject, type StatusError } from "./status_error.ts";
import type { User, Users } from "./users.ts";

const authentication = { group: "authentication.k8s.io", version: "v1", namespaced: false };
const authorization = { group: "authorization.k8s.io", version: "v1", namespaced: false };

/** The kinds that the API answers and does not store: reviews of tokens, of access and of rules. */
export function reviewKinds(users: Users, authorize: Authorizer, rulesOf: RulesOf): ReviewKind[] {
  return [
    {
      ...authentication,
      ...names("TokenReview"),
      answer(review) {
        const spec = record(review, "spec");
        const token = text(spec, "token");
        if (token === "") throw badRequest("token is required for TokenReview in authentication");
        const found = users.review(token, texts(spec.audiences));
        if (found === undefined) return { authenticated: false, error: "invalid bearer token", user: {} };
        return { authenticated: true, ...found };
      },
    },
    { ...authentication, ...names("SelfSubjectReview"), answer: (_, user) => ({ userInfo: user }) },
    {
      ...authorization,
      ...names("SelfSubjectAccessReview"),
      answer: (review, user) => ({
        ...authorize(user, attributesOf("SelfSubjectAccessReview", record(review, "spec"))),
      }),
    },
    {
      ...authorization,
      ...names("SubjectAccessReview"),
      answer(review) {
        const spec = record(review, "spec");
        const attributes = attributesOf("SubjectAccessReview", spec);
        return { ...authorize(subjectOf("SubjectAccessReview", spec), attributes) };
      },
    },
    {
      ...authorization,
      ...names("LocalSubjectAccessReview"),
      namespaced: true,
      answer(review, _, namespace) {
        const spec = record(review, "spec");
        const attributes = localAttributesOf(spec, namespace);
        return { ...authorize(subjectOf("LocalSubjectAccessReview", spec), attributes) };
      },
    },
    {
      ...authorization,
      ...names("SelfSubjectRulesReview"),
      answer(review, user) {
        const namespace = text(record(review, "spec"), "namespace");
        if (namespace === "") throw badRequest("no namespace on request");
        return rulesStatus(rulesOf(user, namespace));
      },
    },
  ];
}

function names(kind: string) {
  const singular = kind.toLowerCase();
  return { kind, singular, plural: `${singular}s`, schema: builtInSchema(`V1${kind}`) };
}

function texts(value: unknown): string[] {
  return Array.isArray(value) ? value.map(String) : [];
}

/** Decides whether a user may do something. */
export type Authorizer = (user: User, attributes: Attributes) => Authorization;

const one = "exactly one of nonResourceAttributes or resourceAttributes must be specified";
const notBoth = "cannot be specified in combination with resourceAttributes";

/** The attributes of an access review. Throws a 422 unless there is exactly one kind of them. */
export function attributesOf(kind: string, spec: Record<string, unknown>): Attributes {
  const { resourceAttributes, nonResourceAttributes } = spec;
  if (resourceAttributes !== undefined && nonResourceAttributes !== undefined)
    throw refused(kind, invalid("spec.nonResourceAttributes", nonResourceAttributes, notBoth));
  const attributes = reviewedAttributes(spec);
  if (attributes) return attributes;
  throw refused(kind, invalid("spec.resourceAttributes", null, one));
}

/**
 * As {@link attributesOf}, in one namespace: "" in the review means that of the URL, and another one is
 * refused.
 */
export function localAttributesOf(spec: Record<string, unknown>, namespace: string): Attributes {
  const kind = "LocalSubjectAccessReview";
  if (spec.nonResourceAttributes !== undefined)
    throw refused(kind, forbidden("spec.nonResourceAttributes", "disallowed on this kind of request"));
  const attributes = attributesOf(kind, spec);
  const given = text(record(spec, "resourceAttributes"), "namespace");
  if (given === "" || given === namespace) return { ...attributes, namespace } as Attributes;
  throw refused(kind, invalid("spec.resourceAttributes.namespace", given, "must match metadata.namespace"));
}

/** The subject of a review; it is in `system:authenticated` only if the review says so. */
export function subjectOf(kind: string, spec: Record<string, unknown>): User {
  const groups = Array.isArray(spec.groups) ? spec.groups.map(String) : [];
  const [username, uid] = [text(spec, "user"), text(spec, "uid")];
  if (username === "" && groups.length === 0)
    throw refused(kind, invalid("spec.user", "", "at least one of user or group must be specified"));
  const extra = isRecord(spec.extra) ? (spec.extra as Record<string, string[]>) : undefined;
  return { username, groups, ...(uid !== "" && { uid }), ...(extra && { extra }) };
}

function refused(kind: string, error: FieldError): StatusError {
  const named = { group: "authorization.k8s.io", plural: `${kind.toLowerCase()}s`, kind };
  return invalidObject(named, "", [error]);
}

/**
 * The status of a SelfSubjectRulesReview: the output of `kubectl auth can-i --list`. RBAC knows all rules.
 */
export function rulesStatus(rules: readonly PolicyRule[]): Record<string, unknown> {
  return {
    resourceRules: rules
      .filter(({ resources }) => resources.length > 0)
      .map(({ verbs, apiGroups, resources, resourceNames }) => ({
        ...{ verbs, apiGroups, resources },
        ...(resourceNames.length > 0 && { resourceNames }),
      })),
    nonResourceRules: rules
      .filter(({ nonResourceURLs }) => nonResourceURLs.length > 0)
      .map(({ verbs, nonResourceURLs }) => ({ verbs, nonResourceURLs })),
    incomplete: false,
  };
}

/** A resource that stores nothing: it answers the posted object. */
export interface ReviewKind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly plural: string;
  readonly singular: string;
  readonly namespaced: boolean;
  readonly schema: Schema;
  /**
   * The status in the answer to `review`, sent by `user`; `namespace` is that of the URL, "" if it has none.
   */
  answer(review: Record<string, unknown>, user: User, namespace: string): Record<string, unknown>;
}
