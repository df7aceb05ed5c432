/**
 * The history of allocations, moves, outages, sessions, conflicts and configuration changes, in SQLite.
 *
 * ```ts
 * const store = openHistory(file, log); // in memory if there is no usable file
 * new HistoryRecorder(context, store); // listens to the loop
 * store.query({ search: "web", group: "all", page: 1, pageSize: 50 });
 * ```
 */

export { readHistory } from "./read.ts";
export { HistoryRecorder } from "./recorder.ts";
export { historyFormat } from "./sharing.ts";
export { type HistoryStore, openHistory } from "./store.ts";
