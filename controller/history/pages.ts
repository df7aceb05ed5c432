/** Reads one page of the history entries that match an SQL condition, the newest first. */

import type { Database } from "bun:sqlite";
import type { HistoryQuery, HistoryRow } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

interface Condition {
  readonly where: string;
  readonly values: readonly (string | number)[];
}

interface Entry {
  readonly id: number;
  readonly body: string;
}

interface Group {
  readonly count: number;
  readonly startedAt: WallMs;
}

interface Found {
  readonly total: number;
  /** The rows of the page, each with its latest entries. */
  readonly found: readonly (Partial<Group> & { readonly entries: readonly Entry[] })[];
}

type Paging = Pick<HistoryQuery, "page" | "pageSize">;

const groupMs = 60_000;
const membersMax = 10;
const isAllocation = "kind IN ('allocated', 'released')";

/** Reads a page with one row for each entry. */
export function plainPage(
  database: Database,
  { where, values }: Condition,
  { page, pageSize }: Paging,
): Found {
  const entries = database
    .query(`SELECT id, body FROM entry WHERE ${where} ORDER BY at DESC, id DESC LIMIT ? OFFSET ?`)
    .all(...values, pageSize, (page - 1) * pageSize) as Entry[];
  const { total } = database.query(`SELECT count(*) AS total FROM entry WHERE ${where}`).get(...values) as {
    total: number;
  };
  return { total, found: entries.map((entry) => ({ entries: [entry] })) };
}

/**
 * Reads a page in which the allocations of one minute share a row, as do its releases. They are stored one by one, so that it
 * stays known who had which address.
 */
export function groupedPage(
  database: Database,
  { where, values }: Condition,
  { page, pageSize }: Paging,
): Found {
  const groupOf = `at / ${groupMs} * 2 + (kind = 'released')`;
  const { total } = database
    .query(
      `SELECT count(*) FILTER (WHERE NOT ${isAllocation}) + count(DISTINCT ${groupOf}) FILTER (WHERE ${isAllocation}) AS total
       FROM entry WHERE ${where}`,
    )
    .get(...values) as { total: number };
  // Reading stops at the end of the page.
  using newest = database.prepare<{ id: number; at: WallMs; key: number | null }, (string | number)[]>(
    `SELECT id, at, iif(${isAllocation}, ${groupOf}, NULL) AS key FROM entry WHERE ${where} ORDER BY at DESC, id DESC`,
  );
  const rows = new Map<number | string, { ids: number[]; count: number; startedAt: WallMs }>();
  let endsAt = Number.NEGATIVE_INFINITY;
  for (const { id, at, key } of newest.iterate(...values)) {
    if (at < endsAt) break;
    if (!rows.has(key ?? `${id}`) && rows.size < page * pageSize)
      rows.set(key ?? `${id}`, { ids: [], count: 0, startedAt: at });
    // The last row's minute is read to its start, because groups of the page may reach that far.
    if (rows.size === page * pageSize && !Number.isFinite(endsAt)) endsAt = at - (at % groupMs);
    const row = rows.get(key ?? `${id}`);
    if (!row) continue;
    if (row.count++ < membersMax) row.ids.push(id);
    row.startedAt = at;
  }
  const entry = database.query("SELECT id, body FROM entry WHERE id = ?");
  const found = [...rows.values()]
    .slice((page - 1) * pageSize)
    .map(({ ids, ...group }) => ({ ...group, entries: ids.map((id) => entry.get(id) as Entry) }));
  return { total, found };
}

/** Combines a group's entries into one row, which has their reason if they agree on one. */
export function joined(members: readonly HistoryRow[], group: Partial<Group>): HistoryRow {
  const [first] = members as [HistoryRow];
  if (members.length === 1) return first;
  const why = members.every((one) => one.why?.code === first.why?.code) ? first.why : undefined;
  return { ...first, ...group, why, subjects: members.flatMap(({ subjects }) => subjects) };
}
