import type { EndpointView, ServiceView } from "#core/ipam/mod.ts";
import type { Rows, Table } from "#core/table/mod.ts";

/** What three watches say about a Service, in any order. */
export interface KnownService {
  readonly view: ServiceView | undefined;
  readonly endpoints: readonly EndpointView[];
  /** Its last announcer, from the ServiceL2Status. */
  readonly incumbent: string | undefined;
}

export const unknownService: KnownService = { view: undefined, endpoints: [], incumbent: undefined };

export function updateService(
  services: Table<KnownService>,
  key: string,
  change: Partial<KnownService>,
): void {
  const row = { ...(services.get(key) ?? unknownService), ...change };
  services.put(key, row.view || row.endpoints.length > 0 || row.incumbent !== undefined ? row : undefined);
}

/** The blocks of cluster IPs that any Service uses. */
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
