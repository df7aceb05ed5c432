/*
 * A table does not know its readers. It keeps the keys of its recent changes, and each reader keeps the revision that it has seen.
 * So a write costs nothing but itself, and a reader that is dropped, such as a prediction, leaves nothing behind.
 */
import { isEqual } from "#core/equal/mod.ts";

/** A table remembers so many changed keys more than it has rows. */
const spareChanges = 512;
/** If more rows have read the same thing, all are taken to have read it. That keeps the notes small. */
const notedRowsMax = 256;

/** Grows with each change of a table that is not derived. */
let changeCount = 0;
/** Whose reads are being noted. */
let reading: { readonly reader: RowReader; readonly key: string } | undefined;

/** For a table whose rows stand for more than they hold, so that each `put` is a change. */
export function neverSame(): boolean {
  return false;
}

export type Rows<Row> = Omit<Table<Row>, "put" | "touch" | "replace">;

export class Table<Row> {
  protected readonly rows = new Map<string, Row>();
  protected readonly isDerived: boolean = false;
  #revision = 0;
  /** The changes after `#forgotten`, the oldest first. */
  #changedKeys: string[] = [];
  #changedAt: number[] = [];
  #forgotten = 0;

  /** `isSame` may ignore fields, such as counters. They are then stored, but are no change. */
  constructor(private readonly isSame: (a: NoInfer<Row>, b: NoInfer<Row>) => boolean = isEqual) {}

  /** Undefined deletes the row. True if that was a change. */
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

  /** For a row that was changed in place. */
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

  /** The keys of new, changed and deleted rows. Undefined if that revision is too old: any row may have changed. */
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

/** A table of one row. */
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
 * Stands for data that is changed in place, such as an index by address. Its owner also touches the rows that a change concerns.
 * So a derived row need not follow it, and any other reader follows it as a whole.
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

interface Notes {
  revision: number;
  /** Rows have read the row with their own key. */
  isJoined: boolean;
  /** By the key that was read, or undefined for the whole table: the rows that did. */
  readonly readers: Map<string | undefined, Set<string> | "all">;
}

/** Notes what is read for each key of a table, and finds the keys to read again. Without a table its only key is "". */
export class RowReader {
  readonly #notes = new Map<Rows<unknown>, Notes>();
  readonly #stale = new Set<string>();
  #lookedAt = -1;

  /** `known`: the keys that the caller has results for. */
  constructor(
    readonly keys?: Rows<unknown>,
    private readonly known: () => Iterable<string> = () => [],
  ) {
    if (keys) this.#notes.set(keys, { revision: -1, isJoined: true, readers: new Map() });
    else this.#stale.add("");
  }

  /** A key stays in it until it is read again. */
  stale(): ReadonlySet<string> {
    if (this.#lookedAt === changeCount) return this.#stale;
    untracked(() => {
      for (const [table, notes] of this.#notes)
        if ((this.keys || this.#stale.size === 0) && table.revision !== notes.revision)
          this.#follow(table, notes);
    });
    this.#lookedAt = changeCount;
    return this.#stale;
  }

  read<Result>(key: string, compute: (key: string) => Result): Result {
    const outer = reading;
    if (!this.keys) this.#notes.clear();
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
    let notes = this.#notes.get(table);
    if (!notes) {
      notes = { revision: table.revision, isJoined: false, readers: new Map() };
      this.#notes.set(table, notes);
    }
    if (key === by || !this.keys) notes.isJoined = true;
    else {
      const rows = notes.readers.get(key) ?? new Set<string>();
      if (rows !== "all") notes.readers.set(key, rows.size < notedRowsMax ? rows.add(by) : "all");
    }
  }

  #follow(table: Rows<unknown>, notes: Notes): void {
    const changed = this.keys && table.changedSince(notes.revision);
    const affected = notes.isJoined ? [changed ?? ("all" as const)] : [];
    notes.revision = table.revision;
    for (const [key, rows] of notes.readers) {
      if (key !== undefined && changed?.has(key) === false) continue;
      affected.push(rows);
      notes.readers.delete(key);
    }
    if (!notes.isJoined && notes.readers.size === 0) this.#notes.delete(table);
    for (const keys of affected.includes("all") ? [this.keys?.keys() ?? [""], this.known()] : affected)
      for (const key of keys) this.#stale.add(key);
  }
}

export function untracked<Result>(read: () => Result): Result {
  const outer = reading;
  reading = undefined;
  try {
    return read();
  } finally {
    reading = outer;
  }
}
