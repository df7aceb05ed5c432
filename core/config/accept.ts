/**
 * Parses configuration objects one by one. A bad edit must not take a working object away, so an invalid object is replaced by its last
 * accepted version. precedence.ts then orders the results for the check of conflicts.
 */
import { FieldReader, type Report, reject } from "./field_reader.ts";
import { limits } from "./limits.ts";
import { issueOf, issuesOf, keyOf } from "./object_issues.ts";
import { origins } from "./origins.ts";
import { type Contender, compareAge, rankOf, ranks } from "./precedence.ts";
import { type RejectedMark, readMark } from "./rejected_mark.ts";
import type { ConfigIssue, Resource } from "./types.ts";

/** An object that has been parsed, but not yet checked for conflicts with others. */
export interface ParsedObject<T> extends Contender {
  /** The current value, or the last accepted version if the current one is invalid. */
  readonly value: T;
  readonly issues: readonly ConfigIssue[];
  /** The version that can stay in force if this one is rejected. */
  readonly earlier: T | undefined;
  /** Whether `value` is the earlier version. */
  readonly isEarlier: boolean;
}

/** Turns the spec of one kind into our type, and reports invalid fields through the reader. */
export type Parse<T> = (spec: FieldReader, resource: Resource) => T;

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
  return resources.toSorted(compareAge).flatMap((resource, index) => {
    const issues = nameIssues(resource, takenNames);
    if (index >= limits.objectsMax) {
      rejected.push(...issues, ...tooMany(resource, resources.length));
      return [];
    }
    takenNames.add(resource.metadata.name);
    const parsed = readOne(resource, issues, reverted.get(keyOf(resource)) ?? [], before, parse);
    if (!parsed && !resource.isRemembered) rejected.push(...issues);
    return parsed ?? [];
  });
}

function nameIssues(resource: Resource, takenNames: ReadonlySet<string>): ConfigIssue[] {
  const { issues, report } = issuesOf(resource);
  const { name } = resource.metadata;
  if (takenNames.has(name))
    reject(report, "metadata.name", "rule.name-duplicate", { kind: resource.kind, name });
  if (name === "") reject(report, "metadata.name", "rule.name-missing");
  return issues;
}

function tooMany(resource: Resource, count: number): ConfigIssue[] {
  const { issues, report } = issuesOf(resource);
  reject(report, "metadata", "rule.object-too-many", { count, objectsMax: limits.objectsMax });
  return issues;
}

/** Appends the object's issues to those of its name. Returns undefined if it is invalid, and has no earlier version. */
function readOne<T extends object>(
  resource: Resource,
  issues: ConfigIssue[],
  revertedBy: readonly ConfigIssue[],
  before: ReadonlyMap<string, T> | undefined,
  parse: Parse<T>,
): ParsedObject<T> | undefined {
  const { name, generation } = resource.metadata;
  const mark = readMark(resource);
  const currentMark = mark?.generation === generation ? mark : undefined;
  // The controller's mark about this very version counts for more than this process's memory, and an older mark for less.
  const findEarlier = (): T | undefined =>
    readEarlier(currentMark, parse) ?? before?.get(name) ?? readEarlier(mark, parse);
  const earlier = issues.length === 0 && !resource.isRemembered ? findEarlier() : undefined;
  const value = readValue(resource, issues, parse);
  issues.push(...revertedBy);

  const isConfirmed = earlier !== undefined && (currentMark?.hasEarlier ?? true);
  const common = { resource, issues, earlier, isConfirmed };
  if (issues.length === 0)
    return { ...common, value, rank: rankOf(resource, before, currentMark !== undefined), isEarlier: false };
  const rank = isConfirmed ? ranks.inForce : ranks.unconfirmed;
  return earlier && { ...common, value: earlier, rank, isEarlier: true };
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

/** Parses the earlier version that the controller's mark holds. Returns undefined if it is missing or invalid. */
function readEarlier<T extends object>(mark: RejectedMark | undefined, parse: Parse<T>): T | undefined {
  if (!mark?.inForce) return undefined;
  const issues: ConfigIssue[] = [];
  const value = readValue(mark.inForce, issues, parse);
  return issues.length === 0 ? value : undefined;
}
