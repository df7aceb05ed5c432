import { Deadline, sleep } from "#clock/mod.ts";
import type { HistoryPage, HistoryQuery } from "#core/report/mod.ts";
import type { SteadyMs, WallMs } from "#core/time/mod.ts";
import type { Context, Runtime, Spawning } from "../context.ts";
import type { IncidentRecorder } from "../incidents/mod.ts";
import { AllocationRecorder } from "./allocations.ts";
import { AnnouncementRecorder } from "./announcements.ts";
import { EditRecorder } from "./edits.ts";
import type { Entry } from "./entry.ts";
import { fullAt } from "./forecast.ts";
import { incidentEntries } from "./incident_entries.ts";
import { SessionRecorder } from "./sessions.ts";
import { HistorySharing, type SharingContext } from "./sharing.ts";
import type { HistoryStore } from "./store.ts";
import { storedEntriesMax } from "./stored.ts";
import { UnreportedArrivals } from "./unreported.ts";

/** Facts come in bursts, and are stored together. */
const collectMs = 500;
const sampleMs = 30 * 60_000;

interface RecorderContext extends Runtime, Spawning, Pick<Context, "loop" | "caches"> {
  readonly incidents: Pick<IncidentRecorder, "record" | "seesCluster">;
}

/** Collects the facts of all sources, and answers the console's queries. */
export class HistoryRecorder {
  readonly edits: EditRecorder;
  readonly #nodes = new Map<string, { announcements: AnnouncementRecorder; sessions: SessionRecorder }>();
  readonly #startedAt: SteadyMs;
  readonly #sharing: HistorySharing | undefined;
  readonly #collecting: Deadline;
  #collected: Entry[] = [];
  /** The earliest time that the wall clock has shown while these entries were collected. */
  #collectedAt: WallMs = Infinity;
  /** The record of incidents whose entries the store has. */
  #copied: IncidentRecorder["record"] | undefined;
  #fullAt: ReadonlyMap<string, number | undefined> = new Map();
  readonly #listeners: (() => void)[] = [];

  /** Without `shared`, nothing is stored in the API server. */
  constructor(
    private readonly context: RecorderContext,
    readonly store: HistoryStore,
    shared?: SharingContext,
  ) {
    const { loop, clock, signal, spawn } = context;
    const sharing = shared && new HistorySharing(shared, (change) => this.#write(change));
    this.#sharing = sharing;
    store.sharedKeys = () => sharing?.keys() ?? [];
    this.#collecting = new Deadline(clock, signal, () => this.#collect());
    this.#startedAt = clock.steady();
    this.edits = new EditRecorder(context, this.#add);
    new AllocationRecorder(context, this.#add);
    new UnreportedArrivals({ ...context, leads: () => shared?.leadership.leads ?? true }, store, this.#add);
    loop.subscribe(({ event }) => "pod" in event && this.#collecting.within(collectMs), signal);
    spawn(this.#samplePools());
  }

  incidentsChanged(): void {
    this.#collecting.within(0);
  }

  query(query: HistoryQuery): HistoryPage {
    const { record } = this.context.incidents;
    this.#storeCollected();
    if (record !== this.#copied && query.group !== "announcements") {
      this.#copied = record;
      this.#write((store) => store.setDerived(incidentEntries(record)));
    }
    this.#sharing?.refresh();
    const page = this.store.query(query);
    const sharedEntriesMax = this.#sharing?.isWorking ? storedEntriesMax : undefined;
    return { ...page, kept: { ...page.kept, sharedEntriesMax } };
  }

  /** Stores what is still unwritten. Call it at shutdown. */
  async flush(): Promise<void> {
    this.#collect();
    await this.#sharing?.flush();
  }

  /** Calls back when an entry was added. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** When the pool will be full if its recent trend continues, or undefined if that is not foreseeable. */
  fullAt(pool: string): WallMs | undefined {
    return this.#fullAt.get(pool);
  }

  readonly #add = (entry: Entry): void => {
    this.#collected.push(entry);
    this.#collectedAt = Math.min(this.#collectedAt, this.context.clock.now());
    this.#collecting.within(collectMs);
  };

  #collect(): void {
    const { loop, incidents, clock } = this.context;
    const { speakers } = loop.state;
    for (const report of speakers.announcers.states()) {
      const { announcements, sessions } = this.#nodes.getOrInsertComputed(report.node, () => ({
        announcements: new AnnouncementRecorder(loop.state, this.#add),
        sessions: new SessionRecorder(this.#add),
      }));
      announcements.read(report, incidents.record, clock.now());
      sessions.read(report, clock.now() - (clock.steady() - this.#startedAt));
    }
    const nodes = new Set(speakers.all().map(({ node }) => node));
    for (const node of this.#nodes.keys()) if (!nodes.has(node)) this.#nodes.delete(node);
    this.#storeCollected();
  }

  #storeCollected(): void {
    if (this.#collected.length === 0) return;
    const [collected, at] = [this.#collected, this.#collectedAt];
    [this.#collected, this.#collectedAt] = [[], Infinity];
    this.#write((store) => {
      const era = store.eraAt(at);
      const entries = collected.map((entry) => ({ ...entry, era }));
      this.#sharing?.add(entries);
      store.add(entries);
    });
  }

  async #samplePools(): Promise<void> {
    const { clock, signal, loop } = this.context;
    while (!signal.aborted) {
      const now = clock.now();
      const uses = loop.state.allocations.allocator.poolUses().map(({ pool, used, total }) => {
        return { pool: pool.name, used: used.ipv4 + used.ipv6, total: Number(total.ipv4 + total.ipv6) };
      });
      this.#write((store) => {
        store.addUse(now, uses);
        this.#fullAt = new Map(uses.map(({ pool, total }) => [pool, fullAt(store.usesOf(pool), total, now)]));
      });
      await sleep(clock, sampleMs, signal);
    }
  }

  /** A full disk stops the history, not the controller. */
  #write(change: (store: HistoryStore) => void): void {
    try {
      change(this.store);
      for (const listener of this.#listeners) listener();
    } catch (error) {
      this.context.log.warn("cannot write the history", { error: String(error) });
    }
  }
}
