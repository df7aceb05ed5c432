/** Keeps the recent entries of the history in a ConfigMap, so that they survive a restart, and all controllers show the same. */
import * as v from "valibot";
import { historyRowSchema } from "#core/report/shapes/mod.ts";
import type { KubeClient } from "#k8s/mod.ts";
import type { Runtime, Spawning } from "../context.ts";
import { RecordFormat, RecordSync, syncGapMs } from "../stored_record.ts";
import { merged, SharedEntries, sharedLimits } from "./shared_entries.ts";
import type { HistoryStore, Recorded } from "./store.ts";

const recordedSchema = v.object({
  ...historyRowSchema.entries,
  key: v.string(),
  parts: v.optional(v.record(v.string(), v.number())),
  causes: v.optional(v.array(v.string())),
});

/** An entry of a kind that only a later release knows is left out. */
const entriesSchema = v.object({ entries: v.array(v.fallback(v.optional(recordedSchema), undefined)) });
export const historyFormat: RecordFormat<typeof entriesSchema> = new RecordFormat(
  "metallb-history",
  1,
  entriesSchema,
);

/** The leader writes first, so that a standby usually finds its entries stored already. */
const writeAfterMs = { leader: 1_000, standby: syncGapMs.usual + 3_000 };

/** The stored entries, the oldest first. Throws if they are unreadable. */
export function decodeHistory(text: string | undefined): Recorded[] {
  const entries = text === undefined ? [] : historyFormat.decode(text).entries;
  return entries.filter((entry) => entry !== undefined).sort((a, b) => a.at - b.at);
}

export interface SharingContext extends Runtime, Spawning {
  readonly client: KubeClient;
  readonly namespace: string;
  readonly leadership: { readonly leads: boolean };
}

export class HistorySharing {
  readonly #entries = new SharedEntries();
  readonly #sync: RecordSync;
  #text: string | undefined;
  #readAt = -Infinity;

  /** `write` changes the store, and tells its readers. */
  constructor(
    private readonly context: SharingContext,
    private readonly write: (change: (store: HistoryStore) => void) => void,
  ) {
    this.#sync = new RecordSync(context, "the history is", () => this.#readAndWrite());
    this.#sync.soon();
  }

  get isWorking(): boolean {
    return this.#sync.error === undefined;
  }

  keys(): string[] {
    return this.#entries.keys();
  }

  /** Takes an entry that this controller has recorded, and returns it as it is to be shown. */
  add(own: Recorded): Recorded {
    const { leadership, clock } = this.context;
    const entry = this.#entries.add(own);
    if (this.#entries.size > 2 * sharedLimits.entriesMax)
      this.#entries.keepOnly(this.#entries.byImportance(clock.now()));
    if (this.#entries.hasNews) this.#sync.soon(writeAfterMs[leadership.leads ? "leader" : "standby"]);
    return entry;
  }

  /** Looks for entries that only another controller has recorded. Call it when somebody reads the history. */
  refresh(): void {
    if (this.context.clock.steady() > this.#readAt + syncGapMs.usual) this.#sync.soon();
  }

  /** Stores what is still unwritten. Call it at shutdown. */
  async flush(): Promise<void> {
    if (this.#entries.hasNews && this.isWorking) await this.#sync.now();
  }

  async #readAndWrite(): Promise<void> {
    const { client, namespace, clock, signal } = this.context;
    this.#readAt = clock.steady();
    const { text: found, resourceVersion } = await historyFormat.read(client, namespace);
    if (signal.aborted) return;
    if (found !== this.#text) this.#learn(found);
    if (!this.#entries.hasNews) return;
    const important = this.#entries.byImportance(clock.now());
    const text = historyFormat.encode(important.length, (count) => ({ entries: important.slice(0, count) }));
    const written = decodeHistory(text);
    this.#entries.keepOnly(written);
    this.#sync.beginWrite();
    if (text !== found) await historyFormat.write(client, namespace, { text, resourceVersion });
    this.#text = text;
    this.#entries.learn(written);
  }

  #learn(text: string | undefined): void {
    this.#text = text;
    const changes = this.#entries.learn(this.#decode(text));
    if (changes.length === 0) return;
    this.write((store) => {
      const entries = changes.map(({ entry, formerKey }) => {
        const own = store.take(formerKey ?? entry.key);
        return own ? merged(entry, own) : entry;
      });
      store.addAll(entries);
    });
  }

  #decode(text: string | undefined): Recorded[] {
    try {
      return decodeHistory(text);
    } catch (error) {
      this.context.log.warn("the stored history is unreadable, and will be replaced", {
        error: String(error),
      });
      return [];
    }
  }
}
