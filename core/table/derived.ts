/** Tables that are functions of other tables. They compute when they are read, so they cost nothing while nobody looks. */
import { RowReader, type Rows, Table } from "./table.ts";

/** A row for each key of `source` for which `rowOf` has one. */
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

  /** The rows for which `countedBy` gives that value. */
  count(value: unknown): number {
    return this.size === 0 ? 0 : (this.#counts.get(value) ?? 0);
  }

  #count(row: Row | undefined, step: number): void {
    if (row === undefined || !this.countedBy) return;
    const value = this.countedBy(row);
    this.#counts.set(value, (this.#counts.get(value) ?? 0) + step);
  }
}

/** All rows come from one function. Its readers still see only the rows that differ. */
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
