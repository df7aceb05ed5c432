/**
 * Which pool, and which of its addresses, a Service gets. After the first step, the order of the pools is MetalLB's:
 *
 * 1. Addresses that are reserved for the Service, and then those that it had last (address_memory.ts).
 * 2. Pools with `serviceAllocation`, by priority and then by name.
 * 3. The other pools, by name.
 *
 * A pool that the Service names replaces 2 and 3. Within a pool, unused addresses come before released ones.
 * Nothing is taken here; every pool that was tried leaves a step in the trace.
 */
import type { Pool } from "#core/config/mod.ts";
import {
  type AddressRange,
  compareAddress,
  type Family,
  familyNames,
  formatRange,
  type IpAddress,
} from "#core/net/mod.ts";
import { type Reason, reason, reasonText } from "#core/reason/mod.ts";
import { type AddressUse, isOpenToSharers } from "./address_block.ts";
import type { Ledger } from "./ledger.ts";
import type { PoolState } from "./pool_state.ts";
import type { Reservations } from "./reservations.ts";
import type { TraceStep } from "./service/types.ts";
import { sharingRefusal } from "./sharing.ts";
import type { Claimant, FamilyDemand } from "./types.ts";

/** The pool and the addresses to take: IPv4 first, whatever `spec.ipFamilies` is, as in MetalLB. */
export interface Choice {
  readonly pool: PoolState;
  readonly addresses: readonly IpAddress[];
}

/** Collected during a search. */
export interface Search {
  readonly trace: TraceStep[];
  /** Pools that may serve the claimant, even if they cannot now. */
  readonly open: string[];
  /** The search ended at a DHCP pool, for whose lease the claimant waits. */
  awaited?: Reason;
}

/**
 * The first pool that can fulfil the demand. Under PreferDualStack a pool with both families comes first, then one with
 * the primary family, then one with the secondary.
 */
export function choose(
  pools: readonly PoolState[],
  how: "automatic" | "by name",
  claimant: Claimant,
  families: FamilyDemand,
  search: Search,
  own: OwnAddresses = noOwn,
): Choice | undefined {
  let withPrimary: Choice | undefined;
  let withSecondary: Choice | undefined;
  for (const pool of pools) {
    const refusal =
      how === "automatic" && !pool.pool.autoAssign
        ? pool.step("skipped", "pool.not-auto-assign")
        : pool.refusal(claimant);
    if (refusal) {
      search.trace.push(refusal);
      continue;
    }
    search.open.push(pool.name);
    const first = pool.next(families.primary, claimant, 0, own.get(pool));
    const spent = first?.isNew ? 1 : 0;
    const second = families.secondary && pool.next(families.secondary, claimant, spent, own.get(pool));
    const [primary, secondary] = [first?.address, second?.address];
    if (primary && (secondary || !families.secondary)) {
      return { pool, addresses: secondary ? [primary, secondary].sort(compareAddress) : [primary] };
    }
    const only = primary ?? secondary;
    const isServed = (only ?? withPrimary ?? withSecondary) !== undefined;
    const awaited = !isServed && isContentWithIpv4(families) && pool.awaitedLease(claimant);
    if (awaited) {
      search.trace.push(awaited);
      search.awaited = awaited.why;
      return undefined;
    }
    if (only && !families.bothRequired) {
      search.trace.push(pool.step("skipped", "pool.one-family-only", { family: familyNames[only.family] }));
      if (primary) withPrimary ??= { pool, addresses: [primary] };
      else withSecondary ??= { pool, addresses: [only] };
    } else {
      search.trace.push(pool.lack(missing(pool, families, primary), claimant, spent));
    }
  }
  return withPrimary ?? withSecondary;
}

function isContentWithIpv4({ primary, secondary, bothRequired }: FamilyDemand): boolean {
  return !bothRequired && (primary === "ipv4" || secondary === "ipv4");
}

/** The family to name if a pool cannot serve: under PreferDualStack one that the pool has. */
function missing(pool: PoolState, families: FamilyDemand, primary: IpAddress | undefined): Family {
  const { secondary, bothRequired } = families;
  if (!secondary) return families.primary;
  if (bothRequired && pool.pool.dhcp) return "ipv6";
  if (bothRequired) return primary ? secondary : families.primary;
  return pool.has(families.primary) ? families.primary : secondary;
}

type OwnAddresses = ReadonlyMap<PoolState, readonly AddressUse[]>;

const noOwn: OwnAddresses = new Map();

/**
 * Addresses that a Service gets before any other: those reserved for it, regardless of autoAssign, and its former addresses. Most
 * Services have none, which costs two look-ups.
 */
export function ownAddresses(
  claimant: Claimant,
  { primary, secondary }: Pick<FamilyDemand, "primary" | "secondary">,
  poolName: string | undefined,
  { ledger, reservations }: { readonly ledger: Ledger; readonly reservations: Reservations },
): OwnAddresses {
  const { service } = claimant;
  const reserved = reservations.of(service);
  const former = ledger.memory.of(service);
  if (reserved.length + former.length === 0) return noOwn;
  const own = new Map<PoolState, AddressUse[]>();
  const add = (record: AddressUse): void => {
    const { block, address } = record;
    if (!block || block.excludes(address.value) || (poolName ?? record.pool) !== record.pool) return;
    if (sharingRefusal(record, claimant) || block.pool.refusal(claimant)) return;
    own.getOrInsert(block.pool, []).push(record);
  };
  for (const address of reserved) {
    const record = ledger.blockOf(address)?.at(address.value);
    if (record?.reservedFor?.includes(service)) add(record);
  }
  for (const { address, lostFrom } of former) {
    const record = ledger.blockOf(address)?.at(address.value);
    // A pool without autoAssign often has public addresses. A new Service must ask for it again.
    const isPoolOpen =
      poolName !== undefined || lostFrom !== undefined || record?.block?.pool.pool.autoAssign;
    const isWanted = address.family === primary || address.family === secondary;
    if (record && isPoolOpen && isWanted && isOpenToSharers(record)) add(record);
  }
  return own;
}

/**
 * Sorted by priority, where 0 (unset) is last, then by name; pools with serviceAllocation are tried before the others.
 */
export function inOrder(pools: Iterable<PoolState>): { pinned: PoolState[]; unpinned: PoolState[] } {
  const sorted = [...pools].sort(
    (a, b) => rank(a.pool) - rank(b.pool) || (a.pool.name < b.pool.name ? -1 : 1),
  );
  return {
    pinned: sorted.filter(({ pool }) => pool.serviceAllocation),
    unpinned: sorted.filter(({ pool }) => !pool.serviceAllocation),
  };
}

function rank({ serviceAllocation }: Pool): number {
  return serviceAllocation?.priority || Number.MAX_SAFE_INTEGER;
}

const detailsMax = 4;

/** One reason that combines all failed steps; a long list is cut. */
export function whyNone(trace: readonly TraceStep[]): Reason {
  const [only, ...more] = trace;
  if (!only) return reason("pool.none");
  if (more.length === 0) return only.why;
  const details = trace.slice(0, detailsMax).map(({ why }) => reasonText(why));
  if (trace.length > detailsMax) details.push(`and ${trace.length - detailsMax} more pools`);
  return reason("pool.all-failed", { details: details.join("; ") });
}

const rangesMax = 8;

/** `192.168.1.240-192.168.1.250 (first-pool), …`, for a message. */
export function describeRanges(pools: Iterable<Pool>): string {
  const ranges = [...pools].flatMap(({ name, ranges }) =>
    ranges.map((range: AddressRange) => `${formatRange(range)} (${name})`),
  );
  const more = ranges.length > rangesMax ? [`and ${ranges.length - rangesMax} more`] : [];
  return [...ranges.slice(0, rangesMax), ...more].join(", ");
}
