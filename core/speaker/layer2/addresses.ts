import type { Layer2Address } from "#core/l2/announcement/mod.ts";
import type { Layer2Entry } from "#core/l2/election/mod.ts";
import type { Moment, SteadyMs } from "#core/time/mod.ts";

/** All that a speaker knows about one address at layer 2. */
export interface KnownAddress {
  readonly address: string;
  /** This node's result in the address's election, or undefined if no Service uses the address. */
  entry: Layer2Entry | undefined;
  /** Some node has announced the address since a Service got it. Otherwise ARP probes are sent first. */
  wasAnnounced: boolean;
  /** When this node lost the election. It tracks the winner for a while, to hand the address over to the right node. */
  givenUpAtMs: SteadyMs | undefined;
  /** If the address has no announcing node: the last one, and since when. */
  lost: { readonly from?: string; readonly at: Moment } | undefined;
  /** The state of the announcement, while this node announces the address, should do so, or recently did. */
  record: Layer2Address | undefined;
}

/** The layer 2 records of the addresses of all Services. */
export class KnownAddresses {
  readonly #known = new Map<string, KnownAddress>();

  get(address: string): KnownAddress | undefined {
    return this.#known.get(address);
  }

  /** Creates the record if there is none. */
  of(address: string): KnownAddress {
    return this.#known.getOrInsertComputed(address, () => ({
      address,
      entry: undefined,
      wasAnnounced: false,
      givenUpAtMs: undefined,
      lost: undefined,
      record: undefined,
    }));
  }

  values(): IterableIterator<KnownAddress> {
    return this.#known.values();
  }

  /** Drops the record if the address concerns neither a Service nor this node. */
  prune(known: KnownAddress): void {
    if (!known.entry && !known.wasAnnounced && !known.record) this.#known.delete(known.address);
  }
}
