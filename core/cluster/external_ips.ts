/** Lets speakers announce a Service's `spec.externalIPs`, once the controller has allowed them. */
import type { Pool } from "#core/config/mod.ts";
import { type ExternalAddresses, poolAnnotation, type ServiceView } from "#core/ipam/mod.ts";
import { formatAddress } from "#core/net/mod.ts";

/** The external IPs that the controller has allowed, by Service. */
export function allowedExternalIps(pools: readonly Pool[]): Map<string, ExternalAddresses> {
  return new Map(
    pools.flatMap(({ name: pool, policy }) =>
      (policy?.announcedExternal ?? []).map(
        ({ service, addresses }) => [service, { pool, addresses: addresses.map(formatAddress) }] as const,
      ),
    ),
  );
}

/** Presents a Service of any type as a LoadBalancer that has the allowed external IPs in its status. */
export function withExternalIps(view: ServiceView, allowed: ExternalAddresses | undefined): ServiceView {
  if (!allowed) return view;
  const own = view.type === "LoadBalancer" ? view.ingress : [];
  return {
    ...view,
    type: "LoadBalancer",
    annotations: { [poolAnnotation]: allowed.pool, ...view.annotations },
    ingress: [...new Set([...own, ...allowed.addresses])],
  };
}
