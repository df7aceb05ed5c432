import { readHistory } from "#controller/mod.ts";
import type { HistoryRow } from "#core/report/mod.ts";
import type { Connection } from "#k8s/mod.ts";
import { entryCells } from "../history/entry_text.ts";
import { table } from "../layout.ts";
import type { Wording } from "./texts.ts";

const movesShown = 5;

/** Returns a Service's last announcements, the latest last. A user who may not read the history gets none. */
export async function readLastMoves(connection: Connection): Promise<(service: string) => HistoryRow[]> {
  const history = await readHistory(connection).catch(() => undefined);
  const query = { search: "", group: "announcements", page: 1, pageSize: movesShown } as const;
  return (name) => history?.({ ...query, subject: { is: "service", name } }).rows.toReversed() ?? [];
}

export function lastMoveLines(moves: readonly HistoryRow[], words: Wording): string[] {
  const rows = moves.map((row) => entryCells(row, words).toSpliced(2, 1)).map((cells) => ["", ...cells]);
  return rows.length > 0 ? ["", words.translate("lastMoves"), table(rows)] : [];
}
