import { compareNames } from "#core/cluster/mod.ts";
import type { PoolCounts, PoolSummary } from "#core/report/mod.ts";
import type { PoolQuery } from "./paths.ts";

/** The share that new Services cannot get, of the fuller family; a pool without addresses counts as full. */
function shareTaken({ ipv4, ipv6 }: PoolSummary): number {
  return Math.max(familyShare(ipv4), familyShare(ipv6));
}

function familyShare({ total, used, reserved = 0, cooling = 0 }: PoolCounts): number {
  const all = Number(total);
  return all === 0 ? 0 : (used + reserved + cooling) / all;
}

const orders: Record<PoolQuery["sort"], (a: PoolSummary, b: PoolSummary) => number> = {
  use: (a, b) => shareTaken(b) - shareTaken(a),
  name: (a, b) => compareNames(a.name, b.name),
  services: (a, b) => b.serviceCount - a.serviceCount,
};

/** The pools that match the search, in the requested order; equal ones are ordered by name. */
export function sortPools(pools: readonly PoolSummary[], query: PoolQuery): PoolSummary[] {
  const wanted = query.search.toLowerCase();
  const found = pools.filter(({ name, ranges }) =>
    `${name} ${ranges.join(" ")}`.toLowerCase().includes(wanted),
  );
  const direction = query.descending ? -1 : 1;
  return found.sort((a, b) => direction * (orders[query.sort](a, b) || compareNames(a.name, b.name)));
}

export const fullestFirst: PoolQuery = { search: "", sort: "use", descending: false };
