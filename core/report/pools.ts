import { type ClusterState, compareNames } from "#core/cluster/mod.ts";
import { type PoolUse, splitServiceKey } from "#core/ipam/mod.ts";
import { compareAddress, type Family, formatAddress, formatRange, type IpAddress } from "#core/net/mod.ts";
import { addressPhase, announcersOf, mayHaveUnreadAnnouncer } from "./announcements.ts";
import { storedObject } from "./objects.ts";
import { poolAllocation, poolPolicies } from "./pool_policies.ts";
import { isReachable } from "./problems/reach.ts";
import { gatewaysInUse } from "./return_paths.ts";
import type { PoolCounts, PoolDetail, PoolSummary } from "./shapes/pools.ts";

/** The most ranges that a page draws. */
const cellsMax = 4_096;

export function poolRows(state: ClusterState): PoolSummary[] {
  return state.allocations.allocator
    .poolUses()
    .map((use) => summary(state, use))
    .sort((a, b) => compareNames(a.name, b.name));
}

export function poolDetail(state: ClusterState, name: string): PoolDetail | undefined {
  const { allocations, now } = state;
  const { allocator } = allocations;
  const portsOf = (service: string): string[] =>
    allocations.view(service)?.ports.map(({ port, protocol }) => `${port}/${protocol}`) ?? [];
  const use = allocator.poolUse(name);
  if (!use) return undefined;
  const { cells, cellSize } = allocator.cells(name, cellsMax);
  const held = allocator.heldIn(name);
  const isDown = (service: string): boolean => !isReachable(state, service);
  const down = countByCell(
    cells,
    held
      .filter(
        ({ address, services }) => services.every(isDown) && !addressPhase(state, formatAddress(address)),
      )
      .map(({ address }) => address),
  );
  return {
    ...summary(state, use),
    cellSize: String(cellSize),
    cells: cells.map(({ first, last, size, holder, reservedFor, coolsUntilMs, ...cell }, index) => ({
      ...cell,
      first: formatAddress(first),
      last: formatAddress(last),
      size: String(size),
      down: down.get(index),
      holder: holder === undefined ? undefined : splitServiceKey(holder),
      reservedFor: reservedFor?.map(splitServiceKey),
      // The allocator has the steady clock.
      coolsUntil:
        coolsUntilMs === undefined ? undefined : Math.round(now.wallMs + coolsUntilMs - now.steadyMs),
    })),
    holders: held.map(({ address, pool, services, kept }) => {
      const text = formatAddress(address);
      const announcers = announcersOf(state, [text], services);
      const isUnknown =
        announcers.length === 0 && services.some((service) => mayHaveUnreadAnnouncer(state, service));
      return {
        address: text,
        pool,
        services: services.map((service) => ({ ...splitServiceKey(service), ports: portsOf(service) })),
        announcers,
        isAnnouncerUnknown: isUnknown || undefined,
        phase: addressPhase(state, text),
        kept,
      };
    }),
    policies: poolPolicies(use.pool, gatewaysInUse(state, name)),
  };
}

/** Counts the addresses in each cell, by its index. Both lists may be long, so they are sorted and walked together. */
function countByCell(
  cells: readonly { first: IpAddress; last: IpAddress }[],
  addresses: IpAddress[],
): Map<number, number> {
  const counts = new Map<number, number>();
  const sorted =
    addresses.length === 0
      ? []
      : [...cells.entries()].sort(([, a], [, b]) => compareAddress(b.first, a.first));
  for (const address of addresses.sort(compareAddress)) {
    let next = sorted.at(-1);
    for (; next && compareAddress(next[1].last, address) < 0; next = sorted.at(-1)) sorted.pop();
    if (next && compareAddress(next[1].first, address) <= 0)
      counts.set(next[0], (counts.get(next[0]) ?? 0) + 1);
  }
  return counts;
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
function declaredRanges(state: ClusterState, name: string): string[] | undefined {
  const stored = storedObject(state, { kind: "IPAddressPool", name });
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
