/*
 * Stores and queries the console's history in SQLite. The subjects of an entry are the Services, nodes and addresses that it is
 * about.
 */
import { Database } from "bun:sqlite";
import {
  type HistoryKind,
  type HistoryPage,
  type HistoryQuery,
  type HistoryRow,
  type HistorySubject,
  kindsIn,
} from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Logger } from "#k8s/mod.ts";
import { causeText, isChangedAgain, knowsCauses, outagesAfter } from "./aftermath.ts";
import type { UseSample } from "./forecast.ts";
import { groupedPage, joined, plainPage } from "./pages.ts";

/** An entry to record. If its key exists already, it replaces the earlier entry. */
export interface Recorded extends HistoryRow {
  key: string;
  /** The number of addresses in each report, if the entry merges the reports of several nodes. */
  parts?: Record<string, number>;
  /** The objects whose edit can have caused the entry, as `Kind/name`. `Kind/` stands for any object of that kind. */
  causes?: readonly string[];
}

/** An entry that is not built yet. */
interface Unread<Change> {
  readonly change: Change;
  build(change: Change): Recorded;
}

type HistoryLimits = Omit<HistoryPage["kept"], "isLasting">;

const lastingLimits: HistoryLimits = { entriesMax: 200_000, ageMaxMs: 90 * 86_400_000 };
/** The limits without a volume, which amount to about 10 MB. */
const memoryLimits: HistoryLimits = { entriesMax: 5_000, ageMaxMs: 7 * 86_400_000 };
const memorySubjectsMax = 60_000;

/** The most subjects that one write of an entry stores for searching. One cause may move thousands of addresses. */
const subjectsMax = 5_000;
/** The most subjects that a row shows. */
export const subjectsShownMax = 20;
/** A forecast uses samples of this period. */
const useMaxMs = 14 * 86_400_000;
/** Old entries are removed once in this many insertions. An entry with many subjects counts as several. */
const pruneEvery = 200;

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
];

/** The history in SQLite: in a file that survives restarts, or in memory. */
export class HistoryStore {
  readonly #database: Database;
  readonly #kept: HistoryPage["kept"];
  /** The keys of the entries that no limit of size removes, because they are shared. */
  sharedKeys: () => readonly string[] = () => [];
  #untilPrune = 0;
  /** The entries of {@link addWhenRead} that are not stored yet, the oldest first. */
  #unread: Unread<unknown>[] = [];

  /** Throws if the file cannot be opened, is not a database, or was written by a newer release. */
  constructor(file: string | undefined, limits = file === undefined ? memoryLimits : lastingLimits) {
    this.#kept = { ...limits, isLasting: file !== undefined };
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

  add(entry: Recorded): void {
    this.addAll([entry]);
  }

  /** Adds entries, the oldest first, in one transaction. Entries that the limit would remove at once are left out. */
  addAll(entries: readonly Recorded[]): void {
    this.#database.transaction(() => {
      for (const entry of entries.slice(-this.#kept.entriesMax)) this.#insert(entry);
      for (const { subjects } of entries) this.#untilPrune -= 1 + Math.floor(subjects.length / 20);
      const last = entries.at(-1);
      if (last && this.#untilPrune <= 0) this.#prune(last.at);
    })();
  }

  /**
   * Adds a burst of entries with new keys. In memory they are built and stored only when the history is read, which in most
   * clusters never happens. A file gets them at once.
   */
  addWhenRead<Change>(changes: readonly Change[], build: (change: Change) => Recorded): void {
    const entries = changes.map((change) => ({ change, build }));
    this.#unread = this.#unread.concat(entries).slice(-this.#kept.entriesMax);
    if (this.#kept.isLasting) this.#addUnread();
  }

  #addUnread(): void {
    if (this.#unread.length > 0)
      this.addAll(this.#unread.splice(0).map(({ change, build }) => build(change)));
  }

  #insert({ key, causes = [], ...row }: Recorded): void {
    const body = JSON.stringify({ ...row, subjects: row.subjects.slice(0, subjectsShownMax) });
    // An entry only grows, so its earlier subjects stay.
    const { id } = this.#database
      .query(
        `INSERT INTO entry (key, at, kind, body) VALUES (?, ?, ?, ?)
         ON CONFLICT (key) DO UPDATE SET at = excluded.at, kind = excluded.kind, body = excluded.body RETURNING id`,
      )
      .get(key, row.at, row.kind, body) as { id: number };
    const insert = this.#database.query("INSERT OR IGNORE INTO subject (entry, name) VALUES (?, ?)");
    for (const subject of row.subjects.slice(0, subjectsMax)) insert.run(id, subjectText(subject));
    for (const cause of causes.slice(0, subjectsMax)) insert.run(id, causeText(cause));
    if (row.edit) insert.run(id, knowsCauses);
  }

  /** Removes an entry, and returns it with the subjects that a row shows. */
  take(key: string): Recorded | undefined {
    const found = this.#database.query("DELETE FROM entry WHERE key = ? RETURNING body").get(key);
    return found ? { key, ...JSON.parse((found as { body: string }).body) } : undefined;
  }

  /** Replaces the entries about outages. Their source is the record of incidents, where they still change. */
  setOutages(entries: readonly Recorded[]): void {
    const stored = this.#database.query("SELECT key FROM entry WHERE key GLOB 'outage *'").values();
    const outdated = new Set(stored.map(([key]) => String(key)));
    this.#database.transaction(() => {
      for (const entry of entries) if (!outdated.delete(entry.key)) this.#insert(entry);
      for (const key of outdated) this.#database.query("DELETE FROM entry WHERE key = ?").run(key);
    })();
  }

  query(query: HistoryQuery): HistoryPage {
    this.#addUnread();
    const { search, group, subject, node, namespaces, since = 0, until, page, pageSize } = query;
    const kinds = kindsIn(group);
    const conditions = ["at >= ?", `kind IN (${kinds.map(() => "?").join()})`];
    const values: (string | number)[] = [since, ...kinds];
    if (until !== undefined) {
      conditions.push("at < ?");
      values.push(until);
    }
    for (const one of [subject, node && ({ is: "node", name: node } as const)]) {
      if (!one) continue;
      conditions.push("id IN (SELECT entry FROM subject WHERE name = ?)");
      values.push(subjectText(one));
    }
    if (namespaces) {
      conditions.push(`id IN (SELECT entry FROM subject WHERE ${ownServices(namespaces)})`);
      values.push(...namespaces.flatMap(servicesOf));
    }
    const wanted = search.trim().toLowerCase();
    if (wanted !== "") {
      // Otherwise the result would tell a tenant the names that `#own` removes.
      const isShown = namespaces
        ? `${ownServices(namespaces)} OR name GLOB 'node:*' OR name GLOB 'address:*' AND
           (SELECT body ->> 'count' FROM entry AS found WHERE found.id = subject.entry) = 1`
        : "name NOT GLOB 'cause:*'";
      conditions.push(`id IN (SELECT entry FROM subject WHERE instr(name, ?) > 0 AND (${isShown}))`);
      values.push(wanted, ...(namespaces ?? []).flatMap(servicesOf));
    }
    const where = conditions.join(" AND ");
    const { total, found } = (query.isGrouped ? groupedPage : plainPage)(
      this.#database,
      { where, values },
      query,
    );
    const rows = found.map(({ entries, ...group }) =>
      joined(
        entries.map(({ id, body }) => {
          const row = JSON.parse(body) as HistoryRow;
          return namespaces ? this.#own(id, row, namespaces) : this.#withAftermath(id, row);
        }),
        group,
      ),
    );
    return { rows, total, page, pageSize, kept: this.#kept };
  }

  #withAftermath(id: number, row: HistoryRow): HistoryRow {
    const {
      edit,
      subjects: [subject],
    } = row;
    if (!edit || !subject) return row;
    const isChanged = isChangedAgain(this.#database, id, subjectText(subject), edit);
    return {
      ...row,
      outages: outagesAfter(this.#database, id, row.at, subjectText(subject), edit),
      isChangedAgain: isChanged || undefined,
    };
  }

  /** The entry reduced to the Services of those namespaces. */
  #own(id: number, { user: _, manager: __, ...row }: HistoryRow, namespaces: readonly string[]): HistoryRow {
    const own = this.#database
      .query(`SELECT name FROM subject WHERE entry = ? AND ${ownServices(namespaces)}`)
      .all(id, ...namespaces.flatMap(servicesOf)) as { name: string }[];
    const subjects = own.map(({ name }) => ({ is: "service", name: name.slice("service:".length) }) as const);
    const isAlone = row.count === 1;
    return {
      ...{ ...row, count: subjects.length },
      subjects: [
        ...subjects.slice(0, subjectsShownMax),
        ...row.subjects.filter(({ is }) => is === "node" || (is === "address" && isAlone)),
      ],
    };
  }

  /** The latest entries of a kind since that time, for merging the reports of several nodes about one cause. */
  recent(kind: HistoryKind, since: WallMs): Recorded[] {
    const found = this.#database
      .query("SELECT key, body FROM entry WHERE at >= ? AND kind = ? ORDER BY at DESC LIMIT 20")
      .all(since, kind) as { key: string; body: string }[];
    return found.map(({ key, body }) => ({ key, ...(JSON.parse(body) as Omit<Recorded, "key">) }));
  }

  /** Records how many addresses of each pool are in use now. */
  addUse(at: WallMs, uses: Iterable<{ pool: string; used: number }>): void {
    this.#database.transaction(() => {
      const insert = this.#database.query(
        "INSERT OR REPLACE INTO pool_use (pool, at, used) VALUES (?, ?, ?)",
      );
      for (const { pool, used } of uses) insert.run(pool, at, used);
      this.#database.query("DELETE FROM pool_use WHERE at < ?").run(at - useMaxMs);
    })();
  }

  /** The samples of the pool's use, the oldest first. */
  usesOf(pool: string): UseSample[] {
    return this.#database
      .query("SELECT at, used FROM pool_use WHERE pool = ? ORDER BY at")
      .all(pool) as UseSample[];
  }

  #prune(now: WallMs): void {
    const { entriesMax, ageMaxMs, isLasting } = this.#kept;
    this.#untilPrune = pruneEvery;
    this.#database.query("DELETE FROM entry WHERE at < ?").run(now - ageMaxMs);
    const removeUnshared = (condition: string, count: number): unknown =>
      this.#database
        .query(`DELETE FROM entry WHERE ${condition} AND key NOT IN (SELECT value FROM json_each(?))`)
        .run(count, JSON.stringify(this.sharedKeys()));
    removeUnshared("id IN (SELECT id FROM entry ORDER BY at DESC, id DESC LIMIT -1 OFFSET ?)", entriesMax);
    if (!isLasting)
      removeUnshared(
        "id <= (SELECT entry FROM subject ORDER BY entry DESC LIMIT 1 OFFSET ?)",
        memorySubjectsMax,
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
    for (const [index, step] of steps.entries()) {
      if (index < version) continue;
      this.#database.transaction(() => {
        this.#database.exec(step);
        this.#database.exec(`PRAGMA user_version = ${index + 1}`);
      })();
    }
  }
}

/** Service names are sorted in the index: a range covers all Services of a namespace. */
function ownServices(namespaces: readonly string[]): string {
  return `(${namespaces.map(() => "(name >= ? AND name < ?)").join(" OR ") || "FALSE"})`;
}

/**
 * Returns the key range of a namespace's Services, such as "service:shop/" to "service:shop0". The 0 follows the slash
 * in ASCII.
 */
function servicesOf(namespace: string): [string, string] {
  return [`service:${namespace}/`, `service:${namespace}0`];
}

function subjectText({ is, name }: HistorySubject): string {
  return `${is}:${name}`.toLowerCase();
}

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
