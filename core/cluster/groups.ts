/** Finds the addresses and Services that one node must announce together. */
import { assert } from "#core/bytes/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { type AddressText, addressOfText, compareAddress } from "#core/net/mod.ts";

/** Addresses and Services connected by a shared address or a dual-stack Service, which therefore have one announcer. */
export interface AddressGroup {
  /** The addresses, in ascending order. */
  readonly addresses: readonly AddressText[];
  /** The Services as `namespace/name`, in ascending order. */
  readonly services: readonly string[];
  /** The address that the election hashes: the lowest of the Services' first addresses, IPv4 before IPv6. */
  readonly firstAddress: AddressText;
}

const noAddresses: readonly AddressText[] = [];
const noServices: ReadonlySet<string> = new Set();

/**
 * Indexes the Services of each address. The group of a Service is found by walking only that group, so the cost of a change does
 * not grow with the number of all Services.
 */
export class AddressGroups {
  readonly #addressesOf = new Map<string, readonly AddressText[]>();
  /** Nearly every address has one Service, which needs no set. */
  readonly #servicesOf = new Map<string, string | Set<string>>();

  /** Sets the addresses of a Service; an empty list removes it. Returns the keys of all affected Services. */
  set(service: string, addresses: readonly AddressText[]): readonly string[] {
    const before = this.#addressesOf.get(service) ?? noAddresses;
    const left = this.#groupWith(service, before)?.services ?? [service];
    if (isEqual(before, addresses)) return left;
    for (const address of before) this.#release(address, service);
    if (before.length > 0) this.#addressesOf.delete(service);
    if (addresses.length === 0) return left;
    this.#addressesOf.set(service, addresses);
    for (const address of addresses) this.#hold(address, service);
    const joined = this.#groupWith(service, addresses)?.services ?? left;
    return left.length === 1 ? joined : [...new Set([...left, ...joined])];
  }

  /** The Service's own addresses. */
  addressesOf(service: string): readonly AddressText[] {
    return this.#addressesOf.get(service) ?? noAddresses;
  }

  groupOf(service: string): AddressGroup | undefined {
    return this.#groupWith(service, this.addressesOf(service));
  }

  #groupWith(service: string, own: readonly AddressText[]): AddressGroup | undefined {
    const first = own[0];
    if (first === undefined) return undefined;
    const isAlone = own.length === 1 && this.#servicesOf.get(first) === service;
    return isAlone ? { addresses: own, services: [service], firstAddress: first } : this.#walk(service);
  }

  #walk(service: string): AddressGroup {
    const services = new Set<string>([service]);
    const addresses = new Set<AddressText>();
    for (const member of services) {
      for (const address of this.#addressesOf.get(member) ?? []) {
        if (addresses.has(address)) continue;
        addresses.add(address);
        for (const holder of this.holdersOf(address)) services.add(holder);
      }
    }
    const firsts = [...services].flatMap((member) => this.#addressesOf.get(member)?.slice(0, 1) ?? []);
    return {
      addresses: [...addresses].sort(byAddress),
      services: [...services].sort(),
      firstAddress: firsts.reduce((lowest, each) => (byAddress(each, lowest) < 0 ? each : lowest)),
    };
  }

  isHeld(address: string): boolean {
    return this.#servicesOf.has(address);
  }

  holdersOf(address: string): ReadonlySet<string> {
    const holders = this.#servicesOf.get(address);
    return typeof holders === "string" ? new Set<string>().add(holders) : (holders ?? noServices);
  }

  get serviceCount(): number {
    return this.#addressesOf.size;
  }

  services(): IterableIterator<string> {
    return this.#addressesOf.keys();
  }

  #hold(address: string, service: string): void {
    const holders = this.#servicesOf.get(address);
    if (holders === undefined || holders === service) this.#servicesOf.set(address, service);
    else if (typeof holders === "string") this.#servicesOf.set(address, new Set([holders, service]));
    else holders.add(service);
  }

  #release(address: string, service: string): void {
    const holders = this.#servicesOf.get(address);
    if (holders === service) this.#servicesOf.delete(address);
    if (!(holders instanceof Set)) return;
    assert(holders.size > 1, "only a shared address has a set of Services");
    holders.delete(service);
    const [last] = holders;
    if (holders.size === 1 && last !== undefined) this.#servicesOf.set(address, last);
  }
}

function byAddress(a: AddressText, b: AddressText): number {
  return compareAddress(addressOfText(a), addressOfText(b));
}
