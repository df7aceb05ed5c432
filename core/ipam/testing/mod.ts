/** Helpers that create Services and pools for the tests. */
import type { Pool } from "#core/config/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import { ServiceAllocations } from "../service/service_allocations.ts";
import { dhcpClientAnnotation, onRemovalAnnotation, poolAnnotation } from "../service/service_key.ts";
import type { Decision, ServiceAllocationsOptions, ServiceView } from "../service/types.ts";

import { addressTexts } from "./fixtures.ts";

export { address, addressTexts, pool, range } from "./fixtures.ts";

/** A LoadBalancer Service with IPv4 and port 80; the digits in its name set its creation time. */
export function view(name: string, options: Partial<ServiceView> = {}): ServiceView {
  return {
    namespace: "default",
    name,
    uid: `uid-${name}`,
    creationTimestampMs: Number(name.replace(/\D/g, "")) * 1000,
    labels: {},
    annotations: {},
    type: "LoadBalancer",
    clusterIPs: addressTexts("10.96.0.1"),
    ipFamilies: ["IPv4"],
    ipFamilyPolicy: "SingleStack",
    externalTrafficPolicy: "Cluster",
    selector: { app: name },
    ports: [{ name: "http", protocol: "TCP", port: 80 }],
    ingress: [],
    ...options,
  };
}

export const dualStack: Partial<ServiceView> = {
  clusterIPs: addressTexts("10.96.0.1", "fd00::1"),
  ipFamilies: ["IPv4", "IPv6"],
  ipFamilyPolicy: "PreferDualStack",
};

export function asks(annotations: Record<string, string>): Partial<ServiceView> {
  const named = Object.entries(annotations).map(([name, value]) => [
    name.includes("/") ? name : `metallb.io/${name}`,
    value,
  ]);
  return { annotations: Object.fromEntries(named) };
}

/** The Service after the decision was written to it. */
export function written(view: ServiceView, decision: Decision | undefined): ServiceView {
  const { [poolAnnotation]: _pool, [onRemovalAnnotation]: _onRemoval, ...rest } = view.annotations;
  const annotations = {
    ...rest,
    ...(decision?.pool !== undefined && { [poolAnnotation]: decision.pool }),
    ...(decision?.outlivesPool && { [onRemovalAnnotation]: "keep" }),
    ...(decision?.dhcpClient && { [dhcpClientAnnotation]: decision.dhcpClient }),
  };
  return { ...view, annotations, ingress: decision?.addresses ?? [] };
}

/** An empty `ServiceAllocations` that allocates addresses. */
export function running(pools: readonly Pool[], loadBalancerClass?: string): ServiceAllocations {
  return restart(pools, [], { loadBalancerClass });
}

/** Writes every decision back at once, like a driver with a fast API server; returns the decisions. */
export function apply(allocations: ServiceAllocations, ...views: ServiceView[]): Decision[] {
  return views.flatMap((each) => settleWrites(allocations, allocations.upsert(each)));
}

export function settleWrites(allocations: ServiceAllocations, decisions: readonly Decision[]): Decision[] {
  for (const { service, needsWrite } of decisions) {
    const seen = allocations.view(service);
    if (needsWrite && seen) allocations.upsert(written(seen, allocations.decision(service)));
  }
  return [...decisions];
}

/** `name: address address (pool)` or `name: why it waits`, for all Services. */
export function state(allocations: ServiceAllocations): Record<string, string> {
  const entries = [...allocations.decisions()].map((decision) => [
    decision.service.replace("default/", ""),
    show(decision),
  ]);
  return Object.fromEntries(entries.sort());
}

export function show({ addresses, pool, pending }: Decision): string {
  if (pending) return reasonText(pending);
  return addresses.length === 0 ? "-" : `${addresses.join(" ")} (${pool})`;
}

/** `name: Reason message` of every event. */
export function events(decisions: readonly Decision[]): string[] {
  return decisions.flatMap(({ service, events }) =>
    events.map(
      ({ type, reason, message }) => `${service.replace("default/", "")}: ${type} ${reason}: ${message}`,
    ),
  );
}

/** A controller's state after a restart: reads the objects as last written, in this order. */
export function restart(
  pools: readonly Pool[],
  services: readonly ServiceView[],
  options: ServiceAllocationsOptions = {},
): ServiceAllocations {
  const allocations = new ServiceAllocations(options);
  const [half, rest] = [services.slice(0, services.length >> 1), services.slice(services.length >> 1)];
  for (const each of half) allocations.upsert(each);
  allocations.setPools(pools);
  for (const each of rest) allocations.upsert(each);
  settleWrites(allocations, allocations.startAllocating());
  return allocations;
}

export function permutations<T>(items: readonly T[]): T[][] {
  if (items.length < 2) return [[...items]];
  return items.flatMap((item, at) => permutations(items.toSpliced(at, 1)).map((rest) => [item, ...rest]));
}

/** The Services as the API server has them. */
export function objects(allocations: ServiceAllocations): ServiceView[] {
  return [...allocations.decisions()].map(({ service }) => allocations.view(service) as ServiceView);
}
