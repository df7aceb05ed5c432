/**
 * RBAC over the stored Roles and bindings, evaluated like in a real API server, with the check that users
 * grant no rights that they lack themselves. A controller maintains aggregated ClusterRoles
 * (`controllers/cluster_role_aggregation.ts`).
 */
export {
  type Attributes,
  cannot,
  type ResourceAttributes,
  resourceAttributes,
  reviewedAttributes,
} from "./attributes.ts";
export { defaultAuthorization } from "./default_roles.ts";
export { EscalationGuard } from "./escalation.ts";
export { type Authorization, type PolicyRule, Rbac, type RulesOf } from "./rbac.ts";
