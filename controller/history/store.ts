/*
 * Stores and queries the console's history in SQLite. The subjects of an entry are the Services, nodes and addresses that it is
 * about.
 */
import { Database } from "bun:sqlite";
import { isOverlapping } from "#core/history/mod.ts";
import { type HistoryPage, type HistoryQuery, kindsIn } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Logger } from "#k8s/mod.ts";
import { earlyMs, followMs, outagesAmong } from "./aftermath.ts";
import { completed, type Entry, subjectsOf } from "./entry.ts";
import type { UseSample } from "./forecast.ts";
import { hasSubject, newestFirst, pageOf, subjectText } from "./pages.ts";
import { groupOf, joined, narrowed, rowOf } from "./rows.ts";

/** The limits are numbers and no ages, so that a wrong clock deletes nothing. Without a volume they amount to about 10 MB. */
const limits = { lastingEntries: 200_000, memoryEntries: 5_000, memorySubjects: 60_000, useSamples: 1_000 };
/** Old entries are removed once in this many insertions. An entry with many subjects counts as several. */
const pruneEvery = 200;
/** The clocks of two controllers may differ by this much without a new era. */
const skewMs = 2_000;
/** The most entries that are read for one row, and for the search of an object's later edits. */
const readMax = 100;

/**
 * The changes of each schema version. Older files are upgraded when they are opened, so steps are only added, never
 * changed.
 */
const steps: readonly string[] = [
  `CREATE TABLE entry (
     id INTEGER PRIMARY KEY, key TEXT NOT NULL UNIQUE, at INTEGER NOT NULL, kind TEXT NOT NULL, body TEXT NOT NULL
   );
   CREATE INDEX entry_at ON entry (at);
   CREATE TABLE subject (
     entry INTEGER NOT NULL REFERENCES entry (id) ON DELETE CASCADE, name TEXT NOT NULL, PRIMARY KEY (name, entry)
   ) WITHOUT ROWID;
   CREATE INDEX subject_entry ON subject (entry);`,
  `CREATE TABLE pool_use (
     pool TEXT NOT NULL, at INTEGER NOT NULL, used INTEGER NOT NULL, PRIMARY KEY (pool, at)
   ) WITHOUT ROWID;`,
  `ALTER TABLE entry ADD COLUMN era INTEGER NOT NULL DEFAULT 0;
   ALTER TABLE entry ADD COLUMN alike TEXT;
   UPDATE entry SET alike = kind || ' ' || CAST(at / 60000 AS INTEGER) WHERE kind IN ('allocated', 'released');
   UPDATE entry SET body = json_set(body, '$.members', json((
     SELECT json_group_array(json_object('services', json_array(substr(name, 9)))) FROM subject WHERE entry = id AND name GLOB 'service:*'
   ))) WHERE body ->> 'count' > 1;
   CREATE INDEX entry_order ON entry (era, at);
   DELETE FROM subject WHERE name GLOB 'cause:*';`,
];

/** The history in SQLite: in a file that survives restarts, or in memory. */
export class HistoryStore {
  readonly #database: Database;
  readonly #kept: HistoryPage["kept"];
  /** The keys of the entries that no limit of size removes, because they are shared. */
  sharedKeys: () => readonly string[] = () => [];
  #untilPrune = 0;

  /** Throws if the file cannot be opened, is not a database, or was written by a newer release. */
  constructor(file: string | undefined, entriesMax = file ? limits.lastingEntries : limits.memoryEntries) {
    this.#kept = { entriesMax, isLasting: file !== undefined };
    this.#database = new Database(file ?? ":memory:", { create: true, strict: true });
    // If the machine crashes, the last entries may be lost, but the file stays intact.
    this.#database.exec(
      "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA foreign_keys = ON; PRAGMA busy_timeout = 1000",
    );
    // The root of a Pod is read-only, so SQLite has no folder for its temporary files.
    this.#database.exec("PRAGMA temp_store = MEMORY");
    this.#upgrade();
  }

  close(): void {
    this.#database.close();
  }

  /** Adds what this controller has seen. An entry that is known already is only completed. */
  add(entries: readonly Entry[]): void {
    this.#put(entries, (entry, known) => completed(known, entry));
  }

  /** Adds the entries of the API server. They replace this controller's own times, so that all controllers show the same. */
  addStored(entries: readonly Entry[]): void {
    this.#put(entries, completed);
    for (const { key, parts = {} } of entries)
      for (const part of Object.keys(parts)) if (part !== key) this.remove(part);
  }

  /** Replaces the entries that come from the record of incidents. Each joins the era of the entry that is nearest in time. */
  setDerived(entries: readonly Entry[]): void {
    const known = this.#database.query("SELECT key FROM entry WHERE key GLOB 'outage *'").values();
    const outdated = new Set(known.map(([key]) => String(key)));
    const added = entries.filter(({ key }) => !outdated.delete(key));
    const nearest = this.#database.query<{ era: number }, [number]>(
      `SELECT era FROM (SELECT era, max(at) AS at FROM entry WHERE at <= ?1 UNION ALL SELECT era, min(at) FROM entry WHERE at > ?1)
       WHERE at NOT NULL ORDER BY abs(at - ?1)`,
    );
    this.#database.transaction(() => {
      for (const key of outdated) this.remove(key);
      this.add(added.map((entry) => ({ ...entry, era: nearest.get(entry.at)?.era })));
    })();
  }

  remove(key: string): void {
    this.#database.query("DELETE FROM entry WHERE key = ?").run(key);
  }

  /** The era of an entry that is recorded now. If the newest entry lies in the future, the wall clock has been set back. */
  eraAt(now: WallMs): number {
    const [{ era = 0, at = now } = {}] = this.#select(`key NOT GLOB 'outage *' ${newestFirst} LIMIT 1`);
    return at > now + skewMs ? era + 1 : era;
  }

  /** The last entry that says where a layer 2 address is, or that a Service has got it. */
  lastAbout(address: string): Entry | undefined {
    const kinds = "kind IN ('allocated', 'started', 'moved', 'lost', 'returned', 'withdrawn')";
    const subject = subjectText({ is: "address", name: address });
    return this.#select(
      `${hasSubject} AND ${kinds} ORDER BY kind = 'allocated', era DESC, at DESC, id DESC LIMIT 1`,
      subject,
    )[0];
  }

  #select(condition: string, ...values: (string | number)[]): Entry[] {
    return this.#database
      .query<{ key: string; era: number; body: string }, (string | number)[]>(
        `SELECT key, era, body FROM entry WHERE ${condition}`,
      )
      .all(...values)
      .map(({ key, era, body }) => ({ ...JSON.parse(body), key, era }));
  }

  #put(entries: readonly Entry[], merge: (entry: Entry, known: Entry) => Entry): void {
    this.#database.transaction(() => {
      for (const entry of entries.slice(-this.#kept.entriesMax)) {
        const [known] = this.#select("key = ?", entry.key);
        const next = known ? merge(entry, known) : entry;
        if (next !== known) this.#insert(next);
        this.#untilPrune -= 1 + Math.floor(entry.count / 10);
      }
      if (this.#untilPrune <= 0) this.#prune();
    })();
  }

  #insert(entry: Entry): void {
    const { key, era = 0, ...body } = entry;
    // An entry only grows, so its earlier subjects stay.
    const { id } = this.#database
      .query(
        `INSERT INTO entry (key, era, at, kind, alike, body) VALUES (?1, ?2, ?3, ?4, ?5, ?6)
         ON CONFLICT (key) DO UPDATE SET era = ?2, at = ?3, kind = ?4, alike = ?5, body = ?6 RETURNING id`,
      )
      .get(key, era, entry.at, entry.kind, groupOf(entry), JSON.stringify(body)) as { id: number };
    const insert = this.#database.query("INSERT OR IGNORE INTO subject (entry, name) VALUES (?, ?)");
    for (const subject of [...entry.subjects, ...(entry.members ?? []).flatMap(subjectsOf)])
      insert.run(id, subjectText(subject));
  }

  query(query: HistoryQuery): HistoryPage {
    const { total, found } = pageOf(this.#database, query);
    const rows = found.map(({ ids, startedAt }) => {
      const entries = ids
        .slice(0, readMax)
        .map((id) => narrowed(this.#select("id = ?", id)[0] as Entry, query));
      const entry = joined(entries, ids.length - entries.length, startedAt);
      return rowOf(query.namespaces ? entry : this.#withAftermath(entry));
    });
    return { rows, total, page: query.page, pageSize: query.pageSize, kept: this.#kept };
  }

  /** Adds to an edit the outages that it has caused before the object's next edit, and whether a later edit changed the same fields. */
  #withAftermath(entry: Entry): Entry {
    const { key, era = 0, at, edit, affects } = entry;
    const [subject] = entry.subjects;
    if (!edit || !subject) return entry;
    const later = this.#select(
      `${hasSubject} AND kind IN (${editKinds}) AND (era, at, id) > (?, ?, (SELECT id FROM entry WHERE key = ?))
       ORDER BY era, at, id LIMIT ${readMax}`,
      ...[subjectText(subject), era, at, key],
    );
    const until = Math.min(at + followMs, later.find((other) => other.affects)?.at ?? Infinity);
    const following =
      "kind IN ('down', 'partly-down', 'released', 'session-down') AND at >= ? AND at < ? ORDER BY at";
    return {
      ...entry,
      outages: affects && outagesAmong(this.#select(following, at - earlyMs, until), affects),
      isChangedAgain: later.some((other) => other.edit && isOverlapping(edit, other.edit)) || undefined,
    };
  }

  /** Records how many addresses of each pool are in use now. */
  addUse(at: WallMs, uses: Iterable<{ pool: string; used: number }>): void {
    this.#database.transaction(() => {
      const insert = this.#database.query(
        "INSERT OR REPLACE INTO pool_use (pool, at, used) VALUES (?, ?, ?)",
      );
      for (const { pool, used } of uses) insert.run(pool, at, used);
      this.#database
        .query(
          "DELETE FROM pool_use WHERE at < (SELECT DISTINCT at FROM pool_use ORDER BY at DESC LIMIT 1 OFFSET ?)",
        )
        .run(limits.useSamples);
    })();
  }

  /** The samples of the pool's use, the oldest first. */
  usesOf(pool: string): UseSample[] {
    return this.#database
      .query("SELECT at, used FROM pool_use WHERE pool = ? ORDER BY at")
      .all(pool) as UseSample[];
  }

  #prune(): void {
    const { entriesMax, isLasting } = this.#kept;
    this.#untilPrune = pruneEvery;
    const removeUnshared = (condition: string, count: number): unknown =>
      this.#database
        .query(`DELETE FROM entry WHERE ${condition} AND key NOT IN (SELECT value FROM json_each(?))`)
        .run(count, JSON.stringify(this.sharedKeys()));
    removeUnshared(`id IN (SELECT id FROM entry ${newestFirst} LIMIT -1 OFFSET ?)`, entriesMax);
    if (!isLasting)
      removeUnshared(
        "id <= (SELECT entry FROM subject ORDER BY entry DESC LIMIT 1 OFFSET ?)",
        limits.memorySubjects,
      );
  }

  #upgrade(): void {
    const { user_version: version } = this.#database.query("PRAGMA user_version").get() as {
      user_version: number;
    };
    if (version > steps.length) {
      this.#database.close();
      throw new Error(`the file is of a newer release: version ${version}, known up to ${steps.length}`);
    }
    const upgrade = `${steps.slice(version).join("\n")} PRAGMA user_version = ${steps.length}`;
    if (version < steps.length) this.#database.transaction(() => this.#database.exec(upgrade))();
  }
}

const editKinds = [...kindsIn("configuration"), ...kindsIn("actions")].map((kind) => `'${kind}'`).join();

/**
 * Opens the history in the file, or in memory if there is no file or it cannot be used: the controller works without a
 * history.
 */
export function openHistory(file: string | undefined, log: Logger): HistoryStore {
  try {
    return new HistoryStore(file);
  } catch (error) {
    log.warn("the history is kept in memory only", { file, error: String(error) });
    return new HistoryStore(undefined);
  }
}
