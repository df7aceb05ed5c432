/**
 * Parses configuration objects one by one, and orders them for the check of conflicts.
 *
 * A bad edit must not take a working object away. An invalid object is therefore replaced by its last accepted version,
 * and if two objects conflict, the one that has been in force longer stays. For example, if pool A is edited so that it
 * overlaps pool B, then B stays as it is, and A keeps its earlier ranges.
 *
 * Each process remembers a different past, so memory alone would make them disagree. The leading controller therefore
 * annotates each object whose change it has rejected (rejected_mark.ts). Once these marks are written, the objects without
 * one do not conflict, and their order no longer matters.
 */
import { compareText } from "#core/equal/mod.ts";
import { type Reason, reasonText } from "#core/reason/mod.ts";
import { isContentAnnotation } from "./annotations/issues.ts";
import { FieldReader, type Report, reject } from "./field_reader.ts";
import { limits } from "./limits.ts";
import { origins } from "./origins.ts";
import { type RejectedMark, readMark } from "./rejected_mark.ts";
import type { ConfigIssue, Resource } from "./types.ts";

/** The precedence of an object in a conflict. The lower rank wins, and {@link comparePrecedence} breaks ties. */
export const ranks = {
  /** This version of the object is already in force. */
  inForce: 0,
  /** The admission webhook is validating the object. */
  underAdmission: 1,
  /** The object is new or edited since the last configuration. */
  changed: 2,
  /** This process remembers the earlier version, but the controller does not. It displaces nothing that the controller accepts. */
  unconfirmed: 3,
  /** The leading controller has marked this version as rejected. */
  marked: 4,
  /** The object is gone from the API server, but stays in force (see VanishedObjects). */
  remembered: 5,
} as const;

/** The creationTimestamp of an object under admission. It sorts after every real timestamp. */
export const youngest = "\uffff";

/** An object that has been parsed, but not yet checked for conflicts with others. */
export interface ParsedObject<T> {
  readonly resource: Resource;
  readonly rank: number;
  /** The current value, or the last accepted version if the current one is invalid. */
  readonly value: T;
  readonly issues: readonly ConfigIssue[];
  /** The version that can stay in force if this one is rejected. */
  readonly earlier: T | undefined;
  /** Whether `value` is the earlier version. */
  readonly isEarlier: boolean;
  /** Whether an earlier version exists, and the controller's mark does not deny that. */
  readonly isConfirmed: boolean;
}

/** Turns the spec of one kind into our type, and reports invalid fields through the reader. */
export type Parse<T> = (spec: FieldReader, resource: Resource) => T;

/** Identifies an object among all kinds, as in "IPAddressPool/first-pool". */
export function keyOf({ kind, metadata }: Pick<Resource, "kind" | "metadata">): string {
  return `${kind}/${metadata.name}`;
}

/**
 * Parses the objects of one kind, and returns them with the oldest first. An invalid object gets the value of its earlier
 * version, or is left out if it has none.
 *
 * @param previous The values in the last configuration, or undefined if that has nothing of this kind.
 * @param reverted The issues of objects that must use their earlier version, by {@link keyOf}.
 * @param rejected Receives the issues of the objects that are left out.
 */
export function readEach<T extends { readonly name: string }>(
  resources: readonly Resource[],
  previous: readonly T[] | undefined,
  reverted: ReadonlyMap<string, readonly ConfigIssue[]>,
  rejected: ConfigIssue[],
  parse: Parse<T>,
): ParsedObject<T>[] {
  const before = previous && new Map(previous.map((value) => [value.name, value]));
  const takenNames = new Set<string>();
  return resources.toSorted(compareAge).flatMap((resource, index): ParsedObject<T>[] => {
    const { name } = resource.metadata;
    const { issues, report } = issuesOf(resource);
    if (takenNames.has(name))
      reject(report, "metadata.name", "rule.name-duplicate", { kind: resource.kind, name });
    if (name === "") reject(report, "metadata.name", "rule.name-missing");
    if (index >= limits.objectsMax) {
      reject(report, "metadata", "rule.object-too-many", {
        count: resources.length,
        objectsMax: limits.objectsMax,
      });
      rejected.push(...issues);
      return [];
    }
    const mark = readMark(resource);
    const canStay = issues.length === 0 && !resource.isRemembered;
    const currentMark = mark?.generation === resource.metadata.generation ? mark : undefined;
    const earlier = canStay
      ? (readEarlier(currentMark, parse) ?? before?.get(name) ?? readEarlier(mark, parse))
      : undefined;
    takenNames.add(name);
    const value = readValue(resource, issues, parse);
    issues.push(...(reverted.get(keyOf(resource)) ?? []));
    const isConfirmed = earlier !== undefined && (currentMark?.hasEarlier ?? true);
    const common = { resource, issues, earlier, isConfirmed };
    if (issues.length === 0) {
      return [{ ...common, value, rank: rankOf(resource, before, currentMark), isEarlier: false }];
    }
    const rank = isConfirmed ? ranks.inForce : ranks.unconfirmed;
    if (earlier) return [{ ...common, value: earlier, rank, isEarlier: true }];
    if (!resource.isRemembered) rejected.push(...issues);
    return [];
  });
}

/** Parses the spec, and appends its issues to `issues`. A field that the schema has already rejected gets no second issue. */
function readValue<T extends object>(resource: Resource, issues: ConfigIssue[], parse: Parse<T>): T {
  const { issues: found = [] } = resource;
  issues.push(...found);
  const paths = new Set(found.map(({ path }) => path));
  const own: Report = (path, code, why) => {
    if (!paths.has(path)) issues.push({ ...issueOf(resource, path, why), code });
  };
  const value = parse(new FieldReader(resource.spec, "spec", own), resource);
  origins.set(value, resource);
  return value;
}

/** Returns an empty list of issues for the object, and the function that adds to it. */
export function issuesOf(resource: Resource): { issues: ConfigIssue[]; report: Report } {
  const issues: ConfigIssue[] = [];
  return { issues, report: (path, code, why) => issues.push({ ...issueOf(resource, path, why), code }) };
}

/** Builds the issue that says why the object's field at `path` is invalid. */
export function issueOf({ kind, metadata: { name } }: Resource, path: string, why: Reason): ConfigIssue {
  return { kind, name, path, code: why.code, message: `${path}: ${reasonText(why)}`, why };
}

/** Parses the earlier version that the controller's mark holds. Returns undefined if it is missing or invalid. */
function readEarlier<T extends object>(mark: RejectedMark | undefined, parse: Parse<T>): T | undefined {
  if (!mark?.inForce) return undefined;
  const issues: ConfigIssue[] = [];
  const value = readValue(mark.inForce, issues, parse);
  return issues.length === 0 ? value : undefined;
}

function rankOf(
  resource: Resource,
  before: ReadonlyMap<string, object> | undefined,
  currentMark: RejectedMark | undefined,
): number {
  const { name, creationTimestamp } = resource.metadata;
  if (resource.isRemembered) return ranks.remembered;
  // A new object never displaces one in force, and a rejected one never displaces the new one.
  if (creationTimestamp === youngest) return before ? ranks.underAdmission : ranks.changed;
  if (currentMark) return ranks.marked;
  const value = before?.get(name);
  const origin = value && origins.get(value);
  return origin && isSameContent(origin, resource) ? ranks.inForce : ranks.changed;
}

/** Whether both have the same configuration: spec, labels, and the annotations that users write for this product. */
export function isSameContent(a: Resource, b: Resource): boolean {
  return a === b || contentOf(a) === contentOf(b);
}

function contentOf({ metadata: { labels = {}, annotations = {} }, spec }: Resource): string {
  const own = Object.entries(annotations).filter(([name]) => isContentAnnotation(name));
  return JSON.stringify([Object.entries(labels).sort(), own.sort(), spec]);
}

const kindOrder = ["BFDProfile", "IPAddressPool", "BGPPeer", "L2Advertisement", "BGPAdvertisement"];

/**
 * Sorts the winner of a conflict first. Within a rank, an object with a confirmed earlier version wins. After that, the
 * earlier edit or creation decides, then the kind, and then the name.
 */
export function comparePrecedence(a: ParsedObject<object>, b: ParsedObject<object>): number {
  const [one, other] = [a.resource, b.resource];
  return (
    a.rank - b.rank ||
    Number(b.isConfirmed) - Number(a.isConfirmed) ||
    compareText(sinceOf(a), sinceOf(b)) ||
    kindOrder.indexOf(one.kind) - kindOrder.indexOf(other.kind) ||
    compareText(one.metadata.name, other.metadata.name)
  );
}

/**
 * Returns the time of the edit for a changed object, and otherwise the time of creation. Not every process knows the time
 * of an edit, so that time must not order the marked objects.
 */
function sinceOf({ resource, rank }: ParsedObject<object>): string {
  return (rank === ranks.changed ? resource.editedAt : undefined) ?? ageOf(resource);
}

function compareAge(a: Resource, b: Resource): number {
  return compareText(ageOf(a), ageOf(b)) || compareText(a.metadata.name, b.metadata.name);
}

/** Returns the time of creation as sortable text. An object without one sorts after every real timestamp. */
function ageOf({ metadata }: Resource): string {
  return metadata.creationTimestamp ?? "~";
}
