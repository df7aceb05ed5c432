import type { ClusterState } from "#core/cluster/mod.ts";
import { type PoolUse, splitServiceKey } from "#core/ipam/mod.ts";
import { type Family, formatAddress, formatRange } from "#core/net/mod.ts";
import { announcersOf } from "./announcements.ts";
import { poolAllocation, poolPolicies } from "./pool_policies.ts";
import type { PoolCounts, PoolDetail, PoolSummary } from "./shapes/pools.ts";

/** The most ranges that a page draws. */
const cellsMax = 4_096;

export function poolRows(state: ClusterState): PoolSummary[] {
  return state.book.allocator.poolUses().map((use) => summary(state, use));
}

export function poolDetail(state: ClusterState, name: string): PoolDetail | undefined {
  const { book, now } = state;
  const { allocator } = book;
  const portsOf = (service: string): string[] =>
    book.view(service)?.ports.map(({ port, protocol }) => `${port}/${protocol}`) ?? [];
  const use = allocator.poolUse(name);
  if (!use) return undefined;
  const { cells, cellSize } = allocator.cells(name, cellsMax);
  return {
    ...summary(state, use),
    cellSize: String(cellSize),
    cells: cells.map(({ first, last, size, used, state: cellState, holder, reservedFor, coolsUntilMs }) => ({
      first: formatAddress(first),
      last: formatAddress(last),
      size: String(size),
      used,
      state: cellState,
      holder: holder === undefined ? undefined : splitServiceKey(holder),
      reservedFor: reservedFor?.map(splitServiceKey),
      // The allocator has the steady clock.
      coolsUntil: coolsUntilMs === undefined ? undefined : Math.round(now.wall + coolsUntilMs - now.steady),
    })),
    holders: allocator.heldIn(name).map(({ address, pool, services, kept }) => {
      const text = formatAddress(address);
      return {
        address: text,
        pool,
        services: services.map((service) => ({ ...splitServiceKey(service), ports: portsOf(service) })),
        announcers: announcersOf(state, [text], services),
        kept,
      };
    }),
    policies: poolPolicies(use.pool),
  };
}

function summary(state: ClusterState, use: PoolUse): PoolSummary {
  const { pool, services } = use;
  const isLearnt = pool.prefix?.state !== undefined || pool.dhcp !== undefined;
  const covering = (kind: "l2Advertisements" | "bgpAdvertisements") =>
    state.config[kind].filter(({ pools }) => pools.has(pool.name)).map(({ name }) => name);
  return {
    name: pool.name,
    ranges: [...((isLearnt ? undefined : declaredRanges(state, pool.name)) ?? pool.ranges.map(formatRange))],
    dhcpInterface: pool.dhcp?.interface,
    autoAssign: pool.autoAssign,
    avoidBuggyIPs: pool.avoidBuggyIPs,
    ipv4: counts(use, "ipv4"),
    ipv6: counts(use, "ipv6"),
    serviceCount: services,
    l2Advertisements: covering("l2Advertisements"),
    bgpAdvertisements: covering("bgpAdvertisements"),
    allocation: poolAllocation(pool),
  };
}

/** `spec.addresses` as its author wrote them. */
function declaredRanges({ configuration }: ClusterState, name: string): string[] | undefined {
  const stored = configuration?.resources.pools.find(({ metadata }) => metadata.name === name);
  const addresses = (stored?.spec as { addresses?: unknown } | undefined)?.addresses;
  return Array.isArray(addresses) ? addresses.filter((address) => typeof address === "string") : undefined;
}

function counts(use: PoolUse, family: Family): PoolCounts {
  return {
    total: String(use.total[family]),
    used: use.used[family],
    reserved: use.reserved[family],
    cooling: use.cooling[family],
    excluded: String(use.excluded[family]),
    kept: use.kept[family],
  };
}
