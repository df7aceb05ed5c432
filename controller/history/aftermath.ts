/*
 * Finds in the history what followed an edit of the configuration: the outages that it may have caused, and later edits of the
 * same fields. The console shows them next to the edit.
 */
import type { Database } from "bun:sqlite";
import { type Edit, isOverlapping } from "#core/history/mod.ts";
import { type HistoryRow, kindsIn } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

/** An outage can follow an edit within this time, which is longer than the usual BGP hold time of 90 s. */
const followMs = 120_000;
/** If any object of a kind can be the cause, as with a deleted advertisement, the outage must follow within this time. */
const atOnceMs = 5_000;
/** A speaker may act on a change before the controller has seen it. */
const earlyMs = 250;
/** The objects of one `kubectl apply` share what follows them. */
const togetherMs = 1_000;
const laterMax = 50;
const subjectsMax = 4;

const editKinds = [...kindsIn("configuration"), ...kindsIn("actions")].map((kind) => `'${kind}'`).join();

/** The search term under which an entry is stored if this `Kind/name` may have caused it. */
export function causeText(object: string): string {
  return `cause:${object}`.toLowerCase();
}

/** The search term of every edit that was recorded by 0.5.0 or later. Earlier releases recorded no causes. */
export const knowsCauses = "cause:";

/** A condition on entries, and the time of the edit that ends the search. */
interface Search {
  readonly where: string;
  readonly values: readonly (string | number)[];
  readonly next: WallMs | null;
}

/** Selects the entries that have the edited object among their causes, up to its next edit. */
function byCause(database: Database, at: WallMs, subject: string, { object }: Edit): Search {
  const { next } = database
    .query(
      `SELECT min(at) AS next FROM subject JOIN entry ON id = entry WHERE name = ? AND at > ? AND at < ? AND kind IN (${editKinds})`,
    )
    .get(subject, at, at + followMs) as Pick<Search, "next">;
  const name = object.namespace === undefined ? object.name : `${object.namespace}/${object.name}`;
  const where = "EXISTS (SELECT 1 FROM subject WHERE entry = id AND (name = ? OR name = ? AND at < ?))";
  return {
    where,
    values: [causeText(`${object.kind}/${name}`), causeText(`${object.kind}/`), at + atOnceMs],
    next,
  };
}

/** Selects all outages up to the next edit of any object. A deleted Service is no outage. */
function byTime(database: Database, at: WallMs): Search {
  const { next } = database
    .query(`SELECT min(at) AS next FROM entry WHERE at > ? AND at < ? AND kind IN (${editKinds})`)
    .get(at + togetherMs, at + followMs) as Pick<Search, "next">;
  const where = `kind IN ('lost', 'conflict', 'session-down')
    OR kind = 'released' AND body -> 'why' IS NOT NULL
    OR kind = 'withdrawn' AND EXISTS (SELECT 1 FROM subject WHERE entry = id AND name GLOB 'service:*')`;
  return { where, values: [], next };
}

/** The outages within two minutes after the edit that it may have caused, summarised by kind. */
export function outagesAfter(
  database: Database,
  id: number,
  at: WallMs,
  subject: string,
  edit: Edit,
): HistoryRow["outages"] {
  const hasCauses = database.query("SELECT 1 FROM subject WHERE name = ? AND entry = ?").get(knowsCauses, id);
  const { where, values, next } = hasCauses ? byCause(database, at, subject, edit) : byTime(database, at);
  const found = database
    .query(
      `SELECT body, min(at) AS first, sum(body ->> 'count') AS count FROM entry
       WHERE at >= ? AND at < ? AND (${where}) GROUP BY kind ORDER BY first`,
    )
    .all(at - earlyMs, (next ?? at + followMs) - earlyMs, ...values) as { body: string; count: number }[];
  if (found.length === 0) return undefined;
  return found.map(({ body, count }) => {
    const { kind, at, subjects, why, text } = JSON.parse(body) as HistoryRow;
    const shown = subjects.filter(({ is }) => is === "service" || is === "peer").slice(0, subjectsMax);
    return { kind, at, count, subjects: shown, why, text };
  });
}

/** Whether a later entry about the same subject changed one of the same fields. */
export function isChangedAgain(database: Database, id: number, subject: string, edit: Edit): boolean {
  const later = database
    .query(
      `SELECT body FROM subject JOIN entry ON id = entry
       WHERE name = ? AND entry > ? AND kind IN (${editKinds}) LIMIT ${laterMax}`,
    )
    .all(subject, id) as { body: string }[];
  return later.some(({ body }) => {
    const other = (JSON.parse(body) as HistoryRow).edit;
    return other !== undefined && isOverlapping(edit, other);
  });
}
