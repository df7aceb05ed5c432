/**
 * A wildcard in a list of the ports that a Service's EndpointSlices serve. It replaces the ports of the placeholder
 * slice that Cilium writes for an Ingress or a Gateway. Cilium serves those itself, whatever ports the slice has, so
 * none of the Service's ports may be reported as unserved.
 */
export const anyPort = "*";

/** The key by which a proxy pairs the ports of a Service with those of its EndpointSlices: the name and the protocol. */
export function portKey({ name, protocol }: { name?: string | null; protocol?: string | null }): string {
  return (name ?? "") + ((protocol ?? "TCP") === "TCP" ? "" : `/${protocol}`);
}
