import { type Clock, sleep } from "#clock/mod.ts";
import { type AddressTraffic, isEqual, type NetAdminState, type SpeakerState } from "#core/cluster/mod.ts";
import type { SpeakerEvent } from "#core/speaker/mod.ts";
import {
  type FoundRules,
  isConnectionTo,
  noRules,
  parseListing,
  rulesScript,
  type TrafficRules,
  tablesOf,
} from "#core/traffic/mod.ts";
import { countConntrack, type Logger, listNftTable, runNft } from "#io/mod.ts";
import { ebpfProxy } from "./ebpf_proxy.ts";

const tickMs = 5_000;
/** The counters are read this often if no scrape asks for them, and less often with many addresses. */
const readEveryMs = 15_000;
const readEveryMsPerAddress = 10;
/** A scrape gets figures of at most this age, unless it would have to wait longer than the limit. */
const freshMs = 1_000;
const waitLimitMs = 2_000;

interface Options {
  readonly keepConnectionsMs: number;
  send(event: SpeakerEvent): void;
  /** If this node is drained: the addresses whose connections it may still serve. */
  drainedAddresses(): ReadonlySet<string> | undefined;
  /** {@link TrafficTables.state} changed, or only its counters did. */
  changed(what: "state" | "counters"): void;
  readonly log: Logger;
  readonly clock: Clock;
}

/** A failure of `nft` never stops the speaker: it is reported, and tried again. */
export class TrafficTables {
  readonly #options: Options;
  readonly #stopped = new AbortController();
  #wanted: { rules: TrafficRules; revision: number } | undefined;
  #installed: TrafficRules | "unknown" = "unknown";
  #installing: Promise<void> | undefined;
  #reading: Promise<void> | undefined;
  #readAt = -Infinity;
  #traffic: AddressTraffic[] = [];
  #trafficAt: number | undefined;
  #state: NetAdminState;

  constructor(options: Options) {
    this.#options = options;
    this.#state = { keepConnectionsMs: options.keepConnectionsMs };
  }

  /** Reports the moves in the tables of the previous speaker on this node. */
  async start(): Promise<void> {
    const listings = Promise.all(tablesOf().map((table) => this.#list(table).catch(() => undefined)));
    const moved = (await this.#inTime(listings))?.flatMap((found) => found?.moved ?? []) ?? [];
    this.#options.send({ type: "rules-found", moved });
    void this.#watch();
  }

  set(rules: TrafficRules, revision: number): void {
    this.#wanted = { rules, revision };
    this.#install();
  }

  state(): Pick<SpeakerState, "netAdmin" | "traffic" | "trafficAt"> {
    return { netAdmin: this.#state, traffic: this.#traffic, trafficAt: this.#trafficAt };
  }

  /** Brings the counters up to date. */
  async refresh(): Promise<void> {
    if (this.#options.clock.steady() - this.#readAt > freshMs) await this.#inTime(this.#read());
  }

  /** Removes the tables. During a move they stay for the next speaker, if there will be one. */
  async stop(isUninstalled: () => Promise<boolean>): Promise<void> {
    this.#stopped.abort();
    // Before the first decision, the tables are still those of the previous speaker.
    if (!this.#wanted) return;
    const now = this.#options.clock.steady();
    const isMoving = this.#wanted.rules.moved.some(
      ({ receivesUntilMs = now, passOn }) => Math.max(receivesUntilMs, passOn?.untilMs ?? now) > now,
    );
    if (isMoving && !(await isUninstalled())) return;
    await this.#installing;
    await runNft(rulesScript("unknown", noRules, now)).catch((error) => this.#failed(error));
  }

  /** One `nft` at a time; what changes meanwhile goes into the next. */
  #install(): void {
    const wanted = this.#wanted;
    if (this.#installing || this.#stopped.signal.aborted) return;
    if (!wanted || wanted.rules === this.#installed) return;
    this.#installing = this.#apply(wanted.rules).then(() => {
      this.#installing = undefined;
      this.#options.send({ type: "rules-set", revision: wanted.revision });
      if (wanted !== this.#wanted) this.#install();
    });
  }

  async #apply(rules: TrafficRules): Promise<void> {
    const run = (installed: Parameters<typeof rulesScript>[0]): Promise<void> =>
      runNft(rulesScript(installed, rules, this.#options.clock.steady()));
    try {
      // Somebody may have changed the tables, or another release made them.
      await run(this.#installed).catch(() => run("broken"));
      this.#installed = rules;
      this.#update({ problem: undefined });
    } catch (error) {
      this.#installed = "unknown";
      this.#failed(error);
    }
  }

  async #watch(): Promise<void> {
    const { clock } = this.#options;
    const { signal } = this.#stopped;
    while (!signal.aborted) {
      const addresses = this.#wanted?.rules.counted.length ?? 0;
      const isDue = clock.steady() - this.#readAt >= Math.max(readEveryMs, addresses * readEveryMsPerAddress);
      if (isDue) await this.#read();
      this.#update({ connections: await this.#connections(), ebpfProxy: await ebpfProxy() });
      await sleep(clock, tickMs, signal);
    }
  }

  #read(): Promise<void> {
    this.#reading ??= this.#readCounters().finally(() => {
      this.#reading = undefined;
      this.#readAt = this.#options.clock.steady();
      this.#install();
    });
    return this.#reading;
  }

  async #readCounters(): Promise<void> {
    const installed = this.#installed;
    if (installed === "unknown") return;
    try {
      const traffic: AddressTraffic[] = [];
      for (const table of tablesOf(installed)) traffic.push(...(await this.#list(table)).traffic);
      // Unchanged counters are news too: the traffic has ended.
      [this.#traffic, this.#trafficAt] = [traffic, this.#options.clock.now()];
      this.#options.changed("counters");
    } catch (error) {
      if (installed !== this.#installed || this.#installing || this.#stopped.signal.aborted) return;
      // A firewall that is reloaded may remove all tables.
      this.#installed = "unknown";
      this.#options.log.warn("cannot read the nftables tables; installing them again", { error: `${error}` });
    }
  }

  async #list(table: string): Promise<FoundRules> {
    return parseListing(await listNftTable(table), this.#options.clock.steady());
  }

  async #connections(): Promise<number | undefined> {
    const addresses = this.#options.drainedAddresses();
    if (!addresses?.size) return addresses?.size;
    return countConntrack((line) => isConnectionTo(addresses, line)).catch((error) => {
      this.#options.log.debug("cannot count connections", { error: `${error}` });
      return undefined;
    });
  }

  #inTime<Result>(work: Promise<Result>): Promise<Result | undefined> {
    const done = new AbortController();
    const limit = sleep(this.#options.clock, waitLimitMs, done.signal).then(() => undefined);
    return Promise.race([work, limit]).finally(() => done.abort());
  }

  #failed(error: unknown): void {
    const problem = error instanceof Error ? error.message : `${error}`;
    if (problem !== this.#state.problem) this.#options.log.warn("cannot change nftables", { error: problem });
    this.#update({ problem });
  }

  #update(change: Partial<NetAdminState>): void {
    const state = { ...this.#state, ...change };
    if (isEqual(state, this.#state)) return;
    this.#state = state;
    this.#options.changed("state");
  }
}
