/* Decides for which Services the rules that avoid a dead node (core/traffic/rulesets/dead_pods.nft) may choose a Pod. */
import { serviceAnnotations } from "#core/config/mod.ts";
import type { ServiceView } from "#core/ipam/mod.ts";

/**
 * From when the rules choose a Service's Pod after a node has died.
 *
 * With session affinity, kube-proxy records each client's Pod, and does not learn of the rules' choice. It gives the client a third Pod
 * when Kubernetes removes the dead one. The rules therefore step in only if Kubernetes has not done so within the reset delay.
 */
export type SteeringStart = "at-once" | "after-reset-delay" | "never";

/** kubernetes.io "Well-Known Labels": kube-proxy leaves such a Service alone. */
const otherProxyLabel = "service.kubernetes.io/service-proxy-name";

/** The steering on the addresses that speakers announce. With the traffic policy Local, no request goes to another node's Pods. */
export function steeringOutside(view: ServiceView): SteeringStart {
  return view.externalTrafficPolicy === "Local" ? "never" : steeringOf(view);
}

/** The steering on the cluster IPs. The clients of a headless Service choose a Pod by themselves. */
export function steeringInside(view: ServiceView): SteeringStart {
  return view.isInternalLocal || view.clusterIPs.length === 0 ? "never" : steeringOf(view);
}

function steeringOf({ hasSessionAffinity, labels }: ServiceView): SteeringStart {
  if (otherProxyLabel in labels) return "never";
  return hasSessionAffinity ? "after-reset-delay" : "at-once";
}

/** Whether requests to the Service's announced addresses avoid a dead node at once. */
export function canBeSteered(view: ServiceView): boolean {
  return steeringOutside(view) === "at-once";
}

/** Whether requests to the Service's cluster IPs, and an ingress's connections to its Pods, can avoid a dead node at once. */
export function canBeSteeredInside(view: ServiceView): boolean {
  return steeringInside(view) === "at-once";
}

/** The values of `app.kubernetes.io/name` in the charts of ingress controllers. */
const ingressNames = new Set([
  "apisix",
  "caddy-ingress-controller",
  "contour",
  "emissary-ingress",
  "haproxy-ingress",
  "ingress-nginx",
  "kong",
  "kubernetes-ingress",
  "nginx-ingress",
  "nginx-ingress-controller",
  "rke2-ingress-nginx",
  "rke2-traefik",
  "traefik",
]);

/** The labels of a Gateway's Service, in the Gateway API, in Envoy Gateway and in Istio's chart. */
const gatewayLabels = [
  "gateway.networking.k8s.io/gateway-name",
  "gateway.envoyproxy.io/owning-gateway-name",
  "gateway.envoyproxy.io/owning-gatewayclass",
  "istio",
];

/** Whether the Service's Pods are proxies that connect directly to other Services' Pods, and to which any of these Pods will do. */
export function isIngress(view: ServiceView): boolean {
  const { type, labels } = view;
  if (type !== "LoadBalancer") return false;
  return (
    serviceAnnotations.ingress.read(view) ??
    (ingressNames.has(labels["app.kubernetes.io/name"] ?? "") || gatewayLabels.some((name) => name in labels))
  );
}
