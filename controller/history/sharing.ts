/*
 * Keeps the history's recent entries in the API server, so that they survive a restart, and all controllers show the same.
 *
 * The leader writes. A standby keeps what it has seen, and adds what is missing when it becomes the leader. It hands over only what the
 * leader cannot know: the author of an edit that has passed the standby's own console or webhook, and the facts from before the leader's term.
 */
import { isEqual } from "#core/equal/mod.ts";
import type { ApiContext, Spawning } from "../context.ts";
import type { Leadership } from "../leader/leadership.ts";
import { RecordSync, syncGapMs } from "../stored_record.ts";
import { completed, type Entry } from "./entry.ts";
import type { HistoryStore } from "./store.ts";
import {
  byImportance,
  decodeEntries,
  encodeEntries,
  type HistoryFormat,
  knownEntries,
  olderFormat,
  recentFormat,
  type StoredEntry,
  storedEntriesMax,
} from "./stored.ts";

/** A standby looks when the leader has written. */
const syncAfterMs = { leader: 1_000, standby: syncGapMs.usual + 3_000 };
/** A controller that has taken the Lease has its objects and the speakers' reports after this time. */
const leaderStartMs = 10_000;
/** The length of the recent entries in base64. At about this size, the writes of both ConfigMaps together are smallest. */
const recentLengthMax = 4_000;

export interface SharingContext extends ApiContext, Spawning {
  readonly leadership: Pick<Leadership, "leads" | "client" | "onChange">;
}

export class HistorySharing {
  readonly #sync: RecordSync;
  /** The entries of both ConfigMaps, by their keys. */
  #stored = new Map<string, StoredEntry>();
  #recent: readonly StoredEntry[] = [];
  /** What this controller has seen, until it finds that stored. */
  #seen = new Map<string, Entry>();
  /** The entries that this controller recorded before the current leader was ready, so the leader may lack them. */
  readonly #earlier = new WeakSet<Entry>();
  /** The time from which the current leader records everything itself. */
  #leaderSeesFrom = -Infinity;
  /** The resourceVersions of the ConfigMaps. The older one changes only together with the recent one. */
  #versions: { recent?: string; older?: string } | undefined;
  #isDamaged = false;
  #readAt = -Infinity;

  /** `write` changes the store, and tells its readers. */
  constructor(
    private readonly context: SharingContext,
    private readonly write: (change: (store: HistoryStore) => void) => void,
  ) {
    this.#sync = new RecordSync(context, "the history is", () => this.#readAndWrite());
    context.leadership.onChange(() => {
      this.#leaderSeesFrom = context.clock.steady() + leaderStartMs;
      this.add([...this.#seen.values()]);
    }, context.signal);
    this.#sync.soon();
  }

  get isWorking(): boolean {
    return this.#sync.error === undefined;
  }

  keys(): string[] {
    return [...this.#stored.keys(), ...this.#seen.keys()];
  }

  /** Takes entries that this controller has recorded. */
  add(entries: readonly Entry[]): void {
    const { clock, leadership } = this.context;
    for (const entry of entries) {
      this.#seen.set(entry.key, entry);
      if (clock.steady() < this.#leaderSeesFrom) this.#earlier.add(entry);
    }
    if (this.#seen.size > 2 * storedEntriesMax) this.#seen = byKey(byImportance([...this.#seen.values()]));
    this.#sync.soon(syncAfterMs[leadership.leads ? "leader" : "standby"]);
  }

  /** Looks for entries that only another controller has recorded. Call it when somebody reads the history. */
  refresh(): void {
    if (this.context.clock.steady() > this.#readAt + syncGapMs.usual) this.#sync.soon();
  }

  /** Stores what is still unwritten. Call it at shutdown. */
  async flush(): Promise<void> {
    if (this.#seen.size > 0 && this.isWorking) await this.#sync.now();
  }

  async #readAndWrite(): Promise<void> {
    const { leadership, signal } = this.context;
    await this.#read();
    if (signal.aborted) return;
    const missing = leadership.leads ? this.#missing() : this.#unknownToLeader();
    if (missing.length > 0 || (this.#isDamaged && leadership.leads)) await this.#store(missing);
  }

  async #read(): Promise<void> {
    const { client, namespace, clock } = this.context;
    this.#readAt = clock.steady();
    const recent = await recentFormat.read(client, namespace);
    if (this.#versions && this.#versions.recent === recent.resourceVersion) return;
    const older = await olderFormat.read(client, namespace);
    this.#versions = { recent: recent.resourceVersion, older: older.resourceVersion };
    this.#isDamaged = false;
    this.#recent = this.#decode(recentFormat, recent.text);
    const before = this.#stored;
    this.#stored = byKey([...this.#decode(olderFormat, older.text), ...this.#recent]);
    const news = knownEntries(
      this.#stored.values().filter((entry) => !isEqual(entry, before.get(entry.key))),
    );
    if (news.length > 0) this.write((store) => store.addStored(news));
  }

  #decode(format: HistoryFormat, text: string | undefined): StoredEntry[] {
    try {
      return decodeEntries(format, text);
    } catch (error) {
      this.context.log.warn("the stored history is unreadable, and will be replaced", {
        error: String(error),
      });
      this.#isDamaged = true;
      return [];
    }
  }

  /** Forgets what is stored already, and returns the rest as it is to be stored. */
  #missing(): StoredEntry[] {
    const isStoredElsewhere = storedUnderOtherKey([...this.#stored.values()] as Entry[]);
    return [...this.#seen.values()].flatMap((own) => {
      const stored = this.#stored.get(own.key) as Entry | undefined;
      if (!stored && !isStoredElsewhere(own)) return own;
      const entry = stored && completed(stored, own);
      if (entry && entry !== stored) return entry;
      this.#seen.delete(own.key);
      if (!stored) this.write((store) => store.remove(own.key));
      return [];
    });
  }

  /** A step of a standby's own clock begins no era of the stored history. */
  #unknownToLeader(): StoredEntry[] {
    const lastEra = Math.max(0, ...this.#stored.values().map(({ era = 0 }) => era));
    return this.#missing()
      .filter(
        ({ key, user }) =>
          this.#earlier.has(this.#seen.get(key) as Entry) || user !== this.#stored.get(key)?.user,
      )
      .map((entry) => ({ ...entry, era: Math.min(entry.era ?? 0, lastEra) }));
  }

  async #store(missing: readonly StoredEntry[]): Promise<void> {
    const { leadership, namespace } = this.context;
    const client = leadership.leads ? leadership.client : this.context.client;
    const versions = { ...this.#versions };
    let stored = byKey([...this.#stored.values(), ...missing]);
    let recent = [...byKey([...this.#recent, ...missing]).values()];
    this.#sync.beginWrite();
    const isFull = encodeEntries(recentFormat, recent).length > recentLengthMax;
    if (leadership.leads && (isFull || this.#isDamaged)) {
      const text = encodeEntries(olderFormat, [...stored.values()]);
      // If the next write fails, both ConfigMaps are read again.
      this.#versions = undefined;
      versions.older = await olderFormat.write(client, namespace, { text, resourceVersion: versions.older });
      [stored, recent] = [byKey(decodeEntries(olderFormat, text)), []];
    }
    const text = encodeEntries(recentFormat, recent);
    versions.recent = await recentFormat.write(client, namespace, { text, resourceVersion: versions.recent });
    if (!leadership.leads) this.write((store) => store.addStored(knownEntries(missing)));
    [this.#stored, this.#recent, this.#versions, this.#isDamaged] = [stored, recent, versions, false];
    // An entry that did not fit is not offered again.
    for (const entry of missing) if (this.#seen.get(entry.key) === entry) this.#seen.delete(entry.key);
  }
}

function byKey<Stored extends StoredEntry>(entries: readonly Stored[]): Map<string, Stored> {
  return new Map(entries.map((entry) => [entry.key, entry]));
}

/**
 * A controller whose watch was interrupted sees several writes of an object as one change. That change is stored already if the stored
 * entries cover any of its versions.
 */
function storedUnderOtherKey(stored: readonly Entry[]): (own: Entry) => boolean {
  const sourceOf = ({ key }: Entry): string => key.slice(0, key.lastIndexOf(" "));
  const bySource = Map.groupBy(stored, sourceOf);
  const parts = new Set(stored.flatMap(({ parts = {} }) => Object.keys(parts)));
  return (own) => {
    const [former = Infinity, current = 0] = own.versions ?? [];
    const overlaps = ({ versions }: Entry) => versions && versions[0] < current && former < versions[1];
    return parts.has(own.key) || (bySource.get(sourceOf(own))?.some(overlaps) ?? false);
  };
}
