import { Deadline, momentOf } from "#clock/mod.ts";
import { hasStoppedPolling, type StateChanges } from "#core/cluster/mod.ts";
import {
  emptyRecord,
  endedAt,
  type IncidentRecord,
  Observer,
  type Outage,
  observeEveryMs,
  podLossesIn,
  visibilityOf,
} from "#core/incidents/mod.ts";
import { type WallMs, WallOffset } from "#core/time/mod.ts";
import { hasCode } from "#k8s/mod.ts";
import type { Context, Spawning } from "../context.ts";
import type { Leadership } from "../leader/leadership.ts";
import { RecordSync } from "../stored_record.ts";
import { decode, encode, incidentsFormat } from "./stored.ts";

/** The time between two observations while the cluster changes. */
const observeGapMs = 1_000;
/** A leader that dies may not have written what it saw in its last seconds. */
const unwrittenMs = 15_000;

/**
 * Records outages and faults of nodes, and keeps that record in a ConfigMap. Every replica of the controller observes the
 * cluster, so that a standby misses nothing when the leader dies. Only the leader writes the record.
 */
export class IncidentRecorder {
  #observer = new Observer();
  readonly #wallOffset = new WallOffset();
  readonly #observing: Deadline;
  readonly #sync: RecordSync;
  readonly #listeners: (() => void)[] = [];
  #shown = emptyRecord;
  #revision = 0;
  /** The outages that had not ended when another controller stored them. */
  #inherited: Outage[] = [];
  #observedAt: WallMs = 0;
  /** This is set while at least half of the speakers are unreachable, and says whether the API server has answered since. */
  #isolationCheck: { isAnswered: boolean } | undefined;
  #written: { record?: IncidentRecord; text?: string } = { record: emptyRecord };

  /** `earlier` is the {@link closedRecord} of a recorder that has failed in this process. */
  constructor(
    private readonly context: Omit<Context, "caches"> & Spawning,
    private readonly leadership: Pick<Leadership, "leads" | "client" | "onChange" | "holders">,
    private readonly isStoring = true,
    earlier: IncidentRecord = emptyRecord,
  ) {
    const { loop, clock, signal } = context;
    if (earlier !== emptyRecord) this.#observer.learn(earlier, clock.now());
    this.#observing = new Deadline(clock, signal, () => this.#observe());
    this.#sync = new RecordSync(context, "incidents are", () => this.#readAndWrite());
    loop.subscribe((changes) => this.#changed(changes), signal);
    leadership.onChange(() => this.#syncSoon());
    this.#syncSoon();
  }

  /** Why the record cannot be read or written. */
  get storeError(): string | undefined {
    return this.#sync.error;
  }

  get record(): IncidentRecord {
    return this.#observer.record;
  }

  /** The record as of the last complete observation, with every ongoing span ended there. */
  closedRecord(): IncidentRecord {
    return endedAt(this.record, this.#observedAt);
  }

  /** This is false while the controller may be isolated, or does not poll the speakers. */
  get seesCluster(): boolean {
    if (hasStoppedPolling(this.context.loop.state)) return false;
    const visibility = visibilityOf(this.context.loop.state);
    return visibility === "clear" || (visibility === "doubtful" && this.#isolationCheck?.isAnswered === true);
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Stores until when this controller has observed. Call it at shutdown. */
  async flush(): Promise<void> {
    this.#written.record = undefined;
    if (this.isStoring && this.leadership.leads && !this.storeError) await this.#sync.now();
  }

  #changed({ event }: StateChanges): void {
    const { revision } = this.context.loop.state.ownServices;
    if (!("service" in event) || revision !== this.#revision) this.#observing.within(observeGapMs);
    this.#revision = revision;
  }

  #observe(): void {
    const { loop } = this.context;
    const now = this.#now();
    const observer = this.#observer;
    this.#recallPodLosses();
    if (visibilityOf(loop.state) !== "doubtful") this.#isolationCheck = undefined;
    const isNewCheck = !this.#isolationCheck && visibilityOf(loop.state) === "doubtful";
    if (isNewCheck) this.context.spawn(this.#askApiServer());
    else if (!this.seesCluster) observer.stopObserving(now);
    else observer.observe(loop.state, now);
    this.#observedAt = now;
    this.#observing.within(isNewCheck || observer.isWaiting ? observeGapMs : observeEveryMs);
    this.#publish();
  }

  /** Only a controller that has seen a Service's last Pod go knows how that happened. Its outage has kept that knowledge. */
  #recallPodLosses(): void {
    const { loop } = this.context;
    if (this.#inherited.length === 0 || visibilityOf(loop.state) === "blind") return;
    const services = podLossesIn(loop.state, this.#inherited.splice(0));
    if (services.length > 0) loop.send({ type: "podLosses", services });
  }

  /**
   * Reads the wall clock. No span may cross a step of that clock, so a new observer then takes over. A standby starts again from the stored
   * record, because it would otherwise have each outage twice: by its own wrong clock, and by the leader's.
   */
  #now(): WallMs {
    const { clock, loop } = this.context;
    const moment = momentOf(clock);
    const now = Math.round(moment.wallMs);
    if (this.#wallOffset.follow(moment) === 0) return now;
    const isKept = this.leadership.leads || !this.isStoring || this.storeError !== undefined;
    const earlier = isKept ? this.closedRecord() : emptyRecord;
    this.#observer = new Observer(now);
    this.#observer.learn(earlier, now);
    if (!isKept) this.#written = { record: emptyRecord };
    loop.send({ type: "tick" });
    this.#syncSoon();
    return now;
  }

  async #askApiServer(): Promise<void> {
    const { client, namespace } = this.context;
    const check = { isAnswered: false };
    this.#isolationCheck = check;
    check.isAnswered = await incidentsFormat.read(client, namespace).then(() => true, isRefusal);
    this.context.clock.after(observeEveryMs, () => {
      if (!check.isAnswered && this.#isolationCheck === check) this.#isolationCheck = undefined;
    });
  }

  #publish(): void {
    const before = this.#shown;
    this.#shown = this.record;
    if (before === this.record) return;
    for (const listener of this.#listeners) listener();
    if (this.leadership.leads) this.#syncSoon();
    // A standby that begins to observe reads what it has missed, once the leader has written that.
    else if (isObserving(this.record) && !isObserving(before))
      this.context.clock.after(2 * unwrittenMs, () => this.#syncSoon());
  }

  #syncSoon(): void {
    if (this.isStoring) this.#sync.soon();
  }

  async #readAndWrite(): Promise<void> {
    const { client, namespace } = this.context;
    const { leadership } = this;
    const { text: found, resourceVersion } = await incidentsFormat.read(client, namespace);
    const now = this.#now();
    if (found !== this.#written.text) this.#learn(found, now);
    const { record } = this;
    if (this.context.signal.aborted) return;
    if (leadership.leads && record !== this.#written.record) {
      const text = encode(record, now, leadership.holders.own);
      this.#sync.beginWrite();
      await incidentsFormat.write(leadership.client, namespace, { text, resourceVersion });
      this.#written = { record, text };
    }
  }

  #learn(text: string | undefined, now: WallMs): void {
    const { other } = this.leadership.holders;
    // The other controller's clock may have been set ahead after its last write.
    const leader = other && { holder: other.holder, until: Math.min(other.renewedAt, now) - unwrittenMs };
    try {
      const stored = decode(text, leader);
      this.#observer.learn(stored, now);
      this.#inherited = stored.outages.filter(({ isOpen }) => isOpen);
    } catch (error) {
      this.context.log.warn("the stored incidents are unreadable, and will be replaced", {
        error: String(error),
      });
      this.#written.record = undefined;
    }
    this.#publish();
  }
}

function isObserving({ observed }: IncidentRecord): boolean {
  return observed.some(({ endedAt }) => endedAt === Infinity);
}

function isRefusal(error: unknown): boolean {
  return hasCode(error, 403);
}
