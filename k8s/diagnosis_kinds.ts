import { clusterScoped, namespaced, type ResourceType } from "./types.ts";

/** Kinds that are read only for a diagnosis, and never watched. */
const rbac = "rbac.authorization.k8s.io";

export const daemonSets: ResourceType = namespaced("apps", "v1", "daemonsets", "DaemonSet");
export const configMaps: ResourceType = namespaced("", "v1", "configmaps", "ConfigMap");
export const roles: ResourceType = namespaced(rbac, "v1", "roles", "Role");
export const roleBindings: ResourceType = namespaced(rbac, "v1", "rolebindings", "RoleBinding");
export const clusterRoles: ResourceType = clusterScoped(rbac, "v1", "clusterroles", "ClusterRole");
export const clusterRoleBindings: ResourceType = clusterScoped(
  rbac,
  "v1",
  "clusterrolebindings",
  "ClusterRoleBinding",
);
/** frr-k8s's configuration of a node; users may have added their own objects. */
export const frrConfigurations: ResourceType = namespaced(
  "frrk8s.metallb.io",
  "v1beta1",
  "frrconfigurations",
  "FRRConfiguration",
);
