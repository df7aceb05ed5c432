import {
  type AddressRange,
  compareAddress,
  compareRange,
  formatRange,
  type IpAddress,
  rangesOverlap,
} from "#core/net/mod.ts";
import type { ReasonParams } from "#core/reason/mod.ts";
import type { Report } from "./field_reader.ts";
import { reject } from "./field_reader.ts";
import { isHostPart } from "./pool_prefix.ts";
import type { Pool } from "./types.ts";

export interface RangeClaim {
  readonly range: AddressRange;
  readonly pool: string;
  /** The range's index in `spec.addresses`. */
  readonly index: number;
}

/** What a range of a pool claims; undefined for nothing. */
type ClaimedRange = (range: AddressRange, pool: Pool) => AddressRange | undefined;

/**
 * The ranges of all pools. They never overlap, so they can be sorted and searched by bisection.
 */
export class RangeClaims {
  #ascending: RangeClaim[] = [];
  readonly #claimed: ClaimedRange;

  /** By default host parts without a prefix claim nothing. */
  constructor(
    claimed: ClaimedRange = (range, pool) => (pool.prefix && isHostPart(range.last) ? undefined : range),
  ) {
    this.#claimed = claimed;
  }

  add(pool: Pool): void {
    for (const { index, range } of this.#claimsOf(pool)) {
      this.#ascending.splice(this.#firstFrom(range.first), 0, { range, pool: pool.name, index });
    }
  }

  /** Reports every range that overlaps another one of this pool, or of an earlier pool. */
  check(pool: Pool, report: Report): void {
    const own = pool.ranges.map((range, index) => ({ range, index }));
    own.sort((a, b) => compareRange(a.range, b.range) || a.index - b.index);
    let widest = own[0];
    for (const entry of own.slice(1)) {
      if (widest && rangesOverlap(widest.range, entry.range)) {
        const [low, high] = widest.index < entry.index ? [widest, entry] : [entry, widest];
        const params = { ...overlapOf(high.range, low.range), index: low.index };
        reject(report, `spec.addresses[${high.index}]`, "rule.pool-overlap-itself", params);
      }
      if (!widest || compareAddress(entry.range.last, widest.range.last) > 0) widest = entry;
    }
    this.checkAgainstOthers(pool, report);
  }

  checkAgainstOthers(pool: Pool, report: Report): void {
    for (const { index, range } of this.#claimsOf(pool)) {
      const other = this.overlapping(range);
      if (!other) continue;
      const params = { ...overlapOf(range, other.range), pool: other.pool };
      reject(report, `spec.addresses[${index}]`, "rule.pool-overlap", params);
    }
  }

  /** The lowest claim that overlaps the range. */
  overlapping(range: AddressRange): RangeClaim | undefined {
    const claim = this.#ascending[this.#firstFrom(range.first)];
    return claim && rangesOverlap(claim.range, range) ? claim : undefined;
  }

  *#claimsOf(pool: Pool): Generator<{ index: number; range: AddressRange }> {
    for (const [index, written] of pool.ranges.entries()) {
      const range = this.#claimed(written, pool);
      if (range) yield { index, range };
    }
  }

  /** Index of the first claim that ends at the address or after it. */
  #firstFrom(address: IpAddress): number {
    return firstIndex(this.#ascending, ({ range }) => compareAddress(range.last, address) >= 0);
  }
}

function overlapOf(a: AddressRange, b: AddressRange): ReasonParams {
  return { range: formatRange(a), otherRange: formatRange(b), overlap: formatRange(commonRange(a, b)) };
}

/** The common addresses of two overlapping ranges. */
export function commonRange(a: AddressRange, b: AddressRange): AddressRange {
  return {
    first: a.first.value > b.first.value ? a.first : b.first,
    last: a.last.value < b.last.value ? a.last : b.last,
  };
}

/** The first index for which `isPast` is true; it must stay true after that. */
export function firstIndex<T>(list: readonly T[], isPast: (item: T) => boolean): number {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isPast(list[middle] as T)) high = middle;
    else low = middle + 1;
  }
  return low;
}
