/**
 * A speaker's state has a few rows for each address, and a change concerns few of them. So a reader may name the last
 * answer that it got in {@link baseHeader}, and then gets only the rows that differ. Without the header, or
 * with an answer that the speaker no longer knows, it gets the whole state.
 */
import * as v from "valibot";
import {
  listsIn,
  type ReportList,
  type ReportLists,
  type ReportRow,
  type ReportTables,
  reportLists,
  rowKeys,
  type SpeakerState,
} from "#core/cluster/mod.ts";

/** Its value is the `snapshot` of the last answer, or any other text at first. */
export const baseHeader = "Metallb-Base";

/** A controller waits this long for a change, and less while a console is open. */
export const idleWaitSeconds = 10;

const changesSchema = v.object({
  snapshot: v.optional(v.pipe(v.string(), v.maxLength(64))),
  /** Keys of the rows that are gone, by list. If present, the lists hold only new and changed rows. */
  removed: v.optional(v.record(v.string(), v.array(v.string()))),
});

/** Keeps a broken speaker from filling the reader's memory step by step. */
const rowsMax = 131_072;

/** The speaker's side. A snapshot names this process and the revision of each table, so nothing is kept for a reader. */
export class StateSnapshots {
  #run = "";
  #tables: ReportTables | undefined;

  constructor(private readonly currentTables: () => ReportTables) {}

  answer(state: SpeakerState, base: string | undefined): SpeakerState & v.InferOutput<typeof changesSchema> {
    const tables = this.currentTables();
    // A feature that has stopped or started has other tables, to which the revisions of earlier snapshots do not apply.
    if (tables !== this.#tables) this.#run = crypto.randomUUID().slice(0, 8);
    this.#tables = tables;
    if (base === undefined) return { ...state, ...listsIn(tables) };
    const [run, ...revisions] = base.split(".");
    const changed = tables.map(([, table], index) =>
      run === this.#run ? table.changedSince(Number.parseInt(revisions[index] ?? "", 36) || 0) : undefined,
    );
    const snapshot = [this.#run, ...tables.map(([, { revision }]) => revision.toString(36))].join(".");
    if (changed.includes(undefined)) return { ...state, snapshot, ...listsIn(tables) };
    const removed: Record<string, string[]> = {};
    for (const [index, [list, table]] of tables.entries())
      removed[list] = [
        ...(removed[list] ?? []),
        ...(changed[index] ?? []).values().filter((key) => !table.has(key)),
      ];
    return { ...state, snapshot, removed, ...listsIn(tables, changed) };
  }
}

/** What a reader has of one speaker. */
export interface ReceivedState {
  readonly state: SpeakerState;
  /** Undefined if the speaker sends only whole states. */
  readonly snapshot: string | undefined;
  /** New and changed rows in the last answer; 0 for a whole state. */
  readonly changedRows: number;
  /** Whether the last answer had the whole state. */
  readonly isWhole: boolean;
}

/** The reader's side. `parsed` is the state in the answer `json`. Changed rows come first in each list. */
export function receiveState(json: unknown, parsed: SpeakerState, before?: ReceivedState): ReceivedState {
  const { snapshot, removed } = v.parse(changesSchema, json);
  if (!removed) return { state: parsed, snapshot, changedRows: 0, isWhole: true };
  if (!before)
    throw new Error("cannot read the speaker's state: it sent changes in place of the whole state");
  const merged = reportLists
    .filter((list) => parsed[list])
    .map((list) => [list, merge(list, before.state, parsed, removed[list] ?? [])]);
  const changedRows = reportLists.reduce((sum, list) => sum + rowsOf(list, parsed).length, 0);
  return { state: { ...parsed, ...Object.fromEntries(merged) }, snapshot, changedRows, isWhole: false };
}

function merge<Name extends ReportList>(
  list: Name,
  before: ReportLists,
  changes: ReportLists,
  removed: string[],
): readonly ReportRow<Name>[] {
  const changed = rowsOf(list, changes);
  const outdated = new Set([...removed, ...changed.map(rowKeys[list])]);
  if (outdated.size === 0) return rowsOf(list, before);
  const rows = changed.concat(rowsOf(list, before).filter((row) => !outdated.has(rowKeys[list](row))));
  if (rows.length > rowsMax)
    throw new Error(`cannot read the speaker's state: ${list} has more than ${rowsMax} rows`);
  return rows;
}

function rowsOf<Name extends ReportList>(list: Name, rows: ReportLists): readonly ReportRow<Name>[] {
  return rows[list] ?? [];
}
