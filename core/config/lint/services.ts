import { formatAddress } from "#core/net/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { foreignRequest } from "../annotations/foreign.ts";
import { serviceAnnotations } from "../annotations/table.ts";
import { poolAround } from "../pool_source.ts";
import type { Config } from "../types.ts";
import {
  type ConfigFinding,
  finding,
  type LintFacts,
  noEffect,
  type ServiceFacts,
  settingFinding,
} from "./types.ts";

export function lintServices(config: Config, { services = [] }: LintFacts): ConfigFinding[] {
  return [
    ...withoutSelector(services),
    ...services.flatMap((service) => ofOtherClass(config, service)),
    ...services.flatMap(unmetForeignRequest),
    ...services.flatMap(({ service, unmet = [] }) =>
      unmet.map((why) => settingFinding("Service", service, why)),
    ),
    ...ofOtherType(services),
  ];
}

/**
 * Finds requests for an address on Services that are no load balancers. Charts often copy the annotations to all their Services, so
 * a request counts only if no load balancer has the address or makes the same request.
 */
function ofOtherType(services: readonly ServiceFacts[]): ConfigFinding[] {
  const { loadBalancerIps } = serviceAnnotations;
  const isBalancer = ({ type = "LoadBalancer" }: ServiceFacts): boolean => type === "LoadBalancer";
  const requestOf = (service: ServiceFacts): string[] =>
    loadBalancerIps.read(service)?.map(formatAddress) ?? [];
  const suspects = services.filter((service) => !isBalancer(service) && requestOf(service).length > 0);
  if (suspects.length === 0) return [];
  const claimed = new Set(
    services.filter(isBalancer).flatMap((each) => [...each.addresses, ...requestOf(each)]),
  );
  return suspects
    .filter((service) => !requestOf(service).some((address) => claimed.has(address)))
    .map(({ service, type = "" }) =>
      settingFinding(
        "Service",
        service,
        noEffect(loadBalancerIps.name, reason("service.not-load-balancer", { type })),
      ),
    );
}

/** Warns if the Service asks another load balancer for an address, and has a different one. */
function unmetForeignRequest({ service, addresses, annotations }: ServiceFacts): ConfigFinding[] {
  const request = addresses.length > 0 ? foreignRequest({ annotations }) : undefined;
  const asked = request?.addresses.map(formatAddress) ?? [];
  if (!request || asked.some((address) => addresses.includes(address))) return [];
  const { name } = request;
  const why = reason("annotation.foreign-unmet", {
    name,
    wanted: asked.join(", ") || "-",
    held: addresses.join(", "),
  });
  return [finding("Service", service, `metadata.annotations["${name}"]`, why)];
}

/** No load balancer serves the Service's class, or another one has given it an address of our pools. */
function ofOtherClass({ pools }: Config, { service, foreign }: ServiceFacts): ConfigFinding[] {
  if (foreign?.isUnserved) {
    const why = reason("lint.unserved-class", { class: foreign.loadBalancerClass || "none" });
    return [finding("Service", service, "spec.loadBalancerClass", why)];
  }
  for (const address of foreign?.ingress ?? []) {
    const pool = poolAround(pools, address);
    if (!pool) continue;
    const why = reason("lint.other-class", {
      class: foreign?.loadBalancerClass || "none",
      address,
      pool: pool.name,
    });
    return [finding("Service", service, "spec.loadBalancerClass", why)];
  }
  return [];
}

/**
 * For a Service with externalTrafficPolicy Local, MetalLB uses the selector as part of the sharing key, and an empty
 * selector equals the key of the policy Cluster. So such a Service may share where it should not. Kept for
 * compatibility.
 */
function withoutSelector(services: readonly ServiceFacts[]): ConfigFinding[] {
  const suspects = services.filter(
    ({ externalTrafficPolicy, hasSelector }) => externalTrafficPolicy === "Local" && !hasSelector,
  );
  if (suspects.length === 0) return [];
  const clusterHolders = new Map<string, string>();
  for (const { service, externalTrafficPolicy, addresses } of services) {
    if (externalTrafficPolicy !== "Cluster") continue;
    for (const address of addresses) clusterHolders.set(address, service);
  }
  return suspects.flatMap(({ service, addresses }) => {
    const address = addresses.find((each) => clusterHolders.has(each));
    if (address === undefined) return [];
    const other = clusterHolders.get(address) ?? "";
    const why = reason("lint.local-without-selector", { address, other });
    return [finding("Service", service, "spec.selector", why)];
  });
}
