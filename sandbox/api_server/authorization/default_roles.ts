import type { KubeObject } from "../object.ts";

/** A role of every cluster and its subjects (kubernetes.io "Using RBAC Authorization", Default roles and role bindings). */
interface DefaultRole {
  readonly name: string;
  readonly groups: readonly string[];
  readonly rules: readonly object[];
}

const everything = { apiGroups: ["*"], resources: ["*"], verbs: ["*"] };
const discoveryPaths = ["/api", "/api/*", "/apis", "/apis/*", "/openapi", "/openapi/*", "/"];
const publicPaths = ["/healthz", "/livez", "/readyz", "/version", "/version/"];

const defaultRoles: readonly DefaultRole[] = [
  {
    name: "cluster-admin",
    groups: ["system:masters"],
    rules: [everything, { nonResourceURLs: ["*"], verbs: ["*"] }],
  },
  {
    name: "system:discovery",
    groups: ["system:authenticated"],
    rules: [{ nonResourceURLs: [...discoveryPaths, ...publicPaths], verbs: ["get"] }],
  },
  {
    name: "system:basic-user",
    groups: ["system:authenticated"],
    rules: [
      {
        apiGroups: ["authorization.k8s.io"],
        resources: ["selfsubjectaccessreviews", "selfsubjectrulesreviews"],
        verbs: ["create"],
      },
      { apiGroups: ["authentication.k8s.io"], resources: ["selfsubjectreviews"], verbs: ["create"] },
    ],
  },
  {
    // Rights of a kubelet and a kube-proxy; in a real cluster the Node authorizer restricts them further.
    name: "system:node",
    groups: ["system:nodes"],
    rules: [
      { apiGroups: [""], resources: ["nodes", "pods", "services"], verbs: ["get", "list", "watch"] },
      { apiGroups: [""], resources: ["nodes/status", "pods/status"], verbs: ["patch", "update"] },
      { apiGroups: [""], resources: ["events"], verbs: ["create", "patch", "update"] },
      { apiGroups: [""], resources: ["pods"], verbs: ["create", "delete"] },
      { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: ["list", "watch"] },
      {
        apiGroups: ["coordination.k8s.io"],
        resources: ["leases"],
        verbs: ["create", "get", "patch", "update"],
      },
    ],
  },
];

const labels = { "kubernetes.io/bootstrapping": "rbac-defaults" };
const apiGroup = "rbac.authorization.k8s.io";

/** The default ClusterRoles and their bindings. */
export function defaultAuthorization(): { plural: string; object: KubeObject }[] {
  const bound = defaultRoles.flatMap(({ name, groups, rules }) => [
    { plural: "clusterroles", object: { metadata: { name, labels }, rules } },
    {
      plural: "clusterrolebindings",
      object: {
        metadata: { name, labels },
        roleRef: { apiGroup, kind: "ClusterRole", name },
        subjects: groups.map((group) => ({ apiGroup, kind: "Group", name: group })),
      },
    },
  ]);
  const userFacing = userFacingRoles.map((role) => ({
    plural: "clusterroles",
    object: {
      metadata: { name: role.name, labels: { ...labels, ...role.labels } },
      ...aggregationOf(role),
      rules: role.rules,
    },
  }));
  return [...bound, ...userFacing];
}

/**
 * The user-facing roles (kubernetes.io "Using RBAC Authorization", User-facing roles), reduced to the kinds
 * that the sandbox serves. As in a real cluster each of `admin`, `edit` and `view` is an aggregate: its rules
 * are those of the roles with its label, and an extension such as MetalLB adds rules by labelling its own
 * role.
 */
export interface UserFacingRole {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** A role that collects the rules of all roles with this label. */
  readonly aggregates?: string;
  readonly rules: readonly object[];
}

const read = ["get", "list", "watch"];
const write = ["create", "delete", "deletecollection", "patch", "update"];
const rbac = "rbac.authorization.k8s.io";
const label = (name: string) => ({ [`${rbac}/aggregate-to-${name}`]: "true" });

const rules = (verbs: readonly string[], group: string, ...resources: string[]) => ({
  apiGroups: [group],
  resources,
  verbs,
});

const editable = [
  rules(write, "", "pods", "pods/attach", "pods/exec", "pods/portforward", "pods/proxy"),
  rules(["create"], "", "pods/eviction"),
  rules(write, "", "configmaps", "events", "secrets", "serviceaccounts", "services", "services/proxy"),
  rules(["create"], "", "serviceaccounts/token"),
  rules(write, "apps", "daemonsets", "statefulsets", "statefulsets/scale"),
  rules(write, "apps", "deployments", "deployments/rollback", "deployments/scale"),
  rules(write, "apps", "replicasets", "replicasets/scale"),
  rules(write, "policy", "poddisruptionbudgets"),
  rules(write, "networking.k8s.io", "networkpolicies"),
  rules([...write, ...read], "coordination.k8s.io", "leases"),
  // Only editors can read Secrets and everything that gives access to them.
  rules(read, "", "pods/attach", "pods/exec", "pods/portforward", "pods/proxy", "secrets", "services/proxy"),
  rules(["impersonate"], "", "serviceaccounts"),
];

const viewable = [
  rules(read, "", "configmaps", "endpoints", "serviceaccounts", "services", "services/status"),
  rules(read, "", "pods", "pods/log", "pods/status", "events", "namespaces", "namespaces/status"),
  rules(read, "discovery.k8s.io", "endpointslices"),
  rules(read, "apps", "daemonsets", "daemonsets/status", "deployments", "deployments/scale"),
  rules(read, "apps", "deployments/status", "replicasets", "replicasets/scale", "replicasets/status"),
  rules(read, "apps", "statefulsets", "statefulsets/scale", "statefulsets/status"),
  rules(read, "policy", "poddisruptionbudgets", "poddisruptionbudgets/status"),
  rules(read, "networking.k8s.io", "networkpolicies"),
];

export const userFacingRoles: readonly UserFacingRole[] = [
  { name: "admin", labels: {}, aggregates: "admin", rules: [] },
  { name: "edit", labels: label("admin"), aggregates: "edit", rules: [] },
  { name: "view", labels: label("edit"), aggregates: "view", rules: [] },
  {
    name: "system:aggregate-to-admin",
    labels: label("admin"),
    rules: [
      rules(["create"], "authorization.k8s.io", "localsubjectaccessreviews"),
      rules([...write, ...read], rbac, "rolebindings", "roles"),
    ],
  },
  { name: "system:aggregate-to-edit", labels: label("edit"), rules: editable },
  { name: "system:aggregate-to-view", labels: label("view"), rules: viewable },
];

export function aggregationOf({ aggregates }: UserFacingRole): object {
  if (aggregates === undefined) return {};
  return { aggregationRule: { clusterRoleSelectors: [{ matchLabels: label(aggregates) }] } };
}
