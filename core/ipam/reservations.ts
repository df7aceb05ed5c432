import { leaseReservations, type Pool, type Reservation } from "#core/config/mod.ts";
import { formatAddress, type IpAddress } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { isOpenToSharers } from "./address_block.ts";
import type { Ledger } from "./ledger.ts";
import { occupiedAddresses } from "./occupied.ts";
import type { Claimant, NetworkAddresses, Opening } from "./types.ts";

const nothing: readonly IpAddress[] = [];

/** The Services for which an address is reserved, in declared order. */
interface Reserved {
  readonly address: IpAddress;
  readonly services: Set<string>;
}

/** One list of reservations, indexed by Service and by address. */
class ReservationList {
  readonly byAddress = new Map<string, Reserved>();
  readonly byService = new Map<string, readonly IpAddress[]>();

  set(service: string, addresses: readonly IpAddress[]): void {
    for (const address of this.byService.get(service) ?? nothing) {
      const text = formatAddress(address);
      const reserved = this.byAddress.get(text);
      reserved?.services.delete(service);
      if (reserved?.services.size === 0) this.byAddress.delete(text);
    }
    this.byService.delete(service);
    if (addresses.length === 0) return;
    this.byService.set(service, addresses);
    for (const address of addresses) {
      const text = formatAddress(address);
      this.byAddress.getOrInsert(text, { address, services: new Set() }).services.add(service);
    }
  }
}

/**
 * Addresses reserved for Services by name, the strongest first: those that pools declare, those recorded for Services
 * that requested it, and external ones: in `spec.externalIPs`, or given out by another load balancer. Any user can write
 * `spec.externalIPs`, so that field reserves an address only if the Service may use its pool.
 *
 * The weakest are the addresses that the network occupies (occupied.ts). Their list of Services is empty: any Service may ask for one.
 */
export class Reservations {
  #declared = new ReservationList();
  readonly #recorded = new ReservationList();
  readonly #external = new ReservationList();
  readonly #foreign = new ReservationList();
  /** The Services that have external IPs. */
  readonly #claimants = new Map<string, Claimant>();
  #network: NetworkAddresses = { gateways: [], hosts: [] };
  #occupied: ReadonlyMap<string, IpAddress> = new Map();
  readonly #ledger: Ledger;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** Pools or blocks changed. Returns the Services at addresses that are or were reserved. */
  declare(pools: readonly Pool[]): string[] {
    const before = [...this.#declared.byAddress.values()];
    this.#declared = new ReservationList();
    const all = new Map<string, IpAddress[]>();
    for (const { policy, dhcp } of pools) {
      for (const { service, addresses } of [...(policy?.reservations ?? []), ...leaseReservations(dhcp)]) {
        all.getOrInsert(service, []).push(...addresses);
      }
    }
    for (const [service, addresses] of all) this.#declared.set(service, addresses);
    const now = [this.#declared, this.#recorded, this.#external, this.#foreign].flatMap((list) => [
      ...list.byAddress.values(),
    ]);
    this.setNetwork(this.#network);
    const affected = [...this.#external.byService.keys()];
    for (const { address } of [...before, ...now]) {
      this.#put(address);
      for (const { service } of this.#ledger.heldAt(address)?.holdings ?? []) affected.push(service);
    }
    return affected;
  }

  /**
   * Sets the addresses that the Service reserved for itself; an empty list ends the reservation. Returns addresses that
   * may now be free for others.
   */
  record(reservation: Reservation): Opening[] {
    return this.#replace(this.#recorded, reservation);
  }

  /** Sets the Service's `spec.externalIPs`. Without a claimant, it has none. */
  setExternal(reservation: Reservation, claimant: Claimant | undefined): Opening[] {
    if (claimant) this.#claimants.set(reservation.service, claimant);
    else this.#claimants.delete(reservation.service);
    return this.#replace(this.#external, reservation);
  }

  /** Sets the addresses that the Service has without this allocator, such as from another load balancer. */
  setForeign(reservation: Reservation): Opening[] {
    return this.#replace(this.#foreign, reservation);
  }

  /** Returns the addresses that are no longer occupied. */
  setNetwork(network: NetworkAddresses): Opening[] {
    const before = this.#occupied;
    this.#network = network;
    this.#occupied = occupiedAddresses(network, this.#ledger);
    const freed = [...before].flatMap(([text, address]) => (this.#occupied.has(text) ? [] : address));
    for (const address of [...freed, ...this.#occupied.values()]) this.#put(address);
    return this.#openings(freed);
  }

  isOccupied(address: IpAddress): boolean {
    return this.#occupied.has(formatAddress(address));
  }

  /** The Services that have the address in `spec.externalIPs`, or from another load balancer. */
  externalUsers(address: IpAddress): string[] {
    const text = formatAddress(address);
    const usersIn = (list: ReservationList): string[] => [...(list.byAddress.get(text)?.services ?? [])];
    return [...new Set([...usersIn(this.#external), ...usersIn(this.#foreign)])];
  }

  /** The Services that have `spec.externalIPs`. */
  listingServices(): string[] {
    return [...this.#claimants.keys()];
  }

  get hasExternal(): boolean {
    return this.#external.byService.size > 0;
  }

  /** Whether `spec.externalIPs` or another load balancer alone reserves the address. */
  isOnlyExternal(address: IpAddress): boolean {
    const text = formatAddress(address);
    const has = (list: ReservationList) => list.byAddress.has(text);
    return (has(this.#external) || has(this.#foreign)) && !has(this.#declared) && !has(this.#recorded);
  }

  /** Why the pool's policy forbids a new allocation of the address; a Service that already has it keeps it. */
  refusalOfNew(address: IpAddress, service: string): Reason | undefined {
    const block = this.#ledger.blockOf(address);
    const record = block?.at(address.value);
    if (!block || record?.holdings.some((holding) => holding.service === service)) return undefined;
    const { pool } = block;
    const params = { address: formatAddress(address), pool: pool.name };
    if (block.excludes(address.value)) return reason("address.excluded", params);
    if (!record) return undefined;
    const { reservedFor, isCooling, holdings } = record;
    const isShared = holdings.length > 0 && isOpenToSharers(record);
    if (reservedFor?.length && !reservedFor.includes(service) && !isShared) {
      const code = this.isOnlyExternal(address) ? "external.reserved" : "address.reserved";
      return reason(code, { ...params, service: reservedFor.join(", ") });
    }
    if (isCooling && !this.#ledger.memory.at(address)?.services.includes(service)) {
      return reason("address.cooling", { ...params, seconds: pool.reuseAfterMs / 1000 });
    }
    return undefined;
  }

  #replace(list: ReservationList, { service, addresses }: Reservation): Opening[] {
    const before = list.byService.get(service) ?? nothing;
    list.set(service, addresses);
    for (const address of [...before, ...addresses]) this.#put(address);
    return this.#openings(before);
  }

  #openings(addresses: readonly IpAddress[]): Opening[] {
    return addresses.flatMap((address) => {
      const pool = this.#ledger.blockOf(address)?.pool.name;
      return pool === undefined ? [] : [{ address, pool }];
    });
  }

  /** The Service's reserved addresses. External IPs are left out: any user can write those, so they open no pool to the Service. */
  of(service: string): readonly IpAddress[] {
    if (this.#declared.byService.size + this.#recorded.byService.size === 0) return nothing;
    const declared = this.#declared.byService.get(service) ?? nothing;
    const recorded = this.#recorded.byService.get(service) ?? nothing;
    return recorded.length === 0 ? declared : [...declared, ...recorded];
  }

  #put(address: IpAddress): void {
    const text = formatAddress(address);
    const block = this.#ledger.blockOf(address);
    if (!block) return;
    const mayUsePool = (service: string): boolean => {
      const claimant = this.#claimants.get(service);
      const isForeign = this.#foreign.byAddress.get(text)?.services.has(service);
      return isForeign || (claimant !== undefined && !block.pool.shutsOut(claimant));
    };
    const reserved = this.#declared.byAddress.get(text) ?? this.#recorded.byAddress.get(text);
    const services = reserved ? [...reserved.services] : this.externalUsers(address).filter(mayUsePool);
    const isReserved = (services.length > 0 || this.#occupied.has(text)) && !block.excludes(address.value);
    this.#ledger.reserve(address, isReserved ? services : undefined);
  }
}
