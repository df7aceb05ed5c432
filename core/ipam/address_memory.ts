/*
 * Remembers which Services had each address last, as a DHCP server remembers expired leases.
 *
 * People put addresses into DNS records and firewalls. If the lowest free address went to the next Service, a reinstalled application would
 * get other addresses, and its clients would reach whoever has the old ones. A released address is therefore not simply free again:
 *
 * - The Services that had it get it back before any other address (selection.ts).
 * - Other Services get it only when its pool has no unused address, and then the one that was released longest ago (pool_state.ts).
 * - If its pool has `metallb.io/reuse-after`, other Services cannot get it at all for that time. It "cools down".
 *
 * The memory is kept by address, apart from the pools, so it outlives a pool. It ends for an address when another Service takes that address,
 * and for the oldest ones when it is full. Time ends only a cool-down, so a wrong clock erases nothing.
 */
import { type AddressText, formatAddress, type IpAddress } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { AddressUse } from "./address_block.ts";
import type { PoolState } from "./pool_state.ts";
import { addTo, removeFrom } from "./set_maps.ts";

/** docs/internals/how_allocation.md states this limit. */
export const rememberedAddressesMax = 10_000;

/** The console tests a pool with a short-lived Service of this name. It has no clients, and the user's first Service should get that address. */
export const addressTestName = "metallb-address-test";

export function isRemembered(service: string): boolean {
  return !service.endsWith(`/${addressTestName}`);
}

/** An address, with the Services that had it last. */
export interface Remembered {
  readonly address: IpAddress;
  /** Several Services have shared the address. */
  readonly services: readonly string[];
  /** When the last holder released the address. It is undefined while the address is in use. */
  readonly releasedAt: SteadyMs | undefined;
  /** The pool that has taken the address from its Services, which still exist and have no other one. */
  readonly lostFrom?: string;
}

export class AddressMemory {
  /** This number grows with each change of the entries, and of the addresses in use. */
  revision = 0;
  #now: SteadyMs = 0;
  /** The entries in the order of their release. An address in use has one only if a Service has left it to the others that share it. */
  readonly #entries = new Map<AddressText, Remembered>();
  readonly #byService = new Map<string, Set<AddressText>>();
  /** The records of the released addresses that are in a pool. */
  readonly #records = new Map<AddressText, AddressUse>();
  /** Each pool's addresses that cool down, in the order in which they stop. */
  readonly #cooling = new Map<PoolState, Set<AddressUse>>();
  #changedLosses = new Set<string>();

  /** `recordOf` returns the record of an address in its pool, or a new one. It returns undefined if no pool has the address. */
  constructor(private readonly recordOf: (address: IpAddress) => AddressUse | undefined) {}

  at(address: IpAddress): Remembered | undefined {
    return this.#entries.size === 0 ? undefined : this.#entries.get(formatAddress(address));
  }

  /** The Service's former addresses, beginning with the one that it had last. */
  of(service: string): Remembered[] {
    const texts = this.#byService.size === 0 ? undefined : this.#byService.get(service);
    return texts ? [...texts].reverse().map((text) => this.#entries.get(text) as Remembered) : [];
  }

  /** The oldest release comes first. */
  all(): MapIterator<Remembered> {
    return this.#entries.values();
  }

  /** The Service takes the address. Those that have shared it with this Service may still come back to it. */
  taken({ text }: AddressUse, service: string): void {
    this.revision++;
    const entry = this.#entries.size === 0 ? undefined : this.#entries.get(text);
    if (!entry) return;
    const isSameGroup = entry.releasedAt === undefined || entry.services.includes(service);
    const services = isSameGroup ? entry.services.filter((each) => each !== service) : [];
    this.#put(text, { address: entry.address, services, releasedAt: undefined });
  }

  /** The Service has just left the address, which may have other holders. */
  released(record: AddressUse, service: string): void {
    const { text, address, holdings } = record;
    const services = [...(this.#entries.get(text)?.services ?? []), service].filter(isRemembered);
    const releasedAt = holdings.length === 0 ? this.#now : undefined;
    const entry = { address, services, releasedAt };
    this.#put(text, entry);
    if (releasedAt !== undefined && services.length > 0) this.#place(record, entry);
  }

  /** Notes that the Service has been left without an address. Undefined means that it has one again, or needs none. */
  setLoss(
    service: string,
    loss: { readonly addresses: readonly string[]; readonly pool: string } | undefined,
  ): void {
    for (const text of (this.#byService.size > 0 && this.#byService.get(service)) || []) {
      const entry = this.#entries.get(text) as Remembered;
      const lostFrom = loss?.addresses.includes(text) ? loss.pool : undefined;
      if (lostFrom === entry.lostFrom) continue;
      this.#entries.set(text, { ...entry, lostFrom });
      this.revision++;
    }
  }

  /**
   * Returns the Services whose lost address has been learnt or forgotten since the last call. Their own decisions stay the same
   * when a stored record is read, or when another Service takes that address.
   */
  takeChangedLosses(): Iterable<string> {
    const changed = this.#changedLosses;
    if (changed.size > 0) this.#changedLosses = new Set();
    return changed;
  }

  replace(entries: Iterable<Remembered>): void {
    for (const text of [...this.#entries.keys()]) this.#forget(text);
    for (const entry of entries) this.#put(formatAddress(entry.address), entry);
    this.placeAll();
  }

  /** Call it after the pools have changed. */
  placeAll(): void {
    for (const text of [...this.#records.keys()]) this.#unplace(text);
    for (const entry of this.#entries.values()) {
      const record = entry.releasedAt === undefined ? undefined : this.recordOf(entry.address);
      if (record) this.#place(record, entry);
    }
    // Entries of another controller can have any times.
    for (const [pool, records] of this.#cooling)
      this.#cooling.set(pool, new Set([...records].sort((a, b) => coolsUntil(a) - coolsUntil(b))));
  }

  endCoolDown(record: AddressUse): void {
    if (!record.block || !record.isCooling) return;
    removeFrom(this.#cooling, record.block.pool, record);
    record.block.cool(record, false);
  }

  /** Ends the cool-downs that are over, and forgets the oldest addresses beyond the limit. Returns the records that no longer cool down. */
  tick(now: SteadyMs): AddressUse[] {
    this.#now = Math.max(now, this.#now);
    const over: AddressUse[] = [];
    for (const records of this.#cooling.values())
      for (const record of records) {
        if (coolsUntil(record) > this.#now) break;
        over.push(record);
      }
    for (const record of over) this.endCoolDown(record);
    if (this.#entries.size <= rememberedAddressesMax) return over;
    for (const text of this.#entries.keys().take(this.#entries.size - rememberedAddressesMax)) {
      const record = this.#records.get(text);
      if (record?.isCooling) over.push(record);
      this.#forget(text);
    }
    return over;
  }

  nextDeadline(): SteadyMs {
    let least = Infinity;
    for (const [first] of this.#cooling.values()) if (first) least = Math.min(least, coolsUntil(first));
    return least;
  }

  #put(text: AddressText, entry: Remembered): void {
    this.#forget(text);
    if (entry.services.length === 0) return;
    this.#entries.set(text, entry);
    for (const service of entry.services) addTo(this.#byService, service, text);
    this.#noteLosses(entry);
  }

  #forget(text: AddressText): void {
    const entry = this.#entries.get(text);
    this.revision++;
    if (!entry) return;
    this.#unplace(text);
    this.#entries.delete(text);
    for (const service of entry.services) removeFrom(this.#byService, service, text);
    this.#noteLosses(entry);
  }

  #noteLosses({ services, lostFrom }: Remembered): void {
    if (lostFrom !== undefined) for (const service of services) this.#changedLosses.add(service);
  }

  /** Makes the address's pool treat it as released. */
  #place(record: AddressUse, { releasedAt }: Remembered): void {
    const { block, address, reservedFor } = record;
    if (!block) return;
    this.#records.set(record.text, record);
    block.setReleased(record, releasedAt);
    const mayCool = block.pool.reuseAfterMs > 0 && !reservedFor && !block.excludes(address.value);
    if (!mayCool || coolsUntil(record) <= this.#now) return;
    addTo(this.#cooling, block.pool, record);
    block.cool(record, true);
  }

  #unplace(text: AddressText): void {
    const record = this.#records.get(text);
    if (!record) return;
    this.#records.delete(text);
    this.endCoolDown(record);
    record.block?.setReleased(record, undefined);
  }
}

/** When the cool-down of a released address ends. */
export function coolsUntil({ releasedAt = -Infinity, block }: AddressUse): SteadyMs {
  return releasedAt + (block?.pool.reuseAfterMs ?? 0);
}
