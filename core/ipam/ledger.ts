/**
 * Who holds which address. The ledger only stores that; the allocator decides.
 *
 * A {@link Holding} lists the addresses of a Service, and an {@link AddressUse} the holders of an address. Each points to
 * the other, and only `#attach` and `#detach` change the pair. They also keep the counts of the pool and the indexes of
 * the block in step, so no question about a pool has to walk through its addresses.
 */
import { assert } from "#core/bytes/mod.ts";
import { firstIndex } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import {
  compareAddress,
  compareRange,
  formatAddress,
  type IpAddress,
  rangeContains,
  sameAddress,
} from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { AddressBlock, AddressUse, Holding } from "./address_block.ts";
import { AddressMemory, isRemembered, type Remembered } from "./address_memory.ts";
import { mayAllShare, notShared } from "./sharing.ts";
import type { Opening, Sharing } from "./types.ts";

export class Ledger {
  readonly holdings = new Map<string, Holding>();
  /** Held addresses of rejected or removed pools, by their text. */
  readonly orphans = new Map<string, AddressUse>();
  /** Ascending. */
  #blocks: readonly AddressBlock[] = [];
  readonly memory = new AddressMemory((address) => this.#recordInPool(address));

  /** None overlaps another. The caller then moves the addresses of the blocks that are gone. */
  setBlocks(blocks: readonly AddressBlock[]): void {
    this.#blocks = blocks.toSorted((a, b) => compareRange(a.range, b.range));
  }

  /** The block that can allocate the address. */
  blockOf(address: IpAddress): AddressBlock | undefined {
    const block = this.blockAround(address);
    return block?.avoids(address.value) ? undefined : block;
  }

  /** The block whose range contains the address, even if it avoids it. */
  blockAround(address: IpAddress): AddressBlock | undefined {
    const at = firstIndex(this.#blocks, ({ range }) => compareAddress(range.last, address) >= 0);
    const block = this.#blocks[at];
    return block && rangeContains(block.range, address) ? block : undefined;
  }

  /** The record of an address that a Service holds. */
  heldAt(address: IpAddress): AddressUse | undefined {
    const block = this.blockOf(address);
    const record = block ? block.at(address.value) : this.orphans.get(formatAddress(address));
    return record && record.holdings.length > 0 ? record : undefined;
  }

  /** Reserves the address for these Services; undefined ends the reservation. */
  reserve(address: IpAddress, services: readonly string[] | undefined): void {
    const record = this.#recordInPool(address);
    if (!record) return;
    if (services) this.memory.endCoolDown(record);
    if (services || record.reservedFor) record.block?.reserve(record, services);
  }

  /**
   * Sets the addresses that the Service holds, in this order. `orphanPool` is the pool of those in no block. The memory
   * learns of the released addresses, unless the release `isTentative`.
   */
  assign(
    service: string,
    sharing: Sharing,
    addresses: readonly IpAddress[],
    { orphanPool = "", isTentative = false }: { orphanPool?: string; isTentative?: boolean } = {},
  ): Opening[] {
    const openings: Opening[] = [];
    const holding = this.holdings.getOrInsert(service, { service, sharing, addresses: [] });
    for (let at = holding.addresses.length - 1; at >= 0; at--) {
      const held = holding.addresses[at] as AddressUse;
      if (addresses.some((address) => sameAddress(address, held.address))) continue;
      openings.push(this.#detach(held, holding, { isTentative }));
    }
    if (!isEqual(holding.sharing, sharing)) openings.push(...reshare(holding, sharing));
    for (const [at, address] of addresses.entries()) {
      const found = holding.addresses.findIndex((held) => sameAddress(held.address, address));
      if (found < 0) this.#attach(address, holding, at, orphanPool);
      else if (found !== at) holding.addresses.splice(at, 0, ...holding.addresses.splice(found, 1));
    }
    if (holding.addresses.length === 0) this.holdings.delete(service);
    return openings;
  }

  release(service: string, { isTentative = false } = {}): Opening[] {
    const holding = this.holdings.get(service);
    return holding ? this.assign(service, holding.sharing, [], { isTentative }) : [];
  }

  /**
   * Gives the Service, and all that share an address with it, the sharing that they want now. If that conflicts, it
   * changes nothing and returns undefined.
   */
  reshareTogether(service: string, wantedBy: (service: string) => Sharing): Opening[] | undefined {
    const uses = new Set(this.holdings.get(service)?.addresses);
    if (uses.size === 0) return undefined;
    for (const { holdings } of uses) {
      for (const holding of holdings) for (const use of holding.addresses) uses.add(use);
      if (!mayAllShare(holdings.map((holding) => wantedBy(holding.service)))) return undefined;
    }
    const services = new Set([...uses].flatMap((use) => use.holdings.map(({ service }) => service)));
    const before = Array.from(services, (each) => this.snapshot(each, wantedBy(each)));
    const openings = [...services].flatMap((each) => this.release(each, { isTentative: true }));
    for (const restore of before) restore();
    return openings;
  }

  /** Returns a function that gives the Service back the addresses which it holds now. */
  snapshot(service: string, sharing = this.holdings.get(service)?.sharing ?? notShared): () => void {
    const held = this.holdings.get(service)?.addresses ?? [];
    const addresses = held.map(({ address }) => address);
    const orphanPool = held[0]?.pool;
    return () => this.assign(service, sharing, addresses, { orphanPool });
  }

  /** Moves the address to another block, or to none; its holders and their order stay. */
  move(record: AddressUse, block: AddressBlock | undefined): void {
    for (const holding of record.holdings) count(record, holding, -1);
    this.#leave(record);
    record.block = block;
    record.pool = block?.pool.name ?? record.pool;
    record.reservedFor = undefined;
    this.#enter(record);
    const [first] = record.holdings;
    if (record.ports && first) block?.share(record.address.value, first.sharing);
    for (const holding of record.holdings) count(record, holding, 1);
  }

  /** Who had each address last, the oldest release first, and then who has each address now. */
  remembered(): Remembered[] {
    const inUse = new Set<AddressUse>();
    // A Service's first address comes last, because the latest of its former addresses is the first that it gets back.
    for (const service of [...this.holdings.keys()].filter(isRemembered).sort())
      for (const record of this.holdings.get(service)?.addresses.toReversed() ?? []) inUse.add(record);
    const released = this.memory.all().filter(({ releasedAt }) => releasedAt !== undefined);
    const held = inUse.values().map(({ address, holdings }) => {
      const services = [
        ...holdings.map(({ service }) => service),
        ...(this.memory.at(address)?.services ?? []),
      ];
      return { address, services: services.sort(), releasedAt: undefined };
    });
    return [...released, ...held];
  }

  /**
   * Replaces the memory by what {@link remembered} has returned in another process, or in another cluster. An address that was in use there, and is not
   * here, counts as released `now`. Nothing is learnt about an address that other Services hold here.
   */
  remember(entries: readonly Remembered[], now: SteadyMs): void {
    const learnt = entries.flatMap((entry) => {
      const holders = this.heldAt(entry.address)?.holdings.map(({ service }) => service);
      if (!holders) return { ...entry, releasedAt: entry.releasedAt ?? now };
      const services = entry.services.filter((service) => !holders.includes(service));
      const hasLeftOthers = services.length > 0 && services.length < entry.services.length;
      return hasLeftOthers ? { address: entry.address, services, releasedAt: undefined } : [];
    });
    this.memory.replace(learnt);
  }

  #recordInPool(address: IpAddress): AddressUse | undefined {
    const block = this.blockOf(address);
    return block && (block.at(address.value) ?? newRecord(address, block, block.pool.name));
  }

  /** The address counts as held, in its block or among the orphans. */
  #enter(record: AddressUse): void {
    if (!record.block) this.orphans.set(record.text, record);
    record.block?.take(record);
    record.block?.pool.countHeld(record, 1);
  }

  #leave(record: AddressUse): void {
    if (record.block) record.block.pool.countHeld(record, -1);
    else this.orphans.delete(record.text);
  }

  #attach(address: IpAddress, holding: Holding, at: number, orphanPool: string): void {
    const block = this.blockOf(address);
    const record =
      (block ? block.at(address.value) : this.orphans.get(formatAddress(address))) ??
      newRecord(address, block, block?.pool.name ?? orphanPool);
    assert(mayJoin(record, holding), "only Services with the same sharing key hold one address");
    if (record.holdings.length === 0) this.#enter(record);
    count(record, holding, 1);
    record.holdings.push(holding);
    this.memory.taken(record, holding.service);
    holding.addresses.splice(at, 0, record);
    index(record, holding);
    // Other Services may now share an address that is reserved for this one, and searches have passed it before.
    if (record.reservedFor && holding.sharing.key !== "") block?.openShared(address.value);
  }

  #detach(record: AddressUse, holding: Holding, { isTentative }: { isTentative: boolean }): Opening {
    assert(record.holdings.includes(holding), "a Service is among the holders of each of its addresses");
    unindex(record, holding);
    record.holdings.splice(record.holdings.indexOf(holding), 1);
    holding.addresses.splice(holding.addresses.indexOf(record), 1);
    count(record, holding, -1);
    if (!isTentative) this.memory.released(record, holding.service);
    if (record.holdings.length === 0) {
      record.block?.giveBack(record);
      this.#leave(record);
    }
    return { address: record.address, pool: record.pool };
  }
}

/** Counts the Service in the pool of the address, only once however many addresses it has there. */
function count(record: AddressUse, holding: Holding, change: 1 | -1): void {
  const pool = record.block?.pool;
  pool?.namespaces?.count(record, holding.service, change);
  const isCounted = holding.addresses.some((other) => other !== record && other.block?.pool === pool);
  if (!isCounted) pool?.countService(change);
}

function newRecord(address: IpAddress, block: AddressBlock | undefined, pool: string): AddressUse {
  return {
    address,
    text: formatAddress(address),
    block,
    pool,
    holdings: [],
    ports: undefined,
    reservedFor: undefined,
    releasedAt: undefined,
    isCooling: false,
  };
}

function mayJoin({ holdings: [first] }: AddressUse, holding: Holding): boolean {
  const { key } = holding.sharing;
  return first === undefined || first === holding || (key !== "" && key === first.sharing.key);
}

function reshare(holding: Holding, sharing: Sharing): Opening[] {
  for (const record of holding.addresses) unindex(record, holding);
  holding.sharing = sharing;
  for (const record of holding.addresses) index(record, holding);
  return holding.addresses.map(({ address, pool }) => ({ address, pool }));
}

function index(record: AddressUse, holding: Holding): void {
  if (holding.sharing.key === "") return;
  if (!record.ports) {
    record.ports = new Map();
    record.block?.share(record.address.value, holding.sharing);
  }
  for (const port of holding.sharing.ports) record.ports.set(port, holding);
}

function unindex(record: AddressUse, holding: Holding): void {
  if (!record.ports || holding.sharing.key === "") return;
  for (const port of holding.sharing.ports) {
    if (record.ports.get(port) === holding) record.ports.delete(port);
  }
  if (record.holdings.some((other) => other !== holding)) {
    record.block?.openShared(record.address.value);
  } else {
    record.block?.unshare(record.address.value);
    record.ports = undefined;
  }
}
