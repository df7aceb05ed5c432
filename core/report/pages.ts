import type { Page } from "./shapes/common.ts";

/** One page of the results; a page beyond the end gives the last one. */
export function pageOf<Found, Row = Found>(
  found: readonly Found[],
  asked: { page: number; pageSize: number },
  toRow: (found: Found) => Row = (row) => row as Found & Row,
): Page<Row> {
  const pageSize = Math.max(1, asked.pageSize);
  const page = Math.min(Math.max(1, asked.page), Math.max(1, Math.ceil(found.length / pageSize)));
  const rows = found.slice((page - 1) * pageSize, page * pageSize).map(toRow);
  return { rows, total: found.length, page, pageSize };
}
