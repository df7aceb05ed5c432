/** An entry of the history, as the controllers store it. */
import * as v from "valibot";
import { isEqual } from "#core/equal/mod.ts";
import type { HistorySubject } from "#core/report/mod.ts";
import { historyRowSchema } from "#core/report/shapes/mod.ts";
import type { SeenWrite } from "#k8s/mod.ts";

/** An address or a route with its Services, or a Service of an outage. */
const memberSchema = v.object({ address: v.optional(v.string()), services: v.array(v.string()) });
export type Member = v.InferOutput<typeof memberSchema>;

export const entrySchema = v.object({
  ...historyRowSchema.entries,
  /** The identity of the fact. It comes from the source, so every controller that sees the fact gives it the same key. */
  key: v.string(),
  /** A new era begins when the wall clock has been set back. Entries are in the order of their eras, and then of their times. */
  era: v.optional(v.number()),
  /** All that the fact is true of, if `count` is more than 1. `subjects` has only the first of them. */
  members: v.optional(v.array(memberSchema)),
  /** For a change of an object: the resourceVersions before and after it. */
  versions: v.optional(v.tuple([v.number(), v.number()])),
  /** What an edit was predicted to take down, or what an outage shows to be down. The terms are those of aftermath.ts. */
  affects: v.optional(v.array(v.string())),
  /** The keys of the facts that 0.10.0 has merged into this entry. */
  parts: v.optional(v.record(v.string(), v.number())),
});
export type Entry = v.InferOutput<typeof entrySchema>;

/** The most subjects that a row shows. */
export const subjectsShownMax = 20;

/** A fact of one moment and about one thing. */
export function factOf(kind: Entry["kind"], at: number, subjects: HistorySubject[]): Omit<Entry, "key"> {
  return { kind, at, startedAt: at, count: 1, subjects };
}

/** The fields that say what an entry is about. */
export function about(
  members: readonly Member[],
  nodes: readonly (string | undefined)[],
): Pick<Entry, "count" | "subjects" | "members"> {
  const subjects = [
    ...new Set(nodes).values().flatMap((name) => (name ? [{ is: "node", name } as const] : [])),
    ...members.slice(0, subjectsShownMax).flatMap(subjectsOf).slice(0, subjectsShownMax),
  ];
  return { count: members.length, subjects, members: members.length > 1 ? [...members] : undefined };
}

export function subjectsOf({ address, services }: Member): HistorySubject[] {
  const named = services.map((name): HistorySubject => ({ is: "service", name }));
  return address === undefined ? named : [{ is: "address", name: address }, ...named];
}

export function namesOf({ subjects }: Pick<Entry, "subjects">, kind: HistorySubject["is"]): string[] {
  return subjects.flatMap(({ is, name }) => (is === kind ? name : []));
}

/** Releases before 0.11.0 did not store which address belongs to which Service of an entry. */
export function membersOf(entry: Entry): Member[] {
  const [services, [address]] = [namesOf(entry, "service"), namesOf(entry, "address")];
  return (
    entry.members ??
    (entry.count > 1 ? services.map((one) => ({ services: [one] })) : [{ address, services }])
  );
}

/** The identity of an object's change. An object is created and deleted only once, so those changes need no versions. */
export function identityOf(
  uid: string,
  kind: string,
  versions?: SeenWrite["versions"],
): Pick<Entry, "key" | "versions"> {
  // A UID does not compress, and 32 bits tell enough objects apart.
  const source = `${Bun.hash.crc32(uid).toString(36)} ${kind}`;
  const [former, current] = versions ?? [];
  if (former === undefined) return { key: source };
  return { key: `${source} ${current}`, versions: [Number(former) || 0, Number(current) || 0] };
}

/** Returns the entry with what another record of the same fact adds to it, or the entry itself if that adds nothing. */
export function completed(entry: Entry, other: Entry): Entry {
  // A speaker's entry may have grown, and the real cause of a session's end may have replaced its first error.
  const isExplained = ({ why, text }: Entry): boolean => why !== undefined && text === undefined;
  const isLater = other.count > entry.count || (isExplained(other) && !isExplained(entry));
  if (isLater) return { ...other, era: entry.era };
  const { user = other.user, manager = other.manager, affects = other.affects } = entry;
  const isSame = isEqual([user, manager, affects], [entry.user, entry.manager, entry.affects]);
  return isSame ? entry : { ...entry, user, manager, affects };
}
