/*
 * The history in the API server. etcd rewrites an object whole for each change, so new entries go into a small ConfigMap. When that one
 * is full, they move into a second one.
 */
import * as v from "valibot";
import { namespaceOf, roundRobin } from "#core/delivery/mod.ts";
import { RecordFormat } from "../stored_record.ts";
import { type Entry, entrySchema, namesOf } from "./entry.ts";

export const storedEntriesMax = 1_000;

/** An entry keeps the fields and the kind that only a later release knows. */
const storedSchema = v.looseObject({ key: v.string(), at: v.number(), era: v.optional(v.number()) });
export type StoredEntry = v.InferOutput<typeof storedSchema>;

const entriesSchema = v.object({ entries: v.array(storedSchema) });
export type HistoryFormat = RecordFormat<typeof entriesSchema>;
export const recentFormat: HistoryFormat = new RecordFormat("metallb-history", 1, entriesSchema);
export const olderFormat: HistoryFormat = new RecordFormat("metallb-history-older", 1, entriesSchema);

/** Throws if the text is unreadable. Entries with the same time are in the order in which they were added. */
export function decodeEntries(format: HistoryFormat, text: string | undefined): StoredEntry[] {
  return text === undefined ? [] : format.decode(text).entries.reverse();
}

/** Compresses the entries, and leaves out the least important ones until they fit. */
export function encodeEntries(format: HistoryFormat, entries: readonly StoredEntry[]): string {
  const important = byImportance(entries);
  return format.encode(important.length, (count) => ({ entries: important.slice(0, count) }));
}

/** The entries that this release can show, the oldest first. */
export function knownEntries(entries: Iterable<StoredEntry>): Entry[] {
  const parsed = Array.from(entries, (entry) => v.safeParse(entrySchema, entry));
  return parsed.flatMap(({ success, output }) => (success ? output : [])).sort(oldestFirst);
}

/** The entries that are worth storing, the most important first. Each namespace gets its turn, so a busy one displaces no other. */
export function byImportance<Stored extends StoredEntry>(entries: readonly Stored[]): Stored[] {
  const namespaceIn = (entry: StoredEntry): string =>
    namespaceOf(
      (v.is(entrySchema.entries.subjects, entry.subjects) && namesOf(entry as Entry, "service")[0]) || "/",
    );
  return roundRobin(entries.toSorted(oldestFirst).reverse(), namespaceIn).slice(0, storedEntriesMax);
}

function oldestFirst(a: StoredEntry, b: StoredEntry): number {
  return (a.era ?? 0) - (b.era ?? 0) || a.at - b.at;
}
