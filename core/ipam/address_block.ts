import { commonRange, firstIndex } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import {
  type AddressRange,
  type AddressText,
  type IpAddress,
  rangeSize,
  rangesOverlap,
} from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { MinHeap } from "./min_heap.ts";
import type { PoolState } from "./pool_state.ts";
import { SharedAddresses } from "./shared_addresses.ts";
import { sharingId, sharingRefusal } from "./sharing.ts";
import type { Claimant, Sharing } from "./types.ts";

/** The addresses of one Service. */
export interface Holding {
  readonly service: string;
  sharing: Sharing;
  /** The addresses in the order of the Service's status, which never changes by itself. */
  readonly addresses: AddressUse[];
}

/** An address that is not simply free: it is held, reserved, or was released by a Service that may come back. */
export interface AddressUse {
  readonly address: IpAddress;
  readonly text: AddressText;
  /** The address's block. It is undefined if the address is in no pool, but its holders keep it. */
  block: AddressBlock | undefined;
  /** The name of its current or last pool. */
  pool: string;
  /** Empty if no Service holds it. */
  readonly holdings: Holding[];
  /** The holder of each port; undefined if the address is not shared under a key. */
  ports: Map<string, Holding> | undefined;
  /** Services for which it is reserved. The list is empty if the network occupies the address (occupied.ts). */
  reservedFor: readonly string[] | undefined;
  /** When the last holder released it (address_memory.ts). It is undefined while the address has holders. */
  releasedAt: SteadyMs | undefined;
  /** Only its last holders can have it for now. It is never set together with holders or a reservation. */
  isCooling: boolean;
}

/**
 * One range of a pool, with a record for each address that is not free. Free addresses have no record: every address
 * from the frontier on is free unless it has one, and below it those that have lost theirs. So finding the lowest free one
 * costs at most O(log n), in a /64 as in a /28.
 */
export class AddressBlock {
  #size: bigint;
  #reservedFree = 0;
  #coolingCount = 0;
  readonly #records = new Map<bigint, AddressUse>();
  readonly #shared = new Map<string, SharedAddresses>();
  /** The `sharingId` of each shared address: that of its first holder. */
  readonly #sharedAs = new Map<bigint, string>();
  #givenBack = new MinHeap();
  #frontier: bigint;
  #excluded: readonly AddressRange[] = [];

  constructor(
    readonly range: AddressRange,
    readonly avoidsBuggy: boolean,
    readonly pool: PoolState,
  ) {
    this.#frontier = range.first.value;
    this.#size = this.#count(range);
  }

  /** The number of addresses that can be allocated, without those that the pool avoids or excludes. */
  get size(): bigint {
    return this.#size;
  }

  /** The number of reserved addresses that no Service holds. */
  get reservedFree(): number {
    return this.#reservedFree;
  }

  get coolingCount(): number {
    return this.#coolingCount;
  }

  get excludedCount(): bigint {
    return this.#count(this.range) - this.#size;
  }

  at(value: bigint): AddressUse | undefined {
    return this.#records.get(value);
  }

  /** The addresses that a Service holds. */
  *held(): IterableIterator<AddressUse> {
    for (const record of this.#records.values()) if (record.holdings.length > 0) yield record;
  }

  avoids(value: bigint): boolean {
    return this.avoidsBuggy && this.range.first.family === "ipv4" && endsBuggy(value);
  }

  excludes(value: bigint): boolean {
    return this.#excluded.length > 0 && this.#exclusionAt(value) !== undefined;
  }

  /**
   * Replaces the exclusions, which are sorted and do not touch. Returns the held addresses that became excluded or are
   * no longer; undefined if nothing changed.
   */
  exclude(ranges: readonly AddressRange[]): AddressUse[] | undefined {
    const own = ranges
      .filter((range) => rangesOverlap(range, this.range))
      .map((range) => commonRange(range, this.range));
    if (isEqual(own, this.#excluded)) return undefined;
    const held = [...this.held()];
    const before = new Set(held.filter(({ address }) => this.excludes(address.value)));
    this.#excluded = own;
    this.#size = this.#count(this.range) - own.reduce((sum, range) => sum + this.#count(range), 0n);
    // Addresses that can be allocated again may be anywhere, so the next search starts from the beginning, once.
    this.#frontier = this.range.first.value;
    this.#givenBack = new MinHeap();
    for (const record of before) this.#offerToSharers(record);
    return held.filter((record) => before.has(record) !== this.excludes(record.address.value));
  }

  lowestFree(): bigint | undefined {
    const givenBack = this.#givenBack.leastThat(
      (value) => !this.#records.has(value) && !this.excludes(value),
    );
    if (givenBack !== undefined) return givenBack;
    const last = this.range.last.value;
    while (this.#frontier <= last) {
      const exclusion = this.#excluded.length > 0 ? this.#exclusionAt(this.#frontier) : undefined;
      if (exclusion) this.#frontier = exclusion.last.value + 1n;
      else if (this.#records.has(this.#frontier) || this.avoids(this.#frontier)) this.#frontier++;
      else return this.#frontier;
    }
    return undefined;
  }

  /** The lowest address that the claimant may take: free, or held by Services with which it may share. */
  lowestFor(claimant: Claimant): bigint | undefined {
    const free = this.lowestFree();
    if (claimant.sharing.key === "") return free;
    const shared = this.#shared.get(sharingId(claimant.sharing))?.lowest(claimant.sharing.ports, (value) => {
      const record = this.#records.get(value);
      return (
        record?.ports !== undefined &&
        !this.excludes(value) &&
        isOpenToSharers(record) &&
        sharingRefusal(record, claimant) === undefined
      );
    });
    if (free === undefined || (shared !== undefined && shared < free)) return shared;
    return free;
  }

  /** Adds the record to this block, or notes its first holder. */
  take(record: AddressUse): void {
    if (record.reservedFor) this.#reservedFree--;
    this.#records.set(record.address.value, record);
  }

  /** The last holder released the address. */
  giveBack(record: AddressUse): void {
    if (record.reservedFor) this.#reservedFree++;
    this.#forgetFree(record);
  }

  reserve(record: AddressUse, services: readonly string[] | undefined): void {
    if (record.holdings.length === 0) {
      if (services && !record.reservedFor) this.#reservedFree++;
      if (!services && record.reservedFor) this.#reservedFree--;
    }
    record.reservedFor = services;
    if (services) this.#records.set(record.address.value, record);
    else this.#forgetFree(record);
    this.#offerToSharers(record);
  }

  /** Other Services may share the address now, so searches that passed it check it again. */
  #offerToSharers(record: AddressUse): void {
    for (const { sharing } of record.holdings) {
      if (sharing.key !== "") this.openShared(record.address.value);
    }
  }

  /** With a time, the address joins the end of its pool's released addresses. Without one, it leaves them. */
  setReleased(record: AddressUse, releasedAt: SteadyMs | undefined): void {
    const released = this.pool.released[record.address.family];
    record.releasedAt = releasedAt;
    if (releasedAt === undefined) {
      released.delete(record);
      this.#forgetFree(record);
    } else {
      released.add(record);
      this.#records.set(record.address.value, record);
    }
  }

  cool(record: AddressUse, isCooling: boolean): void {
    this.#coolingCount += Number(isCooling) - Number(record.isCooling);
    record.isCooling = isCooling;
  }

  share(value: bigint, sharing: Sharing): void {
    const id = sharingId(sharing);
    this.#shared.getOrInsertComputed(id, () => new SharedAddresses()).add(value);
    this.#sharedAs.set(value, id);
  }

  /** Why the claimant may not join the first address that has its sharing key. */
  sharingRefusal(claimant: Claimant): Reason | undefined {
    const prefix = sharingId({ ...claimant.sharing, backend: "" });
    const [value] = this.#sharedAs.entries().find(([, id]) => id.startsWith(prefix)) ?? [];
    const record = value === undefined ? undefined : this.at(value);
    return record && sharingRefusal(record, claimant);
  }

  unshare(value: bigint): void {
    const id = this.#sharedAs.get(value) ?? "";
    this.#sharedAs.delete(value);
    const addresses = this.#shared.get(id);
    addresses?.remove(value);
    if (addresses?.isEmpty) this.#shared.delete(id);
  }

  /** A sharing Service left the address or released ports. */
  openShared(value: bigint): void {
    this.#shared.get(this.#sharedAs.get(value) ?? "")?.open(value);
  }

  #forgetFree({ address: { value }, holdings, reservedFor, releasedAt }: AddressUse): void {
    if (holdings.length > 0 || reservedFor || releasedAt !== undefined) return;
    this.#records.delete(value);
    if (value < this.#frontier) this.#givenBack.add(value);
    this.pool.reopen(this);
  }

  #exclusionAt(value: bigint): AddressRange | undefined {
    const range = this.#excluded[firstIndex(this.#excluded, ({ last }) => last.value >= value)];
    return range && range.first.value <= value ? range : undefined;
  }

  #count(range: AddressRange): bigint {
    return rangeSize(range) - (this.avoidsBuggy ? countBuggy(range) : 0n);
  }
}

/** A reserved address may be shared while a Service for which it is reserved shares it. */
export function isOpenToSharers({ reservedFor, holdings }: AddressUse): boolean {
  return !reservedFor || holdings.some(({ service }) => reservedFor.includes(service));
}

/** IPv4 addresses ending in .0 or .255, which some old devices drop for fear of smurf attacks (`avoidBuggyIPs`). */
export function endsBuggy(value: bigint): boolean {
  const lastOctet = value & 0xffn;
  return lastOctet === 0n || lastOctet === 0xffn;
}

/** How many such addresses a range has, without walking through it. */
export function countBuggy({ first, last }: AddressRange): bigint {
  if (first.family !== "ipv4") return 0n;
  return endingUpTo(last.value) - (first.value === 0n ? 0n : endingUpTo(first.value - 1n));
}

/**
 * Counts the addresses from 0 to `value` that end in .0 or .255: one .0 for each /24 begun, and one .255 for each /24 completed.
 */
function endingUpTo(value: bigint): bigint {
  return (value >> 8n) + 1n + ((value + 1n) >> 8n);
}
