import { assert } from "#core/bytes/mod.ts";
import type { IpAddress } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { AddressBlock, AddressUse, Cooling } from "./address_block.ts";
import type { PoolState } from "./pool_state.ts";

/**
 * Addresses that cool down before they are reused (annotation `metallb.io/reuse-after`). Each pool's addresses are in
 * the order of their release, so the first one is also the first to end, even after the pool's duration was edited.
 */
export class CoolDown {
  /** Epoch milliseconds; never decreases. */
  #now: SteadyMs = 0;
  readonly #byPool = new Map<PoolState, Set<AddressUse>>();
  readonly #byService = new Map<string, Set<AddressUse>>();

  /** The last holder left: starts a cool-down if the pool has one. */
  start(record: AddressUse, block: AddressBlock, service: string): void {
    assert(record.holdings.length === 0, "an address that cools down has no holder");
    if (mayCool(record, block) && !record.reservedFor)
      this.#add(record, block, { service, freedAtMs: this.#now });
  }

  end(record: AddressUse): void {
    const { block, cooling } = record;
    if (!block || !cooling) return;
    removeFrom(this.#byPool, block.pool, record);
    removeFrom(this.#byService, cooling.service, record);
    block.cool(record, undefined);
  }

  /** Addresses that the Service released and can have again. */
  of(service: string): ReadonlySet<AddressUse> | undefined {
    return this.#byService.size === 0 ? undefined : this.#byService.get(service);
  }

  /** Ends the cool-downs that are over. */
  tick(now: SteadyMs): AddressUse[] {
    this.#now = Math.max(now, this.#now);
    const over: AddressUse[] = [];
    for (const [pool, all] of this.#byPool) {
      for (const record of all) {
        if ((record.cooling?.freedAtMs ?? 0) + pool.reuseAfterMs > this.#now) break;
        over.push(record);
      }
    }
    for (const record of over) this.end(record);
    return over;
  }

  nextDeadline(): SteadyMs {
    let least = Infinity;
    for (const [pool, all] of this.#byPool) {
      const [first] = all;
      if (!first?.cooling) continue;
      least = Math.min(least, first.cooling.freedAtMs + pool.reuseAfterMs);
    }
    return least;
  }

  /** The blocks changed: addresses in no block, or in a pool without a cool-down, no longer cool down. */
  rehome(blockOf: (address: IpAddress) => AddressBlock | undefined): void {
    for (const record of [...this.#byPool.values()].flatMap((all) => [...all])) {
      const { cooling } = record;
      const block = blockOf(record.address);
      const goesOn = block && mayCool(record, block);
      if (goesOn && block === record.block) continue;
      this.end(record);
      if (!goesOn || !cooling) continue;
      record.block = block;
      record.pool = block.pool.name;
      this.#add(record, block, cooling);
    }
  }

  #add(record: AddressUse, block: AddressBlock, cooling: Cooling): void {
    block.cool(record, cooling);
    addTo(this.#byPool, block.pool, record);
    addTo(this.#byService, cooling.service, record);
  }
}

function mayCool({ address }: AddressUse, block: AddressBlock): boolean {
  return block.pool.reuseAfterMs > 0 && !block.excludes(address.value);
}

export function addTo<Key, Item>(map: Map<Key, Set<Item>>, key: Key, item: Item): void {
  map.getOrInsertComputed(key, () => new Set()).add(item);
}

export function removeFrom<Key, Item>(map: Map<Key, Set<Item>>, key: Key, item: Item): void {
  const set = map.get(key);
  set?.delete(item);
  if (set?.size === 0) map.delete(key);
}
