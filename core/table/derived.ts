/** Tables that are functions of other tables. They compute only when they are read, so a table without readers costs nothing. */
import { RowReader, type Rows, Table } from "./table.ts";

/**
 * A table with the row `rowOf(key)` for each key of `source`, unless that is undefined. A row is recomputed only when something
 * that it has read changes.
 */
export class DerivedTable<Row> extends Table<Row> {
  protected override readonly isDerived = true;
  readonly #reader: RowReader;
  readonly #counts = new Map<unknown, number>();

  constructor(
    readonly source: Rows<unknown>,
    readonly rowOf: (key: string) => Row | undefined,
    private readonly countedBy?: (row: Row) => unknown,
  ) {
    super();
    this.#reader = new RowReader(source, () => this.rows.keys());
  }

  override refresh(): void {
    const stale = this.#reader.stale();
    if (stale.size === 0) return;
    const compute = (key: string): Row | undefined => (this.source.has(key) ? this.rowOf(key) : undefined);
    for (const key of stale) {
      const row = this.#reader.read(key, compute);
      this.#count(this.rows.get(key), -1);
      this.#count(row, 1);
      this.put(key, row);
    }
  }

  /** The number of rows for which `countedBy` returns this value. */
  count(value: unknown): number {
    return this.size === 0 ? 0 : (this.#counts.get(value) ?? 0);
  }

  #count(row: Row | undefined, step: number): void {
    if (row === undefined || !this.countedBy) return;
    const value = this.countedBy(row);
    this.#counts.set(value, (this.#counts.get(value) ?? 0) + step);
  }
}

/** A table whose rows all come from one call of `rowsOf`. Its readers still see only the rows that differ as changed. */
export class ComputedTable<Row> extends Table<Row> {
  protected override readonly isDerived = true;
  readonly #reader = new RowReader();

  constructor(readonly rowsOf: () => ReadonlyMap<string, Row>) {
    super();
  }

  override refresh(): void {
    if (this.#reader.stale().size > 0) this.replace(this.#reader.read("", this.rowsOf));
  }
}
