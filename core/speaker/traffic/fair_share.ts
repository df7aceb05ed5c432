/*
 * Divides a limited amount of work among Services, so that no namespace can use up the share of another.
 *
 * Taking the smallest Services first would let a thousand small ones of one tenant displace a medium one of another.
 * Each Service is therefore ranked by what its namespace uses with it and with its smaller Services. If namespace a has
 * the sizes 2, 2 and 2, and b has 3, the ranks are 2, 4 and 6, and 3. A total of 7 leaves out only the last Service of a.
 */
import { compareNames } from "#core/cluster/mod.ts";

/** Returns the Services that do not fit into the total. `sizes` has the keys `namespace/name`, and its order does not matter. */
export function beyondFairShare(sizes: ReadonlyMap<string, number>, total: number): Set<string> {
  const beyond = new Set<string>();
  if (sizes.values().reduce((sum, size) => sum + size, 0) <= total) return beyond;
  const services = Array.from(sizes, ([key, size]) => ({ key, size, rank: 0 }));
  services.sort((a, b) => a.size - b.size || compareNames(a.key, b.key));
  const usedByNamespace = new Map<string, number>();
  for (const service of services) {
    const namespace = service.key.slice(0, service.key.indexOf("/"));
    service.rank = (usedByNamespace.get(namespace) ?? 0) + service.size;
    usedByNamespace.set(namespace, service.rank);
  }
  let left = total;
  for (const { key, size } of services.sort((a, b) => a.rank - b.rank))
    if (size <= left) left -= size;
    else beyond.add(key);
  return beyond;
}
