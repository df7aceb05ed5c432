import type { Clock } from "#clock/mod.ts";
import type { AddressTraffic } from "#core/cluster/mod.ts";
import {
  type FoundRules,
  isConnectionTo,
  parseListing,
  type TrafficRules,
  tablesOf,
} from "#core/traffic/mod.ts";
import { countConntrack, type Logger, listNftTable } from "#io/mod.ts";

/** The counters are read this often if no scrape asks for them, and less often with many addresses. */
const readEveryMs = 15_000;
const readEveryMsPerAddress = 10;
/** A scrape gets figures of at most this age. */
const freshMs = 1_000;
/** A drained node is in use for this long after the last packet that a router sent to it. */
const routedWithinMs = 15_000;

interface Options {
  changed(what: "counters"): void;
  readonly log: Logger;
  readonly clock: Clock;
}

export async function listTable(table: string, clock: Clock): Promise<FoundRules> {
  return parseListing(await listNftTable(table), clock.steady());
}

/** What the kernel has counted. Its methods throw if the tables cannot be read. */
export class Counters {
  traffic: AddressTraffic[] = [];
  /** Epoch ms. */
  readAt: number | undefined;
  #reading: Promise<void> | undefined;
  #triedAt = -Infinity;
  /** While drained, by address: its count of packets, and when that last grew. */
  readonly #received = new Map<string, { packets: number; grewAt: number }>();

  constructor(
    private readonly options: Options,
    private readonly installed: () => TrafficRules | "unknown",
  ) {}

  async refresh(ageMaxMs: number = freshMs): Promise<void> {
    const { clock } = this.options;
    if (clock.steady() - this.#triedAt < ageMaxMs) return;
    this.#reading ??= this.#read().finally(() => {
      [this.#reading, this.#triedAt] = [undefined, clock.steady()];
    });
    await this.#reading;
  }

  /** Reads them if it is time. Returns the connections that the node still serves, if it is drained. */
  async check(drained: ReadonlySet<string> | undefined): Promise<number | undefined> {
    const [installed, before] = [this.installed(), this.traffic];
    const addresses = installed === "unknown" ? 0 : installed.counted.length;
    await this.refresh(Math.max(drained ? 0 : readEveryMs, addresses * readEveryMsPerAddress));
    if (!drained) this.#received.clear();
    return drained && this.#connections(drained, this.#stillReceiving(before));
  }

  async #read(): Promise<void> {
    const installed = this.installed();
    if (installed === "unknown") return;
    const traffic: AddressTraffic[] = [];
    try {
      for (const table of tablesOf(installed))
        traffic.push(...(await listTable(table, this.options.clock)).traffic);
    } catch (error) {
      if (installed === this.installed()) throw error;
      return;
    }
    // Unchanged counters are news too: the traffic has ended.
    [this.traffic, this.readAt] = [traffic, this.options.clock.now()];
    this.options.changed("counters");
  }

  /** Conntrack remembers for days the connections that a router has sent elsewhere, so over BGP only new packets count. */
  #stillReceiving(before: readonly AddressTraffic[]): Set<string> {
    const now = this.options.clock.steady();
    if (this.#received.size === 0)
      for (const { address, packetsReceived: packets } of before)
        this.#received.set(address, { packets, grewAt: -Infinity });
    const receiving = new Set<string>();
    for (const { address, packetsReceived: packets } of this.traffic) {
      if (this.#received.get(address)?.packets !== packets)
        this.#received.set(address, { packets, grewAt: now });
      if (now - (this.#received.get(address)?.grewAt ?? now) < routedWithinMs) receiving.add(address);
    }
    return receiving;
  }

  async #connections(kept: ReadonlySet<string>, receiving: ReadonlySet<string>): Promise<number | undefined> {
    const addresses = kept.union(receiving);
    if (addresses.size === 0) return 0;
    try {
      const open = await countConntrack((line) => isConnectionTo(addresses, line));
      // Short requests may all have ended when conntrack is read.
      return Math.max(open, receiving.difference(kept).size);
    } catch (error) {
      this.options.log.debug("cannot count connections", { error: `${error}` });
      return undefined;
    }
  }
}
