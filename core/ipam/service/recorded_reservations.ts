import { formatReservations, type Pool, serviceAnnotations } from "#core/config/mod.ts";
import { formatAddress, type IpAddress } from "#core/net/mod.ts";
import type { Allocator } from "../allocator.ts";
import type { HeldPart, Opening } from "../types.ts";
import type { ServiceView } from "./types.ts";

/** All annotations of an object together may have 256 KiB; a quarter is left for others. */
const textLengthMax = 192 * 1024;

interface Entry {
  readonly pool: string;
  readonly addresses: readonly IpAddress[];
  /** The entry was seen in the pool's annotation, so if it is missing later, a user deleted it. */
  isWritten: boolean;
}

/**
 * The current or last addresses of Services with `metallb.io/reserve: "true"`. They are stored in the pool's annotation
 * `metallb.io/reserved-by-services`. The controller writes it while the Service still exists, so that no restart loses
 * it, and a user ends a reservation by deleting its entry.
 */
export class RecordedReservations {
  readonly #allocator: Allocator;
  readonly #entries = new Map<string, Entry>();
  /** Annotations by pool, if they were read since their last change. */
  readonly #texts = new Map<string, string | undefined>();
  /** Lengths of the texts, by pool. */
  readonly #lengths = new Map<string, number>();
  /** Services whose reservation did not fit. */
  readonly #refused = new Set<string>();

  constructor(allocator: Allocator) {
    this.#allocator = allocator;
  }

  /**
   * Reads the annotations, except for Services whose current state is known. Returns addresses that became available.
   */
  read(pools: readonly Pool[], view: (service: string) => ServiceView | undefined): Opening[] {
    const listed = new Set<string>();
    for (const { name, policy } of pools) {
      for (const { service, addresses } of policy?.recorded ?? []) {
        const entry = this.#entries.get(service);
        const present = view(service);
        const isSame = entry?.pool === name && sameAddresses(entry.addresses, addresses);
        if (present && !asks(present)) continue;
        if (isSame) entry.isWritten = true;
        if (!entry || isSame || (entry.isWritten && !present)) {
          listed.add(service);
          this.#set(service, { pool: name, addresses, isWritten: true });
        }
      }
    }
    const openings: Opening[] = [];
    for (const [service, entry] of this.#entries) {
      if (!entry.isWritten || listed.has(service)) continue;
      if (view(service)) entry.isWritten = false;
      else openings.push(...this.#drop(service));
    }
    return openings;
  }

  /** Updates the reservation after a decision. Returns addresses that became available. */
  decided(service: string, view: ServiceView, holding: readonly HeldPart[]): Opening[] {
    const entry = this.#entries.get(service);
    if (!asks(view)) return entry ? this.#drop(service) : [];
    const [first] = holding;
    if (!first) return [];
    const addresses = holding.map(({ address }) => address);
    if (entry?.pool === first.pool && sameAddresses(entry.addresses, addresses)) return [];
    const openings = entry ? this.#drop(service) : [];
    const next = { pool: first.pool, addresses, isWritten: false };
    if ((this.#lengths.get(first.pool) ?? 0) + lengthOf(service, next) > textLengthMax)
      this.#refused.add(service);
    else this.#set(service, next);
    return openings;
  }

  /** Whether the pool has no room for the Service's reservation; true once per refusal. */
  takeRefusal(service: string): boolean {
    return this.#refused.delete(service);
  }

  /** The value that the pool's annotation should have; undefined if it should be absent. */
  textOf(pool: string): string | undefined {
    if (this.#entries.size === 0) return undefined;
    return this.#texts.getOrInsertComputed(pool, () => {
      const own = [...this.#entries].filter(([, entry]) => entry.pool === pool);
      return formatReservations(own.map(([service, { addresses }]) => ({ service, addresses }))) || undefined;
    });
  }

  #set(service: string, entry: Entry): void {
    this.#unset(service);
    this.#entries.set(service, entry);
    this.#texts.delete(entry.pool);
    this.#lengths.set(entry.pool, (this.#lengths.get(entry.pool) ?? 0) + lengthOf(service, entry));
    this.#allocator.reservations.record({ service, addresses: entry.addresses });
  }

  #drop(service: string): Opening[] {
    this.#unset(service);
    return this.#allocator.reservations.record({ service, addresses: [] });
  }

  #unset(service: string): void {
    const entry = this.#entries.get(service);
    if (!entry) return;
    this.#texts.delete(entry.pool);
    this.#lengths.set(entry.pool, (this.#lengths.get(entry.pool) ?? 0) - lengthOf(service, entry));
    this.#entries.delete(service);
  }
}

/** Length of the Service's line in the annotation. */
function lengthOf(service: string, { addresses }: Pick<Entry, "addresses">): number {
  return formatReservations([{ service, addresses }]).length + 1;
}

function asks(view: ServiceView): boolean {
  return serviceAnnotations.reserve.read(view);
}

function sameAddresses(a: readonly IpAddress[], b: readonly IpAddress[]): boolean {
  return a.map(formatAddress).sort().join() === b.map(formatAddress).sort().join();
}
