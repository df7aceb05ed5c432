import { type Clock, momentOf, sleep } from "#clock/mod.ts";
import type { Moment } from "#core/time/mod.ts";
import { createInformer } from "../informer.ts";
import type { Logger } from "../logger.ts";
import type { PodReference } from "../own_pod.ts";
import {
  errorMessage,
  isOlderVersion,
  type KubeClient,
  KubeError,
  type KubeObject,
  type OwnerReference,
  resources,
} from "../types.ts";
import * as election from "./election.ts";
import { LeaseStore } from "./lease_store.ts";
import { readLease } from "./record.ts";
import type { LeaseTiming } from "./timing.ts";

export interface ElectorOptions {
  readonly client: KubeClient;
  readonly namespace: string;
  /** Name of the Lease. */
  readonly name: string;
  /** `<Pod>_<part that is unique for each process>`. */
  readonly identity: string;
  readonly timing: LeaseTiming;
  readonly log: Logger;
  readonly clock: Clock;
  /** The desired number of replicas; read only if Leases are forbidden. Undefined: unknown. */
  replicas?(): Promise<number | undefined>;
  /** The Pod of this process. With its uid in the Lease, others take over as soon as the Pod is gone. */
  ownPod?(): Promise<PodReference | undefined>;
  /** Whether another holder's Pod still exists; `leaving` while it terminates. */
  podState?(name: string, uid: string): Promise<PodState>;
  /** The Lease is deleted with this object, so that the next installation finds none. */
  owner?(): Promise<OwnerReference | undefined>;
}

export type PodState = "running" | "leaving" | "gone";

/** Time between two checks of a Pod that terminates. */
const leavingPodMs = 500;

/** The first claim waits this long for the own Pod's uid. Without it, others wait 30 s if this leader crashes. */
const ownPodMs = 500;

/** `waiting`: the Lease was not read yet. `alone`: leads without a Lease, because the account may not use one. */
export type Role = "waiting" | "standby" | "leader" | "alone";

/**
 * Takes part in the election until {@link release}. It leads in terms. The signal of a term aborts before another
 * candidate can lead, and {@link leads} must be checked before each action that only a leader may take.
 */
export class LeaseElector {
  /**
   * Read-only. True if no writes of another leader were under way when this term began: it had released the Lease, or
   * there was none.
   */
  isHandedOver = false;
  /** Written with the next renewal. See `LeaseRecord.publishError`. */
  publishError: string | undefined;
  /** Read-only. The last holder other than this candidate that was seen, and its last renewal by its own clock. */
  other: { holder: string; renewedAt: number } | undefined;
  readonly #options: ElectorOptions;
  readonly #store: LeaseStore;
  readonly #ended = new AbortController();
  readonly #listeners: (() => void)[] = [];
  readonly #settled = Promise.withResolvers<void>();
  #election: election.Election;
  #term: AbortController | undefined;
  #isAlone = false;
  #isReleasing = false;
  /** Read-only. Why it leads alone or cannot take part: the API server's message. */
  problem: string | undefined;
  #failures = 0;
  #wake = new AbortController();
  #cancelDeadline = () => {};
  #running: Promise<void> = Promise.resolve();
  #podUid: string | undefined;
  /** Aborts when the own Pod is known, or cannot be read. */
  #podSearch: AbortController | undefined;
  #owner: OwnerReference | undefined;
  /** The last holder whose Pod was running at the last check. */
  #runningHolder: string | undefined;

  constructor(options: ElectorOptions) {
    this.#options = options;
    this.#store = new LeaseStore(options);
    this.#election = election.beginning(options.identity);
  }

  /** Resolves when the leader is known, or cannot be determined. */
  get settled(): Promise<void> {
    return this.#settled.promise;
  }

  get role(): Role {
    if (this.leads) return this.#isAlone ? "alone" : "leader";
    return this.#election.seen ? "standby" : "waiting";
  }

  get #now(): Moment {
    return momentOf(this.#options.clock);
  }

  /** The holder of the Lease, as far as known; undefined: none. */
  get holder(): string | undefined {
    return this.#election.seen?.record?.holder || undefined;
  }

  /** Since when the holder has it, by the holder's clock. */
  get holderSince(): string | undefined {
    return this.#election.seen?.record?.acquireTime || undefined;
  }

  /** Whether this candidate leads right now. Reading it ends a term whose time is over. */
  get leads(): boolean {
    if (!this.#term) return false;
    if (this.#isAlone || election.mayLead(this.#election, this.#options.timing, this.#now)) return true;
    this.#endTerm("the lease could not be renewed in time");
    return false;
  }

  /** Aborts when the current term ends; undefined: it does not lead. */
  get term(): AbortSignal | undefined {
    return this.leads ? this.#term?.signal : undefined;
  }

  /** Calls back when the role or the holder has changed. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  start(): void {
    const { client, namespace, name, log, clock } = this.#options;
    void this.#findOwnPod();
    // The owner is written with the first renewal after it is known.
    void this.#options.owner?.().then(
      (owner) => (this.#owner = owner),
      () => {},
    );
    const informer = createInformer(client, {
      resource: resources.leases,
      namespace,
      fieldSelector: `metadata.name=${name}`,
      project: (object) => object,
      log,
      clock,
      signal: this.#ended.signal,
    });
    informer.subscribe({
      changed: (after) => this.#saw(after),
      removed: () => this.#saw(undefined),
    });
    this.#running = this.#run();
  }

  async #findOwnPod(): Promise<void> {
    const { ownPod } = this.#options;
    if (!ownPod) return;
    const search = new AbortController();
    this.#podSearch = search;
    this.#podUid = await ownPod().then(
      (pod) => pod?.uid,
      () => undefined,
    );
    search.abort();
  }

  /**
   * Stops taking part. A leader first waits for `drained`, while its writes finish, then ends its term and releases the
   * Lease, so that the next leader need not wait. If `drained` is false or the last write fails, the Lease expires by
   * itself.
   */
  async release(drained: () => Promise<boolean> = async () => true): Promise<void> {
    if (this.#isReleasing) return;
    this.#isReleasing = true;
    const isDrained = await drained();
    const isAlone = this.#isAlone;
    this.#ended.abort();
    this.#endTerm("it stops");
    this.#wake.abort();
    await this.#running;
    if (isAlone || !isDrained) return;
    try {
      if (this.#election.mustLook) await this.#look();
      const given = election.release(this.#election, this.#now);
      if (!given) return;
      await this.#write(given);
      this.#options.log.info("released the lease", { lease: this.#options.name });
    } catch (error) {
      this.#options.log.warn("cannot release the lease; it expires by itself", { error: String(error) });
    }
  }

  async #run(): Promise<void> {
    const { signal } = this.#ended;
    while (!signal.aborted) {
      const pauseMs = await this.#step();
      if (signal.aborted) return;
      if (pauseMs > 0) await sleep(this.#options.clock, pauseMs, this.#wake.signal);
      if (this.#wake.signal.aborted) this.#wake = new AbortController();
    }
  }

  /** Reads or writes the Lease once, if that is due; returns how long to wait for the next time. */
  async #step(): Promise<number> {
    const { timing, clock } = this.#options;
    // After a long pause of the process: ends an expired term before anything is written.
    void this.leads;
    const dueMs = election.waitMs(this.#election, timing, this.#now);
    // Up to a fifth is added, so that replicas that started together do not stay in step.
    if (dueMs !== undefined && dueMs > 0) {
      const pauseMs = dueMs + clock.random() * 0.2 * timing.renewEveryMs;
      return Math.min(pauseMs, await this.#checkRivalPod());
    }
    if (dueMs !== undefined && this.#podSearch) {
      await sleep(clock, ownPodMs, this.#podSearch.signal);
      this.#podSearch = undefined;
      // Another replica may hold the Lease by now.
      return 0;
    }
    try {
      if (dueMs === undefined) await this.#look();
      else await this.#claim();
      this.#failures = 0;
      return 0;
    } catch (error) {
      if (!(error instanceof RequestFailure)) throw error;
      return this.#ended.signal.aborted ? 0 : this.#failed(error.cause);
    }
  }

  /**
   * Checks whether the Pod of the Lease's holder still exists, when the holder is new and when it has missed a renewal.
   * Returns the milliseconds until the next check; 0: the Pod is gone, and the Lease can be taken.
   */
  async #checkRivalPod(): Promise<number> {
    const { podState, timing } = this.#options;
    const rival = election.rival(this.#election);
    const { seen } = this.#election;
    if (!podState || !seen || rival?.podUid === undefined) return Number.POSITIVE_INFINITY;
    const missedMs = seen.atMs + 1.3 * timing.renewEveryMs - this.#now.steadyMs;
    if (this.#runningHolder === rival.holder && missedMs > 0) return missedMs;
    const state = await podState(election.podOf(rival.holder), rival.podUid).catch(() => "running" as const);
    if (this.#election.seen !== seen) return 0;
    if (state === "gone") {
      this.#options.log.info("the Pod that held the lease is gone", { holder: rival.holder });
      this.#election = election.rivalGone(this.#election);
      return 0;
    }
    this.#runningHolder = state === "running" ? rival.holder : undefined;
    return state === "leaving" ? leavingPodMs : Math.max(missedMs, timing.retryMs);
  }

  async #look(): Promise<void> {
    const { signal } = this.#ended;
    const { seen } = this.#election;
    const object = await this.#store.read(signal.aborted ? undefined : signal).catch(failRequest);
    // The answer is newer than all that was known before the request, even if a restore of etcd lowered its version.
    this.#saw(object, { isLatest: this.#election.seen === seen });
  }

  async #claim(): Promise<void> {
    const began = this.#now;
    const about = { podUid: this.#podUid, publishError: this.publishError };
    const claim = election.claim(this.#election, this.#options.timing, began, about);
    if (!this.#term) this.isHandedOver = election.isHandedOver(this.#election);
    const version = await this.#write(claim, this.#ended.signal);
    const next = election.acknowledged(this.#election, claim, version, began, this.#now);
    // Stopping: it no longer leads, but knows which Lease to release.
    if (this.#ended.signal.aborted) this.#election = election.stoppedLeading(next);
    else this.#become(next);
  }

  #write(claim: election.Claim, until?: AbortSignal): Promise<string> {
    this.#election = election.unsure(this.#election);
    return this.#store.write(claim, this.#owner, until).catch(failRequest);
  }

  #saw(object: KubeObject | undefined, { isLatest = false } = {}): void {
    const record = object && readLease(object);
    const version = object?.metadata.resourceVersion ?? "";
    // The watch may be older than the answer to our own write.
    if (!isLatest && isOlderVersion(version, this.#election.seen?.resourceVersion ?? "")) return;
    this.#become(election.looked(this.#election, record, version, this.#now));
  }

  /** Applies the new state: starts or ends a term if needed, and sets the deadline again. */
  #become(next: election.Election): void {
    const before = this.#election;
    this.#election = next;
    const { log, clock, timing, identity, name } = this.#options;
    const holder = next.seen?.record?.holder ?? "";
    if (holder !== "" && holder !== identity)
      this.other = { holder, renewedAt: Date.parse(next.seen?.record?.renewTime ?? "") || 0 };
    if (next.renewed) {
      this.#cancelDeadline();
      const leftMs = election.leadsForMs(next, timing, this.#now);
      this.#cancelDeadline = clock.after(leftMs, () => void this.leads);
      this.#isAlone = false;
      this.problem = undefined;
      if (!this.#term) this.#beginTerm("took the lease");
    } else if (this.#term && !(this.#isAlone && (holder === "" || holder === identity))) {
      this.#endTerm(`${name} is held by "${holder}" now`);
    }
    if (holder !== (before.seen?.record?.holder ?? "")) {
      if (holder !== identity && holder !== "") log.info("another replica leads", { lease: name, holder });
      this.#changed();
    }
    if (next.seen !== before.seen) this.#wake.abort();
    if (next.renewed || election.waitMs(next, timing, this.#now) !== 0) this.#settled.resolve();
  }

  #beginTerm(why: string): void {
    const { log, identity, name } = this.#options;
    this.#term = new AbortController();
    log.info(`leading: ${why}`, { lease: name, identity });
    this.#changed();
  }

  #endTerm(why: string): void {
    const term = this.#term;
    if (!term) return;
    this.#term = undefined;
    this.#isAlone = false;
    this.#cancelDeadline();
    const stopped = election.stoppedLeading(this.#election);
    // Another replica may hold the Lease meanwhile: read it before the next claim.
    this.#election = this.#isReleasing ? stopped : election.unsure(stopped);
    const { log, name } = this.#options;
    log[this.#ended.signal.aborted ? "info" : "warn"](`no longer leading: ${why}`, { lease: name });
    term.abort();
    this.#wake.abort();
    this.#changed();
  }

  async #failed(error: unknown): Promise<number> {
    const { log, timing, clock, name } = this.#options;
    const { seen } = this.#election;
    this.#failures++;
    this.#election = election.unsure(this.#election);
    const code = error instanceof KubeError ? error.code : undefined;
    // Another replica was faster, or the Lease was deleted: read it at once.
    const isOutdated = code === 409 || (code === 404 && seen?.record !== undefined);
    if (isOutdated && this.#failures < 3) return 0;
    const words = String(error);
    if (this.#failures === 1) log.warn("cannot read or write the lease", { lease: name, error: words });
    const retryMs = timing.retryMs * (1 + clock.random() / 2);
    if (code !== 403 && code !== 404) return retryMs;
    await this.#leadWithoutLease(words);
    this.#settled.resolve();
    // A missing right is not granted within seconds.
    return this.#term && !this.#isAlone ? retryMs : timing.leaseMs;
  }

  /**
   * MetalLB's roles do not include Leases. A single replica may lead without one, because no other replica
   * writes. Two may not, because they cannot agree on a leader. A replica that has once seen a Lease with a holder
   * knows that there is an election.
   */
  async #leadWithoutLease(problem: string): Promise<void> {
    const { log, replicas, name } = this.#options;
    this.problem = problem;
    if (this.#term || this.#election.seen?.record) return;
    const wanted = await replicas?.().catch(() => undefined);
    if (this.#ended.signal.aborted || this.#term) return;
    if (wanted !== undefined && wanted > 1) {
      log.error(
        "no replica can lead: Leases are forbidden to this account, and there is more than one replica",
        {
          lease: name,
          replicas: wanted,
          help: "apply the roles of this release, or scale to one replica",
        },
      );
      this.#changed();
      return;
    }
    this.#isAlone = true;
    this.#beginTerm("alone, without a lease, for this account may not use one");
  }

  #changed(): void {
    for (const listener of this.#listeners) listener();
  }
}

/** Only a failed request is retried. Any other exception is a bug in the election, and ends the process. */
class RequestFailure extends Error {}

function failRequest(cause: unknown): never {
  throw new RequestFailure(errorMessage(cause), { cause });
}
