/** Helpers for tests that count and verify the work of derived tables. */
import { isEqual } from "#core/equal/mod.ts";
import { ComputedTable, DerivedTable } from "../derived.ts";
import { RowReader } from "../table.ts";

/** Counts how many rows, and how many whole values, are computed while `work` runs. */
export function countWork(work: () => void): { rows: number; values: number } {
  const counts = { rows: 0, values: 0 };
  const { read } = RowReader.prototype;
  RowReader.prototype.read = function <Result>(
    this: RowReader,
    key: string,
    compute: (key: string) => Result,
  ) {
    counts[this.keys ? "rows" : "values"]++;
    return read.call(this, key, compute) as Result;
  };
  try {
    work();
  } finally {
    RowReader.prototype.read = read;
  }
  return counts;
}

type Derived = DerivedTable<unknown> | ComputedTable<unknown>;

/** Returns a set to which each derived table is added when it is read from now on. */
export function collectDerivedTables(): Set<Derived> {
  const tables = new Set<Derived>();
  for (const { prototype } of [DerivedTable, ComputedTable]) {
    const { refresh } = prototype;
    prototype.refresh = function (this: Derived): void {
      tables.add(this);
      refresh.call(this);
    };
  }
  return tables;
}

/** Returns the first row that differs from a full recomputation of the table. */
export function wrongRow(table: Derived): { key: string; kept: unknown; computed: unknown } | undefined {
  const all =
    table instanceof ComputedTable
      ? table.rowsOf()
      : new Map(table.source.keys().map((key) => [key, table.rowOf(key)]));
  return [...all.keys(), ...table.keys()]
    .map((key) => ({ key, kept: table.get(key), computed: all.get(key) }))
    .find(({ kept, computed }) => !isEqual(kept, computed));
}
