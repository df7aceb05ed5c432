/*
 * The recent entries of the history, which all controllers share through a ConfigMap.
 *
 * Each controller records every event by itself, so that none is missed when one of them fails. Their entries for the same event have
 * different keys, and their times differ a little. For example, controller A records a drain at 10.1 s, and controller B at 10.2 s with
 * the user's name, because B has served the console. When either of them meets the other's entry, it takes that entry's key for its
 * own, and adds what only it knows. The event is then stored once, and both controllers show the same entry.
 */
import { namespaceOf, roundRobin } from "#core/delivery/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { type Edit, withheld } from "#core/history/mod.ts";
import type { HistorySubject } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import type { Recorded } from "./store.ts";

export const sharedLimits = { entriesMax: 1_000, ageMaxMs: 7 * 86_400_000 } as const;
/** Two controllers see the same event within this time. */
const sameEventMs = 5_000;
/** If the JSON of an edit is longer than this, the ConfigMap stores the names of the changed fields without their values. */
const editLengthMax = 1_024;
const fieldsMax = 10;
const subjectsMax = 2_000;

export class SharedEntries {
  /** Whether this controller knows something that the ConfigMap lacks. */
  hasNews = false;
  #entries = new Map<string, Recorded>();
  /** For each entry that this controller has recorded, the key under which it is shared. */
  readonly #sharedKeys = new Map<string, string>();
  /** The shared entries that only this controller has, and those that only others have recorded so far. */
  readonly #unwritten = new Set<string>();
  readonly #foreign = new Set<string>();

  keys(): string[] {
    return [...this.#entries.keys()];
  }

  /** Takes an entry that this controller has recorded, and returns it as it is to be shown. */
  add(own: Recorded): Recorded {
    const isKnown = this.#entries.has(own.key);
    const key = this.#sharedKeys.get(own.key) ?? (isKnown ? own.key : this.#twinOf(own, this.#foreign));
    const before = this.#entries.get(key ?? own.key);
    const entry = before ? merged(before, own) : own;
    const shared = shareable(entry);
    this.#sharedKeys.set(own.key, entry.key);
    this.#foreign.delete(entry.key);
    if (!before) this.#unwritten.add(entry.key);
    this.hasNews ||= !before || addsTo(before, shared);
    this.#entries.set(entry.key, shared);
    return entry;
  }

  /** Takes the entries of the ConfigMap. Returns those that are new or have changed, each with the key of the own entry that it replaces. */
  learn(stored: readonly Recorded[]): { entry: Recorded; formerKey?: string }[] {
    for (const { key } of stored) this.#unwritten.delete(key);
    const storedKeys = new Set(stored.map(({ key }) => key));
    this.hasNews = false;
    const changes = stored.flatMap((other) => {
      const formerKey = this.#entries.has(other.key) ? undefined : this.#twinOf(other, this.#unwritten);
      const own = this.#entries.get(formerKey ?? other.key);
      const entry = own ? merged(other, own) : other;
      if (formerKey !== undefined) this.#rename(formerKey, other.key);
      if (!own) this.#foreign.add(other.key);
      this.hasNews ||= addsTo(other, entry);
      this.#entries.set(entry.key, entry);
      return isEqual(own, entry) ? [] : { entry, formerKey };
    });
    this.hasNews ||= this.#unwritten.size > 0;
    this.#forget((key) => !storedKeys.has(key) && !this.#unwritten.has(key) && stored.length > 0);
    return changes;
  }

  /** The entries that are worth storing, the most important first. Each namespace gets its turn, so a busy one displaces no other. */
  byImportance(now: WallMs): Recorded[] {
    const recent = [...this.#entries.values()].filter(({ at }) => at > now - sharedLimits.ageMaxMs);
    const namespaceIn = ({ subjects }: Recorded): string =>
      namespaceOf(subjects.find(({ is }) => is === "service")?.name ?? "/");
    return roundRobin(
      recent.reverse().sort((a, b) => b.at - a.at),
      namespaceIn,
    ).slice(0, sharedLimits.entriesMax);
  }

  /** Forgets all other entries. */
  keepOnly(entries: readonly Recorded[]): void {
    const kept = new Set(entries.map(({ key }) => key));
    this.#forget((key) => !kept.has(key));
  }

  get size(): number {
    return this.#entries.size;
  }

  #forget(isDropped: (key: string) => boolean): void {
    this.#entries = new Map([...this.#entries].filter(([key]) => !isDropped(key)));
    for (const keys of [this.#unwritten, this.#foreign])
      for (const key of keys) if (!this.#entries.has(key)) keys.delete(key);
    for (const [own, key] of this.#sharedKeys) if (!this.#entries.has(key)) this.#sharedKeys.delete(own);
  }

  #rename(from: string, to: string): void {
    this.#entries.delete(from);
    this.#unwritten.delete(from);
    this.#sharedKeys.set(from, to);
  }

  #twinOf(entry: Recorded, keys: ReadonlySet<string>): string | undefined {
    return keys.values().find((key) => isSameEvent(entry, this.#entries.get(key) as Recorded));
  }
}

function isSameEvent(a: Recorded, b: Recorded): boolean {
  if (Math.abs(a.at - b.at) > sameEventMs && Math.abs(a.startedAt - b.startedAt) > sameEventMs) return false;
  if (a.kind !== b.kind || a.protocol !== b.protocol || a.from !== b.from) return false;
  // The reports of several nodes about one cause are one entry, which begins with the report that a controller has read first.
  if (a.protocol === undefined) return isEqual(a.subjects[0], b.subjects[0]);
  if (a.kind === "moved") return a.why?.code === b.why?.code;
  return isEqual(firstAddressIn(a), firstAddressIn(b));
}

export function firstAddressIn({ subjects }: Recorded): HistorySubject | undefined {
  return subjects.find(({ is }) => is === "address");
}

/** The first entry's words count, unless the second one knows of more addresses. */
export function merged(first: Recorded, second: Recorded): Recorded {
  const hasGrown = second.count > first.count || (second.to?.length ?? 0) > (first.to?.length ?? 0);
  const base = hasGrown ? second : first;
  const edit = [first.edit, second.edit].find((each) => each && !isShortened(each)) ?? base.edit;
  return {
    ...base,
    key: first.key,
    subjects: uniqueSubjects([...first.subjects, ...second.subjects]),
    ...(edit && { edit }),
    ...(first.user === undefined &&
      second.user !== undefined && { user: second.user, manager: second.manager }),
  };
}

function addsTo(stored: Recorded, own: Recorded): boolean {
  const hasMoreSubjects = Math.min(own.subjects.length, subjectsMax) > stored.subjects.length;
  return own.count > stored.count || hasMoreSubjects || own.user !== stored.user;
}

export function uniqueSubjects(subjects: readonly HistorySubject[]): HistorySubject[] {
  return [...new Map(subjects.map((one) => [`${one.is} ${one.name}`, one])).values()];
}

function shareable(entry: Recorded): Recorded {
  const { edit, subjects } = entry;
  const isLarge = edit && JSON.stringify(edit).length > editLengthMax;
  return { ...entry, subjects: subjects.slice(0, subjectsMax), ...(isLarge && { edit: shortened(edit) }) };
}

function shortened({ object, fields, more = 0 }: Edit): Edit {
  const named = fields.slice(0, fieldsMax).map((field) => withheld(field, field.withheld ?? "size"));
  const rest = more + fields.length - named.length;
  return { object, fields: named, ...(rest > 0 && { more: rest }) };
}

function isShortened({ fields }: Edit): boolean {
  return fields.every(({ withheld }) => withheld !== undefined);
}
