/*
 * Limits the bucket tables of the part "serve-from". Services with the same nodes and weights share a table, but with the
 * traffic policy Local, each placement of Pods needs its own. `nft` needs almost 1 MiB of memory to load one.
 */
import { compareNames } from "#core/cluster/mod.ts";
import { bucketTablesMax, type PortRule } from "#core/traffic/mod.ts";
import { beyondFairShare } from "./fair_share.ts";

/**
 * Returns the Services whose tables do not fit, sorted. A table that several namespaces use counts for the one with the
 * fewest tables, so that no namespace loses a table because a larger one uses it too.
 */
export function beyondBucketLimit(services: ReadonlyMap<string, readonly PortRule[]>): string[] {
  const uses = [...services].flatMap(([service, rules]) =>
    rules.map(({ table }) => ({
      service,
      namespace: service.slice(0, service.indexOf("/")),
      table: table.name,
    })),
  );
  const tableCount = (some: typeof uses): number => new Set(some.map(({ table }) => table)).size;
  if (tableCount(uses) <= bucketTablesMax) return [];
  uses.sort((a, b) => compareNames(a.service, b.service));
  const namespaces = Array.from(Map.groupBy(uses, ({ namespace }) => namespace).values(), (own) => ({
    own,
    count: tableCount(own),
  }));
  const firstUsers = new Map<string, string>();
  for (const { own } of namespaces.sort((a, b) => a.count - b.count))
    for (const { service, table } of own) firstUsers.getOrInsert(table, service);
  const sizes = new Map<string, number>();
  for (const service of firstUsers.values()) sizes.set(service, (sizes.get(service) ?? 0) + 1);
  const beyond = beyondFairShare(sizes, bucketTablesMax);
  const refused = uses.filter(({ table }) => beyond.has(firstUsers.get(table) ?? ""));
  return [...new Set(refused.map(({ service }) => service))];
}
