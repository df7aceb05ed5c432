/**
 * The lists in a speaker's report that grow with the number of Services. The speaker keeps them as tables, and sends the
 * controller only the rows that have changed. The list `proofs` has the results of the delivery check.
 *
 * The delivery check tests whether a node delivers a Service's traffic to a Pod.
 */
import type { Rows } from "#core/table/mod.ts";
import type { SpeakerState } from "./shapes/mod.ts";

export const reportLists = ["addresses", "announcements", "routes", "history", "moves", "proofs"] as const;
export type ReportList = (typeof reportLists)[number];
export type ReportRow<Name extends ReportList> = NonNullable<SpeakerState[Name]>[number];
/** The rows of some or all of these lists. */
export type ReportLists = { [Name in ReportList]?: ReportRow<Name>[] };
/** The speaker's tables, each with the name of the list that it feeds. Several tables may feed one list. */
export type ReportTables = readonly {
  [Name in ReportList]: readonly [Name, Rows<ReportRow<Name>>];
}[ReportList][];

/** The key that identifies a row within each list. */
export const rowKeys: { readonly [Name in ReportList]: (row: ReportRow<Name>) => string } = {
  addresses: ({ address }) => address,
  announcements: ({ address }) => address,
  routes: ({ prefix }) => prefix,
  history: ({ id }) => String(id),
  moves: ({ at, address, from, to }) => `${at} ${address} ${from} ${to}`,
  proofs: ({ service, address }) => `${service} ${address}`,
};

/** Builds the lists from the tables. `keys` can limit each table, by its position, to some of its rows. */
export function listsIn(
  tables: ReportTables,
  keys: readonly (Iterable<string> | undefined)[] = [],
): ReportLists {
  const rows: Record<string, object[]> = {};
  for (const [index, [list, table]] of tables.entries())
    rows[list] = [
      ...(rows[list] ?? []),
      ...[...(keys[index] ?? table.keys())].flatMap<object>((key) => table.get(key) ?? []),
    ];
  const lists: ReportLists = rows;
  lists.history?.sort((a, b) => b.id - a.id);
  lists.moves?.sort((a, b) => b.at - a.at);
  return lists;
}
