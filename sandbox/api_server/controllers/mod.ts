/**
 * The part of a real cluster's controller manager that belongs to the API itself. Each controller listens to
 * the store and acts in the same turn, so a client sees the result with its answer.
 */
export { runClusterRoleAggregation } from "./cluster_role_aggregation.ts";
export { runCustomResources } from "./custom_resources.ts";
export { runEventExpiry } from "./event_expiry.ts";
export { runGarbageCollector } from "./garbage_collector.ts";
export { runNamespaces } from "./namespaces.ts";
export { runPodCollector } from "./pod_collector.ts";
export { runServiceAllocation } from "./service_allocation.ts";
