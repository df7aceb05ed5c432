/** Finds one page of the history's entries that match a query, the newest first. */

import type { Database } from "bun:sqlite";
import { type HistoryQuery, type HistorySubject, kindsIn } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

export const newestFirst = "ORDER BY era DESC, at DESC, id DESC";
export const hasSubject = "id IN (SELECT entry FROM subject WHERE name = ?)";
/** No group is longer than this. */
const groupMaxMs = 60_000;

/** One row of a page: the ids of its entries, the newest first, and the time of the oldest. */
interface Found {
  readonly ids: number[];
  startedAt: WallMs;
}

export function pageOf(database: Database, query: HistoryQuery): { total: number; found: Found[] } {
  const { page, pageSize, isGrouped } = query;
  const { where, values } = conditionOf(query);
  const row = isGrouped ? "coalesce(alike, id)" : "id";
  const { total } = database
    .query(`SELECT count(${isGrouped ? `DISTINCT ${row}` : "*"}) AS total FROM entry WHERE ${where}`)
    .get(...values) as { total: number };
  using newest = database.prepare<{ id: number; at: WallMs; row: string | number }, (string | number)[]>(
    `SELECT id, at, ${row} AS row FROM entry WHERE ${where} ${newestFirst}`,
  );
  const rows = new Map<string | number, Found>();
  let endsAt = -Infinity;
  for (const { id, at, row } of newest.iterate(...values)) {
    if (at < endsAt) break;
    if (rows.size < page * pageSize) rows.getOrInsert(row, { ids: [], startedAt: at });
    // The groups of the page may reach back beyond its last row.
    else if (endsAt === -Infinity) endsAt = isGrouped ? at - groupMaxMs : Infinity;
    const found = rows.get(row);
    found?.ids.push(id);
    if (found) found.startedAt = at;
  }
  return { total, found: [...rows.values()].slice((page - 1) * pageSize) };
}

function conditionOf(query: HistoryQuery): { where: string; values: (string | number)[] } {
  const { search, titledKinds = [], group, subject, node, namespaces, since, until } = query;
  const [conditions, values]: [string[], (string | number)[]] = [[], []];
  const demand = (condition: string, ...parameters: (string | number)[]): void => {
    conditions.push(condition);
    values.push(...parameters);
  };
  demand("kind IN (SELECT value FROM json_each(?))", JSON.stringify(kindsIn(group)));
  if (since) demand("at >= ?", since);
  if (until) demand("at < ?", until);
  if (subject) demand(hasSubject, subjectText(subject));
  if (node) demand(hasSubject, subjectText({ is: "node", name: node }));
  const ranges = namespaces?.flatMap(servicesOf) ?? [];
  if (namespaces) demand(`id IN (SELECT entry FROM subject WHERE ${ownServices(namespaces)})`, ...ranges);
  const wanted = search.trim().toLowerCase();
  if (wanted !== "") {
    // Otherwise the number of results would tell a tenant the names that it may not see.
    const isShown = namespaces
      ? `${ownServices(namespaces)} OR name GLOB 'node:*' OR name GLOB 'address:*' AND
         (SELECT body ->> 'count' FROM entry AS found WHERE found.id = subject.entry) = 1`
      : "TRUE";
    const kinds = kindsIn("all").filter(
      (kind) => titledKinds.includes(kind) || kind.replaceAll("-", " ").includes(wanted),
    );
    // A tenant does not see who has made a change.
    const author = namespaces ? "''" : "lower(concat_ws(' ', body ->> 'user', body ->> 'manager'))";
    demand(
      `(id IN (SELECT entry FROM subject WHERE instr(name, ?) > 0 AND (${isShown}))
        OR kind IN (SELECT value FROM json_each(?)) OR instr(${author}, ?) > 0)`,
      ...[wanted, ...ranges, JSON.stringify(kinds), wanted],
    );
  }
  return { where: conditions.join(" AND "), values };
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

export function subjectText({ is, name }: HistorySubject): string {
  return `${is}:${name}`.toLowerCase();
}
