/**
 * Incremental computation. A table has rows by key, and its readers ask which keys have changed since a revision. A derived table
 * records what each of its rows has read, and recomputes only the rows that a change affects.
 *
 * ```ts
 * const pods = new Table<number>();
 * const down = new DerivedTable(pods, (service) => pods.get(service) === 0 || undefined);
 * const { revision } = down;
 * pods.put("shop/web", 0);
 * down.changedSince(revision); // Set { "shop/web" }
 * ```
 */
export { ComputedTable, DerivedTable } from "./derived.ts";
export { Cell, Index, neverSame, RowReader, type Rows, Table, untracked } from "./table.ts";
