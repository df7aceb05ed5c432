/** Stands for the ports of an EndpointSlice that no proxy uses, so that no port of its Service counts as unserved. */
export const anyPort = "*";

/** The key by which a proxy pairs the ports of a Service with those of its EndpointSlices: the name and the protocol. */
export function portKey({ name, protocol }: { name?: string | null; protocol?: string | null }): string {
  return (name ?? "") + ((protocol ?? "TCP") === "TCP" ? "" : `/${protocol}`);
}
