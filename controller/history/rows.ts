/** Turns entries into the rows that a reader gets. An entry is first reduced to what the reader has asked about, and then grouped. */
import { namespaceOf } from "#core/delivery/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { HistoryQuery, HistoryRow } from "#core/report/mod.ts";
import { historyRowSchema } from "#core/report/shapes/mod.ts";
import { about, type Entry, type Member, membersOf, namesOf, subjectsOf, subjectsShownMax } from "./entry.ts";

const groupMs = { allocations: 60_000, announcements: 5_000 };

/** The entry with only the Services and addresses that the query names, and that the reader may see. */
export function narrowed(entry: Entry, { subject, search, namespaces }: HistoryQuery): Entry {
  const asked = subject?.is === "service" ? subject.name : undefined;
  const isShown = (service: string): boolean =>
    (asked ?? service) === service && (namespaces?.includes(namespaceOf(service)) ?? true);
  const text = search.trim().toLowerCase();
  const isNamed = (member: Member): boolean =>
    (subject?.is !== "address" || member.address === subject.name) &&
    subjectsOf(member).some(({ name }) => name.includes(text));
  const all = membersOf(entry);
  const shown = all
    .map((member) => ({ ...member, services: member.services.filter(isShown) }))
    .filter(({ services }) => services.length > 0 || !(asked || namespaces));
  // A search may also have found the entry by its node.
  const members = shown.some(isNamed) ? shown.filter(isNamed) : shown;
  const { user: _, manager: __, ...anonymous } = entry;
  const visible = namespaces
    ? { ...anonymous, subjects: entry.subjects.filter(({ is }) => is !== "pool") }
    : entry;
  if (isEqual(members, all) && (entry.members || entry.count === 1 || !(asked || namespaces))) return visible;
  return { ...visible, ...about(members, namesOf(entry, "node")) };
}

/** Entries with the same value are one row of a grouped page. An entry without one stays alone. */
export function groupOf({ kind, protocol, from, why, at }: Entry): string | null {
  if (kind === "allocated" || kind === "released") return `${kind} ${Math.floor(at / groupMs.allocations)}`;
  if (protocol === undefined) return null;
  const alike = JSON.stringify([kind, protocol, why, protocol === "layer2" && from]);
  return `${Bun.hash(alike)} ${Math.floor(at / groupMs.announcements)}`;
}

/** Combines a group's entries, the newest first, into one row. `unread` is the number of its further entries. */
export function joined(entries: readonly Entry[], unread: number, startedAt: number): Entry {
  const [first] = entries as [Entry];
  if (entries.length === 1) return first;
  const members = new Map(entries.flatMap(membersOf).map((member) => [JSON.stringify(member), member]));
  const distinct = (values: readonly (string | undefined)[]) =>
    [...new Set(values)].filter(Boolean).sort() as string[];
  const to = distinct(entries.flatMap((each) => each.to));
  const durations = entries.flatMap(({ tookMs }) => tookMs ?? []);
  return {
    ...first,
    ...about([...members.values()], distinct(entries.flatMap((each) => namesOf(each, "node")))),
    count: members.size + unread,
    startedAt,
    from: distinct(entries.map(({ from }) => from)).join(", ") || undefined,
    to: to.length > 0 ? to : undefined,
    why: entries.every(({ why }) => isEqual(why, first.why)) ? first.why : undefined,
    tookMs: durations.length > 0 ? Math.max(...durations) : undefined,
  };
}

/** Leaves out the fields that only the controllers need. */
export function rowOf(entry: Entry): HistoryRow {
  const fields = Object.entries(entry).filter(([name]) => name in historyRowSchema.entries);
  return {
    ...(Object.fromEntries(fields) as Entry),
    subjects: entry.subjects.slice(0, 2 * subjectsShownMax),
  };
}
