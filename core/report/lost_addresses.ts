/** A Service that had an address and has none now is down, unlike one that still waits for its first. */
import type { ClusterState } from "#core/cluster/mod.ts";
import { formatAddress } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";

/** Returns why the Service has lost its address, or undefined if it has one or never had one. */
export function whyLost({ allocations, configuration }: ClusterState, service: string): Reason | undefined {
  const { allocator } = allocations;
  const pending = allocations.decision(service)?.pending;
  const lost = pending && allocator.record.memory.of(service).find(({ lostFrom }) => lostFrom !== undefined);
  if (!lost) return undefined;
  const { address, lostFrom: pool = "" } = lost;
  if (allocator.poolOf(address) || allocator.pool(pool)?.dhcp) return pending;
  const exists = configuration?.resources.pools.some(({ metadata }) => metadata.name === pool);
  return reason(exists ? "service.range-removed" : "service.pool-deleted", {
    address: formatAddress(address),
    pool,
  });
}
