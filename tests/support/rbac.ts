import type { ResourceType } from "#k8s/mod.ts";

/** A cluster-wide kind of the RBAC API, which the product itself never reads. */
export function rbac(plural: string, kind: string): ResourceType {
  return { group: "rbac.authorization.k8s.io", version: "v1", plural, kind, namespaced: false };
}
