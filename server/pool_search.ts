/** Finds pools by their names and addresses, for the list of pools and for the search on every page. */
import { parseRange } from "#core/config/mod.ts";
import { type AddressRange, parseAddress, rangesOverlap } from "#core/net/mod.ts";
import type { PoolSummary } from "#core/report/mod.ts";

/** Reads an address, a prefix or a range. */
export function rangeOf(text: string): AddressRange | undefined {
  const address = parseAddress(text);
  const range = address ? { first: address, last: address } : parseRange(text);
  return "code" in range ? undefined : range;
}

export function overlaps({ ranges }: PoolSummary, range: AddressRange | undefined): boolean {
  return range !== undefined && ranges.map(rangeOf).some((own) => own && rangesOverlap(own, range));
}

export function isPoolFound(pool: PoolSummary, text: string): boolean {
  return (
    `${pool.name} ${pool.ranges.join(" ")}`.toLowerCase().includes(text) || overlaps(pool, rangeOf(text))
  );
}
