import { record, records, text } from "../object.ts";
import type { Collection, Store } from "../store/mod.ts";
import type { User } from "../users.ts";
import type { Attributes } from "./attributes.ts";

export interface Authorization {
  readonly allowed: boolean;
  readonly reason: string;
}

/** The rules that a user has in a namespace. */
export type RulesOf = (user: User, namespace: string) => PolicyRule[];

/** Rules that a user has through one binding. */
interface Grant {
  /** The namespace of the grant; undefined: everywhere. */
  readonly namespace: string | undefined;
  readonly rules: readonly PolicyRule[];
  readonly reason: string;
}

const masters = "system:masters";

/**
 * Authorizes users by the stored Roles, ClusterRoles and bindings (kubernetes.io "Using RBAC Authorization").
 * Members of `system:masters` can do everything, with or without roles. A user's rules are computed once, and
 * again after a role or binding changed.
 */
export class Rbac {
  readonly #store: Store;
  readonly #grants = new Map<string, readonly Grant[]>();

  constructor(store: Store) {
    this.#store = store;
    const ours = new Set(["roles", "clusterroles", "rolebindings", "clusterrolebindings"].map(inGroup));
    store.onChange((collection) => {
      if (ours.has(collection.id)) this.#grants.clear();
    });
  }

  readonly authorize = (user: User, attributes: Attributes): Authorization => {
    if (user.groups.includes(masters)) return { allowed: true, reason: `member of the group ${masters}` };
    const namespace = "path" in attributes ? "" : attributes.namespace;
    for (const grant of this.#grantsOf(user)) {
      if (grant.namespace !== undefined && (grant.namespace !== namespace || "path" in attributes)) continue;
      if (grant.rules.some((rule) => ruleAllows(rule, attributes)))
        return { allowed: true, reason: grant.reason };
    }
    return { allowed: false, reason: "" };
  };

  /** All rules of a user in a namespace, including those for every namespace. */
  readonly rulesOf: RulesOf = (user, namespace) =>
    this.#grantsOf(user)
      .filter((grant) => grant.namespace === undefined || grant.namespace === namespace)
      .flatMap(({ rules }) => rules);

  #grantsOf(user: User): readonly Grant[] {
    const id = `${user.username}\n${user.groups.join("\n")}`;
    let grants = this.#grants.get(id);
    if (grants === undefined) {
      grants = [...this.#bound(user, "ClusterRoleBinding"), ...this.#bound(user, "RoleBinding")];
      this.#grants.set(id, grants);
    }
    return grants;
  }

  #bound(user: User, kind: "ClusterRoleBinding" | "RoleBinding"): Grant[] {
    const grants: Grant[] = [];
    for (const stored of this.#collection(`${kind.toLowerCase()}s`).list()) {
      const { metadata, ...binding } = stored.object;
      const namespace = kind === "RoleBinding" ? metadata.namespace : undefined;
      const subject = records(binding, "subjects").find((each) => isSubject(each, user, namespace));
      if (!subject) continue;
      const roleRef = record(binding, "roleRef");
      const role = this.#role(text(roleRef, "kind"), text(roleRef, "name"), namespace);
      if (!role) continue;
      const name = namespace === undefined ? metadata.name : `${metadata.name}/${namespace}`;
      const to = `${text(subject, "kind")} "${subjectName(subject)}"`;
      const reason = `RBAC: allowed by ${kind} "${name}" of ${text(roleRef, "kind")} "${text(roleRef, "name")}" to ${to}`;
      grants.push({ namespace, rules: policyRules(role), reason });
    }
    return grants;
  }

  #role(kind: string, name: string, namespace: string | undefined): Record<string, unknown> | undefined {
    if (kind === "ClusterRole") return this.#collection("clusterroles").get("", name)?.object;
    return namespace === undefined ? undefined : this.#collection("roles").get(namespace, name)?.object;
  }

  #collection(plural: string): Collection {
    return this.#store.collection(inGroup(plural));
  }
}

function inGroup(plural: string): string {
  return `${plural}.rbac.authorization.k8s.io`;
}

function isSubject(subject: Record<string, unknown>, user: User, namespace: string | undefined): boolean {
  const name = text(subject, "name");
  switch (text(subject, "kind")) {
    case "User":
      return name === user.username;
    case "Group":
      return user.groups.includes(name);
    case "ServiceAccount":
      return (
        user.username === `system:serviceaccount:${text(subject, "namespace") || (namespace ?? "")}:${name}`
      );
    default:
      return false;
  }
}

function subjectName(subject: Record<string, unknown>): string {
  const [name, namespace] = [text(subject, "name"), text(subject, "namespace")];
  return namespace === "" ? name : `${name}/${namespace}`;
}

/** A PolicyRule as it is written in a Role (rbac.authorization.k8s.io/v1). */
export interface PolicyRule {
  readonly verbs: readonly string[];
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames: readonly string[];
  readonly nonResourceURLs: readonly string[];
}

/** The rules of a Role or ClusterRole; an invalid list counts as empty. */
export function policyRules(role: Record<string, unknown>): PolicyRule[] {
  const rules = Array.isArray(role.rules) ? role.rules : [];
  return rules.map((rule) => ({
    verbs: texts(rule?.verbs),
    apiGroups: texts(rule?.apiGroups),
    resources: texts(rule?.resources),
    resourceNames: texts(rule?.resourceNames),
    nonResourceURLs: texts(rule?.nonResourceURLs),
  }));
}

/**
 * Whether the rule allows it (k8s.io/component-helpers `auth/rbac/validation`): `*` matches every verb, group
 * and resource; `pods` does not include `pods/status`, and `*` + `/status` matches that subresource of every
 * resource.
 */
export function ruleAllows(rule: PolicyRule, attributes: Attributes): boolean {
  if (!has(rule.verbs, attributes.verb)) return false;
  if ("path" in attributes) return rule.nonResourceURLs.some((url) => urlCovers(url, attributes.path));
  const { group, resource, subresource, name } = attributes;
  const wanted = subresource === "" ? resource : `${resource}/${subresource}`;
  const coversResource =
    has(rule.resources, wanted) || (subresource !== "" && rule.resources.includes(`*/${subresource}`));
  const coversName = rule.resourceNames.length === 0 || rule.resourceNames.includes(name);
  return has(rule.apiGroups, group) && coversResource && coversName;
}

function has(list: readonly string[], wanted: string): boolean {
  return list.includes("*") || list.includes(wanted);
}

/** A final `*` matches any rest of the path. */
function urlCovers(url: string, path: string): boolean {
  return url === path || (url.endsWith("*") && path.startsWith(url.slice(0, -1)));
}

function texts(value: unknown): string[] {
  return Array.isArray(value) ? value.filter((each) => typeof each === "string") : [];
}
