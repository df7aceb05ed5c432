import type { ServiceView } from "#core/ipam/mod.ts";

/** kubernetes.io "Well-Known Labels": kube-proxy leaves such a Service alone. */
const otherProxyLabel = "service.kubernetes.io/service-proxy-name";

/**
 * Whether the rules that avoid a dead node (core/traffic/dead_pod_rules.ts) may choose the Service's Pods.
 *
 * - With the traffic policy Local, no request goes to another node's Pods.
 * - With session affinity, kube-proxy records each client's Pod, and would not learn of the rules' choice. It would give the client
 *   a third Pod when Kubernetes removes the dead one.
 */
export function canBeSteered({ externalTrafficPolicy, hasSessionAffinity, labels }: ServiceView): boolean {
  return externalTrafficPolicy !== "Local" && !hasSessionAffinity && !(otherProxyLabel in labels);
}
