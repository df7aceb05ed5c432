import type { V1ServicePort, V1ServiceSpec } from "@kubernetes/client-node";

export type ServicePort = Partial<V1ServicePort>;

/** The JSON types of its fields are checked before, but a required one may still be missing. */
export type ServiceSpec = Omit<V1ServiceSpec, "ports"> & { ports?: ServicePort[] };

const sessionAffinitySeconds = 10_800;

/** core/v1 SetDefaults_Service. */
export function completeSpec(spec: ServiceSpec): void {
  spec.type ||= "ClusterIP";
  spec.sessionAffinity ||= "None";
  if (spec.sessionAffinity === "None") delete spec.sessionAffinityConfig;
  else spec.sessionAffinityConfig ??= { clientIP: { timeoutSeconds: sessionAffinitySeconds } };
  if (spec.clusterIP && spec.clusterIPs === undefined) spec.clusterIPs = [spec.clusterIP];
  if (!spec.clusterIP && spec.clusterIPs?.[0]) spec.clusterIP = spec.clusterIPs[0];
  for (const port of spec.ports ?? []) {
    port.protocol ||= "TCP";
    if (port.targetPort === undefined || port.targetPort === 0 || port.targetPort === "") {
      Object.assign(port, port.port === undefined ? {} : { targetPort: port.port });
    }
  }
  if (spec.type !== "ExternalName") spec.internalTrafficPolicy ||= "Cluster";
  if (isExternallyAccessible(spec)) spec.externalTrafficPolicy ||= "Cluster";
  if (spec.type === "LoadBalancer") spec.allocateLoadBalancerNodePorts ??= true;
}

export function isHeadless(spec: ServiceSpec): boolean {
  return spec.clusterIP === "None" || spec.clusterIPs?.[0] === "None";
}

/** Whether the Service accepts traffic from outside the cluster. */
export function isExternallyAccessible(spec: ServiceSpec): boolean {
  const hasExternalAddress = spec.type === "ClusterIP" && (spec.externalIPs ?? []).length > 0;
  return spec.type === "LoadBalancer" || spec.type === "NodePort" || hasExternalAddress;
}
