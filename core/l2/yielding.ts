import type { SteadyMs } from "#core/time/mod.ts";

export interface YieldTiming {
  /** Time between two offers of an address. */
  offerIntervalMs: number;
  /** Addresses offered at once. More take turns, so that offers never delay answers. */
  offersMax: number;
  /** After this time an address is no longer answered, claimed or not. */
  limitMs: number;
}

export interface YieldsDue<Address> {
  /** Offered addresses by target node. */
  offers: Map<string, Address[]>;
  /** Addresses that were not claimed in time. */
  overdue: { address: Address; to: string }[];
}

/**
 * The addresses that this node answers for only until another node does (make before break). All limits are equally
 * long, so insertion order is also the order in which they end.
 */
export class Yielding<Address> {
  readonly #entries = new Map<Address, { to: string; endsAt: SteadyMs }>();
  /** The least recently offered address comes first. */
  readonly #turns = new Set<Address>();
  #offerAt: SteadyMs = Infinity;

  constructor(private readonly timing: YieldTiming) {}

  get size(): number {
    return this.#entries.size;
  }

  /** The node that the address is handed to. */
  target(address: Address): string | undefined {
    return this.#entries.get(address)?.to;
  }

  /** Another target restarts the offers; the same one changes nothing. */
  start(address: Address, to: string, now: SteadyMs): void {
    if (this.target(address) === to) return;
    this.stop(address);
    this.#entries.set(address, { to, endsAt: now + this.timing.limitMs });
    this.#turns.add(address);
    this.#offerAt = Math.min(this.#offerAt, now);
  }

  stop(address: Address): boolean {
    this.#turns.delete(address);
    const wasThere = this.#entries.delete(address);
    if (this.#entries.size === 0) this.#offerAt = Infinity;
    return wasThere;
  }

  /** The node failed: cancels handovers to it, and returns their addresses. */
  abandon(node: string): Address[] {
    const kept: Address[] = [];
    for (const [address, { to }] of this.#entries) if (to === node) kept.push(address);
    for (const address of kept) this.stop(address);
    return kept;
  }

  nextDeadline(): SteadyMs {
    if (this.#entries.size > 0)
      for (const { endsAt } of this.#entries.values()) return Math.min(endsAt, this.#offerAt);
    return Infinity;
  }

  takeDue(now: SteadyMs): YieldsDue<Address> {
    const due: YieldsDue<Address> = { offers: new Map(), overdue: [] };
    for (const [address, { to, endsAt }] of this.#entries) {
      if (endsAt > now) break;
      due.overdue.push({ address, to });
    }
    for (const { address } of due.overdue) this.stop(address);
    if (this.#offerAt > now) return due;
    const { offerIntervalMs, offersMax } = this.timing;
    if (this.#entries.size > 0) this.#offerAt = now + offerIntervalMs;
    for (const address of this.#turns.values().take(offersMax).toArray()) {
      this.#turns.delete(address);
      this.#turns.add(address);
      const to = this.target(address);
      if (to !== undefined) due.offers.getOrInsert(to, []).push(address);
    }
    return due;
  }
}
