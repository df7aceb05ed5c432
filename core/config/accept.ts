import { type Reason, reasonText } from "#core/reason/mod.ts";
import { isContentAnnotation } from "./annotations/issues.ts";
import { FieldReader, type Report, reject } from "./field_reader.ts";
import { limits } from "./limits.ts";
import { origins } from "./origins.ts";
import { type RejectedMark, readMark } from "./rejected_mark.ts";
import type { ConfigIssue, Resource } from "./types.ts";

/**
 * If two objects conflict, the one that was in force longer stays. Each process remembers another past, so the marks of
 * the leading controller come first: once they are written, the objects without one do not conflict, and the order
 * among them does not matter. Until then:
 *
 * 1. It was in force in the last configuration, in this version.
 * 2. An earlier version of it is in force.
 * 3. The time of the last edit, if known, or else `creationTimestamp`; then the kind, then the name.
 *
 * `unconfirmed` is an earlier version that this process remembers and the controller does not. It goes on serving, but
 * displaces nothing that the controller accepts. Existing objects come before remembered ones.
 */
export const ranks = {
  inForce: 0,
  underAdmission: 1,
  changed: 2,
  unconfirmed: 3,
  marked: 4,
  remembered: 5,
} as const;

/** Later than any creationTimestamp: used for an object under admission. */
export const youngest = "\uffff";

/** One object that is being checked. */
export interface ParsedObject<T> {
  readonly resource: Resource;
  readonly rank: number;
  /** The current value, or the last accepted version if the current one is invalid. */
  readonly value: T;
  readonly issues: readonly ConfigIssue[];
  /** The version that can stay in force if this one is rejected. */
  readonly earlier: T | undefined;
  readonly isEarlier: boolean;
  /** There is an earlier version, and the controller does not deny it. */
  readonly isConfirmed: boolean;
}

export type Parse<T> = (spec: FieldReader, resource: Resource) => T;

export function keyOf({ kind, metadata }: Pick<Resource, "kind" | "metadata">): string {
  return `${kind}/${metadata.name}`;
}

/**
 * The objects of one kind, the oldest first, each with its value and its own issues. Invalid objects without an earlier
 * version are left out, and their issues go to `rejected`. `reverted` holds the issues of objects that are used in
 * their earlier version, by {@link keyOf}. `previous` is undefined if the last configuration has nothing of this kind.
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

/** One fault is one issue: if the schema has reported it, our own rules do not. */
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

export function issuesOf(resource: Resource): { issues: ConfigIssue[]; report: Report } {
  const issues: ConfigIssue[] = [];
  return { issues, report: (path, code, why) => issues.push({ ...issueOf(resource, path, why), code }) };
}

export function issueOf({ kind, metadata: { name } }: Resource, path: string, why: Reason): ConfigIssue {
  return { kind, name, path, code: why.code, message: `${path}: ${reasonText(why)}`, why };
}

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

/** Not every process knows the time of an edit, so it does not order the objects that are marked. */
function sinceOf({ resource, rank }: ParsedObject<object>): string {
  return (rank === ranks.changed ? resource.editedAt : undefined) ?? ageOf(resource);
}

function compareAge(a: Resource, b: Resource): number {
  return compareText(ageOf(a), ageOf(b)) || compareText(a.metadata.name, b.metadata.name);
}

/** An object without a time counts as young. */
function ageOf({ metadata }: Resource): string {
  return metadata.creationTimestamp ?? "~";
}

function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
