/** @jsxImportSource hono/jsx */
import { regionLink } from "../hx.ts";
import type { Column } from "./table.tsx";

interface Sorted<Key extends string> {
  sort: Key;
  descending: boolean;
}

/** A column head that sorts; a second click reverses the order. */
export function sortedColumn<Key extends string, Plain extends Column>(
  column: Plain,
  key: Key,
  query: Sorted<Key>,
  regionId: string,
  urlOf: (sorted: Sorted<Key>) => string,
): Plain {
  const isSorted = query.sort === key;
  const url = urlOf({ sort: key, descending: isSorted && !query.descending });
  return {
    ...column,
    head: <a {...regionLink(url, regionId)}>{column.label}</a>,
    ...(isSorted ? { sorted: query.descending ? "descending" : "ascending" } : {}),
  };
}
