import type { Decision } from "#core/ipam/mod.ts";
import type { AddressText } from "#core/net/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { VersionedService } from "#k8s/mod.ts";
import type { ServiceSources } from "./status_writer.ts";

/** A Service whose status has an address, or may get it by a write that is based on `resourceVersion`. */
interface Holder {
  readonly service: string;
  readonly resourceVersion: string;
  readonly untilMs: SteadyMs;
}

/** A write that the watch has not shown after this time counts as failed. */
const unconfirmedMaxMs = 30_000;
/** After at least this many new holders, those that the watch has confirmed are forgotten. */
const sweepEvery = 256;

/**
 * Keeps two Services from having the same address in their status. An address is free as soon as that is decided, but it stays in
 * the status of its last Service until a write removes it. The write that gives it to the next Service must wait for that.
 */
export class Releases {
  /** The Services that have, or may still get, each address in their status. */
  readonly #holders = new Map<AddressText, Holder[]>();
  #sweepAtMs: SteadyMs = 0;
  #sweepAtSize = sweepEvery;

  constructor(private readonly context: ServiceSources) {}

  /** Notes that the Service's status has these addresses, or that they are being written to it. */
  noteHolder(service: string, addresses: readonly AddressText[]): void {
    if (addresses.length === 0) return;
    const { services, clock } = this.context;
    const now = clock.steady();
    const { resourceVersion = "" } = services.get(service) ?? {};
    const holder = { service, resourceVersion, untilMs: now + unconfirmedMaxMs };
    for (const address of addresses) {
      const others = this.#holders.get(address)?.filter((each) => each.service !== service) ?? [];
      this.#holders.set(address, [...others, holder]);
    }
    if (now >= this.#sweepAtMs || this.#holders.size >= this.#sweepAtSize) this.#sweep(now);
  }

  /** Whether another Service has to release an address before this one can get it. */
  mustWait({ addresses }: Decision, { ingress }: VersionedService): boolean {
    return addresses.some(
      (address) =>
        !ingress.includes(address) &&
        this.#holders.get(address)?.some((holder) => this.#isDue(address, holder)),
    );
  }

  #isDue(address: AddressText, holder: Holder): boolean {
    const { services, allocations } = this.context;
    const [seen, decided] = [services.get(holder.service), allocations.decision(holder.service)];
    if (!seen || !decided || decided.addresses.includes(address)) return false;
    return seen.ingress.includes(address) ? decided.needsWrite : this.#isUnconfirmed(holder);
  }

  #isUnconfirmed({ service, resourceVersion, untilMs }: Holder): boolean {
    const { services, clock } = this.context;
    return services.get(service)?.resourceVersion === resourceVersion && clock.steady() < untilMs;
  }

  #sweep(now: SteadyMs): void {
    this.#sweepAtMs = now + unconfirmedMaxMs;
    for (const [address, holders] of this.#holders) {
      const kept = holders.filter((holder) => this.#isUnconfirmed(holder) || this.#isDue(address, holder));
      if (kept.length > 0) this.#holders.set(address, kept);
      else this.#holders.delete(address);
    }
    this.#sweepAtSize = 2 * this.#holders.size + sweepEvery;
  }
}
