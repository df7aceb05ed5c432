import type { HistoryRow, HistorySubject } from "#core/report/mod.ts";
import type { ConsolePort } from "../../ports.ts";

const shownMax = 10;

/** The last events of one Service, node or session; undefined if there is no history. */
export function historyOf(port: ConsolePort, subject: HistorySubject): HistoryRow[] | undefined {
  return port.history?.({ search: "", group: "all", subject, page: 1, pageSize: shownMax }).rows;
}

/** The last events about announcements; addresses that moved for the same reason are one entry. */
export function announcementsOf(port: ConsolePort, pageSize: number): HistoryRow[] {
  return port.history?.({ search: "", group: "announcements", page: 1, pageSize }).rows ?? [];
}

/** The last layer 2 moves. */
export function movesOf(port: ConsolePort, pageSize: number): HistoryRow[] {
  const { rows = [] } = port.history?.({ search: "", group: "moved", page: 1, pageSize }) ?? {};
  return rows.filter(({ protocol }) => protocol !== "bgp");
}
