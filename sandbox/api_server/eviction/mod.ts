/**
 * Voluntary disruptions (kubernetes.io "Disruptions"): the status of PodDisruptionBudgets, and evictions that
 * respect them, as `kubectl drain` needs them. Webhooks are not called for `pods/eviction`.
 */
export { runDisruptionBudgets } from "./budgets.ts";
export { evictPod } from "./evict.ts";
