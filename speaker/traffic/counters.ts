import { sleep } from "#clock/mod.ts";
import { type AddressTraffic, compareNames } from "#core/cluster/mod.ts";
import { isAbsent, type KernelState, type NftTable } from "#core/kernel/mod.ts";
import type { Speaker, SpeakerEvent } from "#core/speaker/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";
import { addressesIn, checksIn, lacksCounters, trafficIn } from "#core/traffic/mod.ts";
import type { Connection } from "../connection.ts";
import type { Kernel } from "../kernel/mod.ts";

const checkEveryMs = 5_000;
/** The counters are read this often if no scrape asks for them, and less often with many addresses. */
const readEveryMs = 15_000;
const readEveryMsPerAddress = 10;
/** A scrape gets figures of at most this age. */
const freshMs = 1_000;
/** A drained node counts as in use for this long after the last packet that a router sent to it. */
const routedWithinMs = 15_000;
/** Counting reads the whole conntrack table, so the pause until the next count grows with the table, up to a limit. */
const countPauseMsPerEntry = 1;
const countPauseMsMax = 120_000;

/**
 * Reads the kernel's counters regularly: the traffic of each Service address, the flows of egress, and the connections
 * that a drained node still serves. Figures that cannot be read keep their last value.
 */
export class Counters {
  traffic: AddressTraffic[] = [];
  readAt: WallMs | undefined;
  /** The number of connections that the node still serves, if it is being drained. */
  connections: number | undefined;
  #reading: Promise<void> | undefined;
  #countFlowsAt: SteadyMs = -Infinity;
  /** The last count of a drained node's connections, and how many connections the node had ever accepted by then. */
  #lastCount: { counts: ReadonlyMap<string, number>; accepted: number; untilMs: SteadyMs } | undefined;
  #triedAt: SteadyMs = -Infinity;
  /** While the node is being drained, the packet count of each address, and when it last grew. */
  readonly #received = new Map<string, { packets: number; grewAt: SteadyMs }>();
  /** The kernel has no counters for these addresses, so only conntrack can tell whether they are in use. */
  #uncounted: ReadonlySet<string> = new Set();

  constructor(
    private readonly options: Connection,
    private readonly kernel: Kernel,
    private readonly speaker: Speaker,
    private readonly send: (event: SpeakerEvent) => void,
  ) {}

  /** Runs until the speaker stops. */
  async run(): Promise<void> {
    const { clock, signal, version } = this.options;
    for (; !signal.aborted; await sleep(clock, checkEveryMs, signal)) {
      const drained = this.speaker.ask("forwarding", (part) => part.drainedAddresses(clock.steady()));
      const addressCount = this.speaker.ask("forwarding", (part) => part.addressCount) ?? 0;
      const isUrgent = drained || this.speaker.ask("overload", (part) => part.isMeasuring);
      const before = this.traffic;
      await this.#refresh(Math.max(isUrgent ? 0 : readEveryMs, addressCount * readEveryMsPerAddress));
      await this.#countFlows();
      if (!drained) {
        this.#received.clear();
        this.#lastCount = undefined;
      }
      const connections = drained && (await this.#connections(drained, this.#stillReceiving(before)));
      if (connections !== this.connections) version.bump();
      this.connections = connections;
    }
  }

  async beforeScrape(): Promise<void> {
    await this.#refresh(freshMs);
  }

  async #refresh(ageMaxMs: number): Promise<void> {
    const { clock, log } = this.options;
    const desired = this.speaker.ask("forwarding", ({ kernel }) => kernel);
    // The counters are in that part's tables, which are removed while it is stopped.
    if (!desired) {
      this.traffic = [];
      this.readAt = undefined;
      return;
    }
    // Until the tables are applied, the counters are those of the previous speaker.
    const applied = this.speaker.view.applied.get("forwarding");
    if (clock.steady() - this.#triedAt < ageMaxMs || !applied || applied.error) return;
    this.#reading ??= this.#read(desired)
      .catch((error) => log.debug("cannot read the counters", { error: `${error}` }))
      .finally(() => {
        this.#reading = undefined;
        this.#triedAt = clock.steady();
      });
    await this.#reading;
  }

  async #read(desired: KernelState): Promise<void> {
    const tables: NftTable[] = [];
    for (const [name, table] of desired.tables ?? [])
      if (!isAbsent(table)) tables.push(await this.kernel.readCounters(name, table));
    this.#uncounted = new Set(tables.filter(lacksCounters).flatMap(addressesIn));
    if (this.#uncounted.size > 0) return;
    this.send({ type: "checks-counted", count: tables.reduce((sum, table) => sum + checksIn(table), 0) });
    // Unchanged counters are reported too, because they show that the traffic has ended.
    this.traffic = tables.flatMap(trafficIn).sort((a, b) => compareNames(a.address, b.address));
    this.send({ type: "traffic-counted", traffic: this.traffic });
    this.readAt = this.options.clock.now();
    this.options.version.refresh(0);
  }

  async #countFlows(): Promise<void> {
    const { clock, log } = this.options;
    const addresses = this.speaker.ask("egress", (egress) => egress.addresses) ?? new Set<string>();
    if (addresses.size === 0 || clock.steady() < this.#countFlowsAt) return;
    this.#countFlowsAt = clock.steady() + readEveryMs;
    try {
      const { counts, entriesRead } = await this.kernel.countFlowsFrom(addresses);
      this.#countFlowsAt = Math.max(this.#countFlowsAt, clock.steady() + countPauseMs(entriesRead));
      this.send({ type: "flows-counted", counts });
    } catch (error) {
      log.debug("cannot count flows", { error: `${error}` });
    }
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
    const addresses = kept.union(receiving).union(this.#uncounted);
    if (addresses.size === 0) return 0;
    try {
      const open = await this.#openConnections(addresses);
      // Short requests may all have ended when conntrack is read.
      return Math.max(open, receiving.difference(kept).size);
    } catch (error) {
      this.options.log.debug("cannot count connections", { error: `${error}` });
      return undefined;
    }
  }

  async #openConnections(addresses: ReadonlySet<string>): Promise<number> {
    const now = this.options.clock.steady();
    const accepted = this.traffic.reduce((sum, { connections }) => sum + connections, 0);
    if (!this.#lastCount || now >= this.#lastCount.untilMs) {
      const { counts, entriesRead } = await this.kernel.countConnections(addresses);
      this.#lastCount = { counts, accepted, untilMs: now + countPauseMs(entriesRead) };
    }
    const last = this.#lastCount;
    const open = addresses.values().reduce((sum, address) => sum + (last.counts.get(address) ?? 0), 0);
    // An old count must not call the node unused if a connection has begun since.
    return accepted > last.accepted ? Math.max(open, 1) : open;
  }
}

function countPauseMs(entriesRead: number): number {
  return Math.min(entriesRead * countPauseMsPerEntry, countPauseMsMax);
}
