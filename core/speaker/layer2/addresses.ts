import type { Layer2Address } from "#core/l2/announcement/mod.ts";
import type { Layer2Entry } from "#core/l2/election/mod.ts";
import type { Moment, SteadyMs } from "#core/time/mod.ts";

/** All that a speaker knows about one address at layer 2. */
export interface KnownAddress {
  readonly address: string;
  /** This node's place in its election; undefined if no Service uses it. */
  entry: Layer2Entry | undefined;
  /** A node has announced it since a Service got it. All others are probed for. */
  wasAnnounced: boolean;
  /** When this node lost its election. It tracks the winner for a while, to hand over to the right node. */
  givenUpAtMs: SteadyMs | undefined;
  /** Since when it has no announcer, epoch ms, and the last one. */
  lost: { readonly from?: string; readonly at: Moment } | undefined;
  /** Set while this node announces it, should do so, or recently did. */
  record: Layer2Address | undefined;
}

/** The record of each address of the cluster's Services. */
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
