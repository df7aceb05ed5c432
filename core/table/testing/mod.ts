import { isEqual } from "#core/equal/mod.ts";
import { ComputedTable, DerivedTable } from "../derived.ts";
import { RowReader } from "../table.ts";

/** How many rows, and how many whole values, were computed during the work. */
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

/** From now on, each derived table that is read is added to the result. */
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

/** The first row that a full recomputation does not give. */
export function wrongRow(table: Derived): { key: string; kept: unknown; computed: unknown } | undefined {
  const all =
    table instanceof ComputedTable
      ? table.rowsOf()
      : new Map(table.source.keys().map((key) => [key, table.rowOf(key)]));
  return [...all.keys(), ...table.keys()]
    .map((key) => ({ key, kept: table.get(key), computed: all.get(key) }))
    .find(({ kept, computed }) => !isEqual(kept, computed));
}
