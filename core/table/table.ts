/*
 * Tables of rows by key that remember their changes, and the tracking of reads that tells a derived table what to recompute.
 *
 * A table does not know its readers. It keeps the keys of its recent changes, and each reader keeps the revision that it has
 * seen. A write therefore notifies nobody, and a reader that is dropped, such as a prediction, leaves nothing behind.
 */
import { isEqual } from "#core/equal/mod.ts";

/** A table remembers as many changed keys as it has rows, plus this number. */
const spareChanges = 512;
/** If more rows than this have read the same key, all rows are assumed to depend on it. That limits the memory for dependencies. */
const dependentRowsMax = 256;

/** This counter grows with each change of a table that is not derived. */
let changeCount = 0;
/** The reader and the row that are being computed. Each read of a table is recorded as their dependency. */
let reading: { readonly reader: RowReader; readonly key: string } | undefined;

/** A comparison for a table whose rows stand for more data than they hold, so that each `put` is a change. */
export function neverSame(): boolean {
  return false;
}

/** A table without the methods that write. */
export type Rows<Row> = Omit<Table<Row>, "put" | "touch" | "replace">;

/** A map from keys to rows that can tell which keys have changed since a revision. Writing an equal row is no change. */
export class Table<Row> {
  protected readonly rows = new Map<string, Row>();
  protected readonly isDerived: boolean = false;
  #revision = 0;
  /** The keys and revisions of the changes after the revision `#forgotten`, the oldest first. */
  #changedKeys: string[] = [];
  #changedAt: number[] = [];
  #forgotten = 0;

  /** `isSame` may ignore fields, such as counters. Their new values are then stored, but do not count as a change. */
  constructor(private readonly isSame: (a: NoInfer<Row>, b: NoInfer<Row>) => boolean = isEqual) {}

  /** Stores the row, or deletes it if `row` is undefined. Returns whether that was a change. */
  put(key: string, row: Row | undefined): boolean {
    const before = this.rows.get(key);
    const isSame = before === undefined || row === undefined ? before === row : this.isSame(before, row);
    if (row === undefined) this.rows.delete(key);
    else if (!isSame || this.isSame !== isEqual) this.rows.set(key, row);
    if (!isSame) this.touch(key);
    return !isSame;
  }

  replace(all: ReadonlyMap<string, Row | undefined>): void {
    for (const key of this.rows.keys()) if (!all.has(key)) this.put(key, undefined);
    for (const [key, row] of all) this.put(key, row);
  }

  /** Records a change of a row that was modified in place. */
  touch(key: string): void {
    if (!this.isDerived) changeCount++;
    this.#changedKeys.push(key);
    this.#changedAt.push(++this.#revision);
    const kept = this.rows.size + spareChanges;
    if (this.#changedKeys.length > 1.5 * kept) this.#keepLast(kept);
  }

  #keepLast(count: number): void {
    const last = new Map(this.#changedKeys.map((key, index) => [key, this.#changedAt[index] as number]));
    const changes = [...last].sort((a, b) => a[1] - b[1]);
    this.#forgotten = changes.splice(0, changes.length - count).at(-1)?.[1] ?? this.#forgotten;
    this.#changedKeys = changes.map(([key]) => key);
    this.#changedAt = changes.map(([, revision]) => revision);
  }

  get revision(): number {
    this.refresh();
    return this.#revision;
  }

  /** The keys of new, changed and deleted rows. The result is undefined if the revision is too old, so any row may have changed. */
  changedSince(revision: number): Set<string> | undefined {
    this.refresh();
    if (revision < this.#forgotten) return undefined;
    return new Set(this.#changedKeys.slice(this.#changedAt.findLastIndex((at) => at <= revision) + 1));
  }

  /** A derived table brings its rows up to date here. */
  refresh(): void {}

  get(key: string): Row | undefined {
    return this.#read(key).get(key);
  }

  has(key: string): boolean {
    return this.#read(key).has(key);
  }

  get size(): number {
    return this.#read().size;
  }

  keys(): MapIterator<string> {
    return this.#read().keys();
  }

  values(): MapIterator<Row> {
    return this.#read().values();
  }

  [Symbol.iterator](): MapIterator<[string, Row]> {
    return this.#read().entries();
  }

  #read(key?: string): Map<string, Row> {
    this.refresh();
    reading?.reader.note(this, key, reading.key);
    return this.rows;
  }
}

/** A single value whose reads and changes are tracked like those of a table's row. */
export class Cell<Value> {
  readonly #table: Table<Value>;

  constructor(value: Value, isSame?: (a: Value, b: Value) => boolean) {
    this.#table = new Table<Value>(isSame);
    this.set(value);
  }

  get(): Value {
    return this.#table.get("") as Value;
  }

  set(value: Value): void {
    this.#table.put("", value);
  }
}

/**
 * Tracks reads of data that is modified in place, such as an index by address. The data's owner calls `changed`, and also touches
 * the table rows that the change concerns. A row of a `DerivedTable` therefore does not depend on the index, and any other reader
 * depends on it as a whole.
 */
export class Index {
  readonly #table = new Table<never>();

  changed(): void {
    this.#table.touch("");
  }

  read<Data>(data: Data): Data {
    if (reading && !reading.reader.keys) this.#table.has("");
    return data;
  }
}

/** What a reader has read from one table. */
interface Dependencies {
  revision: number;
  /** Whether rows have read the row with their own key. These common reads need no entry in `readers`. */
  isJoined: boolean;
  /** The rows that have read each key. The key undefined stands for the whole table. */
  readonly readers: Map<string | undefined, Set<string> | "all">;
}

/**
 * Records which rows of other tables the computation for each key reads, and finds the keys whose results are out of date.
 * Without a table of `keys`, its only key is "".
 */
export class RowReader {
  readonly #dependencies = new Map<Rows<unknown>, Dependencies>();
  readonly #stale = new Set<string>();
  #checkedAtChange = -1;

  /** `known` returns the keys for which the caller has results. */
  constructor(
    readonly keys?: Rows<unknown>,
    private readonly known: () => Iterable<string> = () => [],
  ) {
    if (keys) this.#dependencies.set(keys, { revision: -1, isJoined: true, readers: new Map() });
    else this.#stale.add("");
  }

  /** The keys whose results are out of date. A key stays in this set until it is passed to {@link read}. */
  stale(): ReadonlySet<string> {
    if (this.#checkedAtChange === changeCount) return this.#stale;
    untracked(() => {
      for (const [table, dependencies] of this.#dependencies)
        if ((this.keys || this.#stale.size === 0) && table.revision !== dependencies.revision)
          this.#follow(table, dependencies);
    });
    this.#checkedAtChange = changeCount;
    return this.#stale;
  }

  /** Runs the computation for one key, and records what it reads. */
  read<Result>(key: string, compute: (key: string) => Result): Result {
    const outer = reading;
    if (!this.keys) this.#dependencies.clear();
    reading = { reader: this, key };
    try {
      const result = compute(key);
      this.#stale.delete(key);
      return result;
    } finally {
      reading = outer;
    }
  }

  note(table: Rows<unknown>, key: string | undefined, by: string): void {
    let dependencies = this.#dependencies.get(table);
    if (!dependencies) {
      dependencies = { revision: table.revision, isJoined: false, readers: new Map() };
      this.#dependencies.set(table, dependencies);
    }
    if (key === by || !this.keys) dependencies.isJoined = true;
    else {
      const rows = dependencies.readers.get(key) ?? new Set<string>();
      if (rows !== "all") dependencies.readers.set(key, rows.size < dependentRowsMax ? rows.add(by) : "all");
    }
  }

  #follow(table: Rows<unknown>, dependencies: Dependencies): void {
    const changed = this.keys && table.changedSince(dependencies.revision);
    const affected = dependencies.isJoined ? [changed ?? ("all" as const)] : [];
    dependencies.revision = table.revision;
    for (const [key, rows] of dependencies.readers) {
      if (key !== undefined && changed?.has(key) === false) continue;
      affected.push(rows);
      dependencies.readers.delete(key);
    }
    if (!dependencies.isJoined && dependencies.readers.size === 0) this.#dependencies.delete(table);
    for (const keys of affected.includes("all") ? [this.keys?.keys() ?? [""], this.known()] : affected)
      for (const key of keys) this.#stale.add(key);
  }
}

/** Runs `read` without recording its reads as dependencies of the row that is being computed. */
export function untracked<Result>(read: () => Result): Result {
  const outer = reading;
  reading = undefined;
  try {
    return read();
  } finally {
    reading = outer;
  }
}
