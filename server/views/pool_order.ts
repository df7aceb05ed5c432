import { compareNames } from "#core/cluster/mod.ts";
import { type PoolSummary, searchedText } from "#core/report/mod.ts";
import { percentTaken } from "#core/report/shapes/mod.ts";
import { isPoolFound } from "../pool_search.ts";
import type { PoolQuery } from "./paths.ts";

/** The share that new Services cannot get, of the fuller family. */
function shareTaken({ ipv4, ipv6 }: PoolSummary): number {
  return Math.max(percentTaken(ipv4), percentTaken(ipv6));
}

const orders: Record<PoolQuery["sort"], (a: PoolSummary, b: PoolSummary) => number> = {
  use: (a, b) => shareTaken(b) - shareTaken(a),
  name: (a, b) => compareNames(a.name, b.name),
  services: (a, b) => b.serviceCount - a.serviceCount,
};

/** The pools that match the search, in the requested order; equal ones are ordered by name. */
export function sortPools(pools: readonly PoolSummary[], query: PoolQuery): PoolSummary[] {
  const text = searchedText(query.search);
  const found = pools.filter((pool) => isPoolFound(pool, text));
  const direction = query.descending ? -1 : 1;
  return found.sort((a, b) => direction * (orders[query.sort](a, b) || compareNames(a.name, b.name)));
}

export const fullestFirst: PoolQuery = { search: "", sort: "use", descending: false };
