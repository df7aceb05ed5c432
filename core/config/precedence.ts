/*
 * Which of two conflicting objects stays in force: the one that has been in force longer. For example, if pool A is edited so that it
 * overlaps pool B, then B stays as it is, and A keeps its earlier ranges.
 *
 * Each process remembers a different past, so memory alone would make them disagree. The leading controller therefore
 * annotates each object whose change it has rejected (rejected_mark.ts). Once these marks are written, the objects without
 * one do not conflict, and their order no longer matters.
 */
import { compareText } from "#core/equal/mod.ts";
import { isContentAnnotation } from "./annotations/issues.ts";
import { origins } from "./origins.ts";
import type { Resource } from "./types.ts";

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

/** What decides about an object in a conflict. */
export interface Contender {
  readonly resource: Resource;
  readonly rank: number;
  /** Whether an earlier version exists, and the controller's mark does not deny that. */
  readonly isConfirmed: boolean;
}

/** The rank of a valid object. `before` has the values of the last configuration by name. */
export function rankOf(
  resource: Resource,
  before: ReadonlyMap<string, object> | undefined,
  isMarked: boolean,
): number {
  const { name, creationTimestamp } = resource.metadata;
  if (resource.isRemembered) return ranks.remembered;
  // A new object never displaces one in force, and a rejected one never displaces the new one.
  if (creationTimestamp === youngest) return before ? ranks.underAdmission : ranks.changed;
  if (isMarked) return ranks.marked;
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
export function comparePrecedence(a: Contender, b: Contender): number {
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
function sinceOf({ resource, rank }: Contender): string {
  return (rank === ranks.changed ? resource.editedAt : undefined) ?? ageOf(resource);
}

/** Sorts the oldest object first. */
export function compareAge(a: Resource, b: Resource): number {
  return compareText(ageOf(a), ageOf(b)) || compareText(a.metadata.name, b.metadata.name);
}

/** Returns the time of creation as sortable text. An object without one sorts after every real timestamp. */
function ageOf({ metadata }: Resource): string {
  return metadata.creationTimestamp ?? "~";
}
