import { type Clock, sleep } from "#clock/mod.ts";
import { isEqual, type NetAdminState, type SpeakerState } from "#core/cluster/mod.ts";
import type { SpeakerEvent } from "#core/speaker/mod.ts";
import {
  type BucketRules,
  bucketNftTables,
  bucketScripts,
  type Feature,
  type FoundChains,
  features,
  featureTrial,
  type NftScript,
  noRules,
  parseChains,
  rulesScripts,
  type TrafficRules,
  tablesOf,
} from "#core/traffic/mod.ts";
import { type Logger, listNftTable, runNft } from "#io/mod.ts";
import { Counters, listTable } from "./counters.ts";
import { ebpfProxy } from "./ebpf_proxy.ts";
import { type KernelPart, Reconciler } from "./reconciler.ts";

/** A scrape, or the start, waits this long for `nft` at most. */
const waitLimitMs = 2_000;

interface Options {
  readonly keepConnectionsMs: number;
  readonly answersPing: boolean;
  send(event: SpeakerEvent): void;
  /** If this node is drained: the addresses whose connections it may still serve, also while they are idle. */
  drainedAddresses(): ReadonlySet<string> | undefined;
  /** {@link TrafficTables.state} changed, or only its counters did. */
  changed(what: "state" | "counters"): void;
  /** Whether other nodes may pass packets to this one. */
  setPassing(passesOn: boolean): void;
  readonly log: Logger;
  readonly clock: Clock;
}

/** The speaker's nftables tables. A failure of `nft` never stops the speaker: it is reported, and tried again. */
export class TrafficTables implements KernelPart {
  readonly isInUse = true;
  readonly #options: Options;
  readonly #reconciler: Reconciler;
  readonly #counters: Counters;
  #wanted: { rules: TrafficRules; revision: number } | undefined;
  #installed: TrafficRules | "unknown" = "unknown";
  #wantedBuckets: BucketRules | undefined;
  #buckets: BucketRules | undefined;
  #without: ReadonlySet<Feature>;
  #checking: Promise<void> | undefined;
  #passesOn = false;
  #state: NetAdminState;

  constructor(options: Options) {
    this.#options = options;
    this.#state = { keepConnectionsMs: options.keepConnectionsMs };
    this.#without = new Set(options.answersPing ? [] : ["ping"]);
    this.#reconciler = new Reconciler(this, options.clock, 0);
    this.#counters = new Counters(options, () => this.#installed);
  }

  /** Reports the moves in the tables of the previous speaker on this node. */
  async start(): Promise<void> {
    const { clock, send } = this.#options;
    const listings = Promise.all(tablesOf().map((table) => listTable(table, clock).catch(() => undefined)));
    send({
      type: "rules-found",
      moved: (await this.#inTime(listings))?.flatMap((found) => found?.moved ?? []) ?? [],
    });
    this.#reconciler.changed();
  }

  set(rules: TrafficRules, revision: number): void {
    this.#wanted = { rules, revision };
    this.#reconciler.changed();
  }

  setBuckets(rules: BucketRules): void {
    this.#wantedBuckets = rules;
    this.#reconciler.changed();
  }

  state(): Pick<SpeakerState, "netAdmin" | "traffic" | "trafficAt"> {
    return { netAdmin: this.#state, traffic: this.#counters.traffic, trafficAt: this.#counters.readAt };
  }

  /** Brings the counters up to date. */
  async refresh(): Promise<void> {
    await this.#inTime(this.#counters.refresh().catch((error) => this.#lost(error)));
  }

  stop(isUninstalled: () => Promise<boolean>): Promise<void> {
    return this.#reconciler.stop(isUninstalled);
  }

  /** During a move, and while nodes share a Service. */
  get isKept(): boolean {
    const now = this.#options.clock.steady();
    const isMoving = this.#wanted?.rules.moved.some(
      ({ receivesUntilMs = now, passOn }) => Math.max(receivesUntilMs, passOn?.untilMs ?? now) > now,
    );
    return Boolean(isMoving || this.#wantedBuckets?.ports.length);
  }

  async remove(): Promise<void> {
    // Before the first decision, the tables are still those of the previous speaker.
    if (!this.#wanted || !this.#wantedBuckets) return;
    const buckets = bucketScripts(this.#buckets ?? new Map(), { ...this.#wantedBuckets, ports: [] }, 0);
    await run([...buckets, ...rulesScripts("unknown", noRules, 0)]).catch((error) => this.#failed(error));
  }

  async reconcile(isCheck: boolean): Promise<void> {
    const [wanted, buckets] = [this.#wanted, this.#wantedBuckets];
    const isNew = {
      rules: wanted && wanted.rules !== this.#installed,
      buckets: buckets && buckets !== this.#buckets,
    };
    try {
      // The buckets come first: after a failure, traffic waits for them.
      await this.#installBuckets(buckets).finally(() => this.#installRules(wanted?.rules));
      if (isNew.rules || isNew.buckets) this.#update({ problem: undefined });
    } catch (error) {
      this.#failed(error);
    }
    if (isNew.buckets) this.#options.send({ type: "buckets-set" });
    if (wanted && isNew.rules) this.#options.send({ type: "rules-set", revision: wanted.revision });
    // A change must not wait for a long listing.
    if (isCheck)
      this.#checking ??= this.#check().finally(() => {
        this.#checking = undefined;
      });
  }

  async #installBuckets(rules: BucketRules | undefined): Promise<void> {
    const installed = this.#buckets;
    if (!rules || rules === installed) return;
    const from = (before: BucketRules | FoundChains): Promise<void> =>
      run(
        bucketScripts(
          before,
          this.#without.has("passing") ? { ...rules, ports: [] } : rules,
          this.#options.clock.steady(),
        ),
      );
    this.#buckets = undefined;
    await from(installed ?? (await findChains(rules))).catch(() => from(new Map()));
    this.#buckets = rules;
  }

  async #installRules(rules: TrafficRules | undefined): Promise<void> {
    const installed = this.#installed;
    if (!rules || rules === installed) return;
    const from = (before: Parameters<typeof rulesScripts>[0]): Promise<void> =>
      run(rulesScripts(before, rules, this.#options.clock.steady(), this.#without));
    try {
      // Somebody may have changed the tables, or another release made them.
      await from(installed)
        .catch(() => from("broken"))
        .catch(async (error) => ((await this.#findLacking()) ? from("broken") : Promise.reject(error)));
      this.#installed = rules;
    } catch (error) {
      this.#installed = "unknown";
      throw error;
    }
  }

  /** Whether the kernel lacks a feature, and has the rest. */
  async #findLacking(): Promise<boolean> {
    const works = (feature?: Feature): Promise<boolean> =>
      run(featureTrial(feature)).then(
        () => true,
        () => false,
      );
    if (!(await works())) return false;
    const lacking: Feature[] = [];
    for (const feature of features)
      if (!this.#without.has(feature) && !(await works(feature))) lacking.push(feature);
    if (lacking.length === 0) return false;
    this.#options.log.warn("the kernel lacks a part of nftables; going on without it", { features: lacking });
    this.#without = this.#without.union(new Set(lacking));
    if (lacking.includes("passing")) this.#update({ lacksDup: true });
    return true;
  }

  async #check(): Promise<void> {
    const drained = this.#options.drainedAddresses();
    const connections = await this.#counters.check(drained).catch((error) => this.#lost(error));
    this.#update({ connections, ebpfProxy: await ebpfProxy() });
  }

  /** A firewall that is reloaded may remove all tables. */
  #lost(error: unknown): undefined {
    if (this.#installed !== this.#wanted?.rules) return;
    [this.#installed, this.#buckets] = ["unknown", undefined];
    this.#options.log.warn("cannot read the nftables tables; installing them again", { error: `${error}` });
    this.#reconciler.changed();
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
    const hasBuckets = this.#passesOn || this.#buckets !== undefined;
    const passesOn = hasBuckets && !(state.problem ?? state.ebpfProxy ?? state.lacksDup);
    if (passesOn !== this.#passesOn) this.#options.setPassing(passesOn);
    this.#passesOn = passesOn;
    if (isEqual(state, this.#state)) return;
    this.#state = state;
    this.#options.changed("state");
  }
}

/** What the previous speaker has left, if there is a use for it. */
async function findChains({ ports }: BucketRules): Promise<FoundChains> {
  const found: FoundChains = new Map();
  for (const table of ports.length > 0 ? bucketNftTables : []) {
    const chains = await listNftTable(table, "--terse")
      .then(parseChains)
      .catch(() => []);
    if (chains.length > 0) found.set(table, chains);
  }
  return found;
}

async function run(scripts: readonly NftScript[]): Promise<void> {
  for (const { table, text } of scripts) await runNft(table, text);
}
