/** In place of the ports of an EndpointSlice that no proxy uses. */
export const anyPort = "*";

/** A proxy pairs the ports of a Service and of its EndpointSlices by name and protocol. */
export function portKey({ name, protocol }: { name?: string | null; protocol?: string | null }): string {
  return (name ?? "") + ((protocol ?? "TCP") === "TCP" ? "" : `/${protocol}`);
}
