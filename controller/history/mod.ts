/**
 * The history of allocations, moves, outages, sessions, conflicts and configuration changes.
 *
 * Each entry is one fact, with an identity from its source (entry.ts). Every controller collects the facts that it sees in SQLite
 * (store.ts), and the leader keeps the recent ones in the API server (sharing.ts). A query first reduces each entry to what the reader
 * has asked about, and only then groups entries that are alike (rows.ts).
 *
 * ```ts
 * const store = openHistory(file, log); // in memory if there is no usable file
 * new HistoryRecorder(context, store); // listens to the loop
 * store.query({ search: "web", group: "all", page: 1, pageSize: 50 });
 * ```
 */

export { readHistory } from "./read.ts";
export { HistoryRecorder } from "./recorder.ts";
export { type HistoryStore, openHistory } from "./store.ts";
export { olderFormat, recentFormat } from "./stored.ts";
