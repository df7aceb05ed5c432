/** Written with the status: the name of the addresses' IPAddressPool. */
export const poolAnnotation = "metallb.io/ip-allocated-from-pool";

/**
 * Written with the status if the pool has `on-removal: keep`, so that the setting is known after a restart without the
 * pool.
 */
export const onRemovalAnnotation = "metallb.io/on-removal";

/** `namespace/name`, the key of a Service in the allocator, the book and informers. */
export function serviceKey(service: { readonly namespace: string; readonly name: string }): string {
  return `${service.namespace}/${service.name}`;
}

/**
 * Annotation of a Service that waited when a controller took over from one that had failed: the time of the takeover.
 */
export const takenOverAnnotation = "metallb.io/taken-over-at";

/** Written with the status of a Service that has a DHCP lease, and never removed (dhcp_identity.ts). */
export const dhcpClientAnnotation = "metallb.io/dhcp-client";
