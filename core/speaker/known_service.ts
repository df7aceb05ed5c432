import type { EndpointView, ServiceView } from "#core/ipam/mod.ts";
import type { Rows, Table } from "#core/table/mod.ts";

/** What the speaker knows about a Service from three watches, whose events may arrive in any order. */
export interface KnownService {
  readonly view: ServiceView | undefined;
  readonly endpoints: readonly EndpointView[];
  /** The node that announced the Service last, according to its ServiceL2Status. */
  readonly incumbent: string | undefined;
}

export const unknownService: KnownService = { view: undefined, endpoints: [], incumbent: undefined };

/** Merges a change into a Service's row, and deletes the row when nothing is known any more. */
export function updateService(
  services: Table<KnownService>,
  key: string,
  change: Partial<KnownService>,
): void {
  const row = { ...(services.get(key) ?? unknownService), ...change };
  services.put(key, row.view || row.endpoints.length > 0 || row.incumbent !== undefined ? row : undefined);
}

/** Returns the address blocks that contain the cluster IPs of all Services. */
export function clusterIpBlocksOf({
  services,
  otherBlocks,
}: {
  readonly services: Rows<KnownService>;
  readonly otherBlocks: Rows<true>;
}): string[] {
  return [
    ...new Set(services.values().flatMap(({ view }) => view?.clusterIpBlocks ?? [])).union(otherBlocks),
  ];
}
