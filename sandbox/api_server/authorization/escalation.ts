import { isEqual } from "#core/equal/mod.ts";
import type { Kind } from "../kinds/mod.ts";
import { type KubeObject, record, text } from "../object.ts";
import { forbiddenRequest, notFound } from "../status_error.ts";
import type { Store } from "../store/mod.ts";
import type { User } from "../users.ts";
import type { Attributes } from "./attributes.ts";
import { type PolicyRule, policyRules, Rbac, ruleAllows } from "./rbac.ts";

const group = "rbac.authorization.k8s.io";
const everything: readonly PolicyRule[] = [
  { verbs: ["*"], apiGroups: ["*"], resources: ["*"], resourceNames: [], nonResourceURLs: [] },
  { verbs: ["*"], apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: ["*"] },
];

/** A role or binding as it would be stored. */
export interface RbacWrite {
  readonly kind: Kind;
  readonly user: User;
  readonly verb: "create" | "update" | "patch";
  readonly before: KubeObject | undefined;
  readonly after: KubeObject;
}

/**
 * Users cannot grant rights that they lack (kubernetes.io "Using RBAC Authorization", Privilege escalation
 * prevention and bootstrapping): writing a role needs all of its rules, or the verb `escalate`; writing a
 * binding needs all rights of the role, or the verb `bind` on it. Members of `system:masters` are not
 * checked.
 */
export class EscalationGuard {
  readonly #store: Store;
  readonly #rbac: Rbac;

  constructor(store: Store) {
    this.#store = store;
    this.#rbac = new Rbac(store);
  }

  concerns(kind: Kind, user: User): boolean {
    return kind.group === group && !user.groups.includes("system:masters");
  }

  /** Throws the refusal. */
  check(write: RbacWrite): void {
    const { before, after, kind } = write;
    if (before !== undefined && isEqual(withoutLifecycle(before), withoutLifecycle(after))) return;
    if (kind.kind.endsWith("Binding")) this.#checkBinding(write);
    else this.#checkRole(write);
  }

  #checkRole(write: RbacWrite): void {
    const { kind, user, verb, before, after } = write;
    const { name, namespace = "" } = after.metadata;
    const role = { group, resource: kind.plural, subresource: "", namespace };
    const named = verb === "create" ? "" : name;
    if (this.#rbac.authorize(user, { ...role, verb: "escalate", name: named }).allowed) return;
    this.#confirm(write, policyRules(after));
    const isAggregate = [before, after].some((each) => each?.aggregationRule !== undefined);
    if (!isAggregate || missingRights(this.#rbac.rulesOf(user, namespace), everything).length === 0) return;
    // Its rules come from the roles that it selects.
    throw forbiddenRequest(kind, name, "must have cluster-admin privileges to use the aggregationRule");
  }

  #checkBinding(write: RbacWrite): void {
    const { user, after } = write;
    const { namespace = "" } = after.metadata;
    const roleRef = record(after, "roleRef");
    const [roleKind, name] = [text(roleRef, "kind"), text(roleRef, "name")];
    const plural = roleKind === "ClusterRole" ? "clusterroles" : "roles";
    const bind = { verb: "bind", group, resource: plural, subresource: "", namespace, name };
    if (this.#rbac.authorize(user, bind).allowed) return;
    const home = plural === "clusterroles" ? "" : namespace;
    const role = this.#store.collection(`${plural}.${group}`).get(home, name)?.object;
    if (role === undefined) throw notFound({ group, plural, kind: roleKind }, name);
    this.#confirm(write, policyRules(role));
  }

  #confirm({ kind, user, after }: RbacWrite, wanted: readonly PolicyRule[]): void {
    const missing = missingRights(this.#rbac.rulesOf(user, after.metadata.namespace ?? ""), wanted);
    if (missing.length === 0) return;
    const who = `user ${JSON.stringify(user.username)} (groups=${quoted(user.groups)})`;
    const why = `${who} is attempting to grant RBAC permissions not currently held:\n${describeRights(missing).join("\n")}`;
    throw forbiddenRequest(kind, after.metadata.name, why);
  }
}

/** Without the fields that the garbage collector changes and without managed fields. */
function withoutLifecycle({ metadata, ...rest }: KubeObject): object {
  const {
    ownerReferences: _owners,
    finalizers: _finalizers,
    managedFields: _managers,
    resourceVersion: _version,
    ...kept
  } = metadata;
  return { ...rest, metadata: kept };
}

/** One right: a rule with one verb on one resource, at most one name, or one path. */
interface Right {
  readonly rule: PolicyRule;
  readonly attributes: Attributes;
}

/** The rights among `wanted` that no rule of `held` covers (k8s.io/component-helpers `auth/rbac/validation.Covers`). */
export function missingRights(held: readonly PolicyRule[], wanted: readonly PolicyRule[]): PolicyRule[] {
  return wanted
    .flatMap(rightsOf)
    .filter(({ attributes }) => !held.some((rule) => ruleAllows(rule, attributes)))
    .map(({ rule }) => rule);
}

function rightsOf({ apiGroups, resources, verbs, resourceNames, nonResourceURLs }: PolicyRule): Right[] {
  const none: PolicyRule = {
    apiGroups: [],
    resources: [],
    verbs: [],
    resourceNames: [],
    nonResourceURLs: [],
  };
  const names = resourceNames.length === 0 ? [""] : resourceNames;
  const ofResources = apiGroups.flatMap((group) =>
    resources.flatMap((resource) =>
      verbs.flatMap((verb) =>
        names.map((name) => {
          const [plural = "", ...rest] = resource.split("/");
          const rule = { ...none, apiGroups: [group], resources: [resource], verbs: [verb] };
          return {
            rule: name === "" ? rule : { ...rule, resourceNames: [name] },
            attributes: { verb, group, resource: plural, subresource: rest.join("/"), namespace: "", name },
          };
        }),
      ),
    ),
  );
  const ofPaths = nonResourceURLs.flatMap((path) =>
    verbs.map((verb) => ({
      rule: { ...none, nonResourceURLs: [path], verbs: [verb] },
      attributes: { verb, path },
    })),
  );
  return [...ofResources, ...ofPaths];
}

/**
 * `{APIGroups:[""], Resources:["pods"], Verbs:["get" "list"]}` each, with the rights of one resource on one
 * line.
 */
export function describeRights(rights: readonly PolicyRule[]): string[] {
  const byResource = new Map<string, PolicyRule>();
  for (const right of rights) {
    // As in a real server, paths are not combined.
    const verb = right.nonResourceURLs.length > 0 ? right.verbs : [];
    const key = JSON.stringify({ ...right, verbs: verb });
    const known = byResource.get(key);
    byResource.set(key, known ? { ...known, verbs: [...known.verbs, ...right.verbs] } : right);
  }
  return [...new Set([...byResource.values()].map(describe))].sort();
}

function describe({ apiGroups, resources, nonResourceURLs, resourceNames, verbs }: PolicyRule): string {
  const parts = { APIGroups: apiGroups, Resources: resources, NonResourceURLs: nonResourceURLs };
  const all = Object.entries({ ...parts, ResourceNames: resourceNames, Verbs: verbs });
  const shown = all.filter(([, list]) => list.length > 0).map(([name, list]) => `${name}:${quoted(list)}`);
  return `{${shown.join(", ")}}`;
}

/** A list of texts as Go's `%q` prints it. */
export function quoted(list: readonly string[]): string {
  return `[${list.map((each) => JSON.stringify(each)).join(" ")}]`;
}
