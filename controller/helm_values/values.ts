import * as v from "valibot";
import {
  type ConfigResources,
  helmApplied,
  helmMark,
  isOfHelmValues,
  listOfKind,
  type Resource,
} from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { isRecord } from "#core/schema/mod.ts";

const texts = v.optional(v.record(v.string(), v.unknown()), {});
const entrySchema = v.object({
  apiVersion: v.string(),
  kind: v.picklist(Object.keys(listOfKind)),
  metadata: v.object({ name: v.string(), labels: texts, annotations: texts }),
  spec: v.record(v.string(), v.unknown()),
});

/** One object as the values have it. */
export type Entry = v.InferOutput<typeof entrySchema>;

export interface HelmValues {
  readonly entries: readonly Entry[];
  /** The change may take addresses or announcements from Services. */
  readonly removeInUse: boolean;
}

/** Reads the `data` of the Secret. Returns a sentence if it is not what the chart renders. */
export function readValues(data: unknown): HelmValues | string {
  const textOf = (key: string): string => Buffer.from(String(Object(data)[key] ?? ""), "base64").toString();
  // In Helm's values, null removes a field.
  const list = v.pipe(
    v.string(),
    v.parseJson({ reviver: (_, value) => value ?? undefined }),
    v.array(entrySchema),
  );
  const { success, output } = v.safeParse(list, textOf("objects"));
  // The parser's message could quote a password.
  if (!success) return 'the key "objects" of the Secret is not the list that the chart renders';
  return { entries: output, removeInUse: textOf("removeInUse") === "true" };
}

export function titleOf({ kind, metadata }: Pick<Resource, "kind"> & { metadata: { name: string } }): string {
  return `${kind} ${metadata.name}`;
}

/** How the stored objects differ from the values. */
export interface Difference {
  /** The entries that are new, have changed, or have lost their object. */
  readonly changed: readonly Entry[];
  /** The objects whose entries are gone. */
  readonly removed: readonly Resource[];
  /** The entries that are applied, but whose objects somebody has edited since. */
  readonly edited: readonly Entry[];
  /** The entries whose names belong to objects that the chart did not create. */
  readonly taken: readonly Entry[];
}

export function differenceOf(entries: readonly Entry[], resources: ConfigResources): Difference {
  const stored = new Map(
    Object.values(listOfKind).flatMap((list) =>
      resources[list].map((each) => [titleOf(each), each] as const),
    ),
  );
  const {
    changed = [],
    edited = [],
    taken = [],
  } = Object.groupBy(entries, (entry) => {
    const object = stored.get(titleOf(entry));
    if (object && !isOfHelmValues(object)) return "taken";
    if (!object || !isApplied(entry, object)) return "changed";
    return editedFields(fieldsOf(entry), object).length > 0 ? "edited" : "equal";
  });
  const wanted = new Set(entries.map(titleOf));
  const removed = [...stored.values()].filter(
    (object) => isOfHelmValues(object) && !wanted.has(titleOf(object)),
  );
  return { changed, removed, edited, taken };
}

export function storedObjectOf(
  { kind, metadata: { name } }: Entry,
  resources: ConfigResources,
): Resource | undefined {
  const list = listOfKind[kind];
  return list && resources[list].find(({ metadata }) => metadata.name === name);
}

export function isApplied(entry: Entry, object: Resource): boolean {
  return object.metadata.annotations?.[helmApplied] === appliedText(entry);
}

/** The entry as it is written to the API server. */
export function marked(entry: Entry): Entry {
  const { name, annotations } = entry.metadata;
  const marks = { [helmMark]: name, [helmApplied]: appliedText(entry) };
  return { ...entry, metadata: { ...entry.metadata, annotations: { ...annotations, ...marks } } };
}

/** The object that the API server will have after the entry is applied: the fields that the values never set stay. */
export function objectAfter(entry: Entry, object: Resource | undefined): object {
  const { labels, annotations } = object?.metadata ?? {};
  const before = { metadata: { labels, annotations }, spec: object?.spec };
  // An object without the annotation has been handed over, or comes from the Job of an earlier release.
  return merged(before, appliedFields(object) ?? { spec: object?.spec }, marked(entry));
}

/** The fields that the values had set when they were applied last. */
export function appliedFields(object: Resource | undefined): Fields | undefined {
  const text = object?.metadata.annotations?.[helmApplied];
  const { success, output } = v.safeParse(
    v.pipe(v.string(), v.parseJson(), v.record(v.string(), v.unknown())),
    text,
  );
  return success ? output : undefined;
}

/** The paths of those fields that have another value in the object. */
export function editedFields(fields: Fields, object: unknown): string[] {
  return Object.entries(fields).flatMap(([name, value]) => {
    const actual = isRecord(object) ? object[name] : undefined;
    if (isRecord(value)) return editedFields(value, actual).map((path) => `${name}.${path}`);
    return isEqual(value, actual) ? [] : name;
  });
}

type Fields = Readonly<Record<string, unknown>>;

function fieldsOf({ metadata: { labels, annotations }, spec }: Entry): Fields {
  return { metadata: { labels, annotations }, spec };
}

/** A password stays in its own field. A change of it counts as an edit, and so is applied too. */
function appliedText(entry: Entry): string {
  const spec = "password" in entry.spec ? { ...entry.spec, password: true } : entry.spec;
  return JSON.stringify(fieldsOf({ ...entry, spec }));
}

function merged(stored: Fields, applied: Fields, wanted: Fields): Fields {
  const names = new Set([...Object.keys(stored), ...Object.keys(wanted)]);
  const fieldsIn = (value: unknown): Fields => (isRecord(value) ? value : {});
  const entries = [...names].map((name) => {
    const [was, is] = [applied[name], wanted[name]];
    if (!isRecord(was) && !isRecord(is)) return [name, is ?? (was === undefined ? stored[name] : undefined)];
    const inner = merged(fieldsIn(stored[name]), fieldsIn(was), fieldsIn(is));
    return [name, is !== undefined || Object.keys(inner).length > 0 ? inner : undefined];
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}
