import type { Conflict } from "#core/cluster/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";

/**
 * A conflict is over when the other host was silent for this long. A host that uses the address only sends when it is
 * asked, and neighbour caches can delay a request for a minute or more. An address that is probed is requested at least
 * once a minute.
 */
const silenceMs = { owned: 300_000, probe: 180_000 } as const;
/**
 * A conflict ends this long after a request of the delivery check that the host did not answer, unless it sends again. The check
 * asks about three more times meanwhile, so one lost frame does not end it.
 */
const unansweredMs = 20_000;
/** Other hosts remembered for one address. */
const hostsMax = 16;

export interface OpenConflict extends Conflict {
  /** Unless the host sends again. */
  readonly overAt: SteadyMs;
}

/** `isNews`: the first conflict with this host, or the first since the address is announced. */
export function addConflict(
  conflicts: readonly OpenConflict[],
  reported: Conflict,
  now: SteadyMs,
): { conflicts: readonly OpenConflict[]; isNews: boolean } {
  const known = conflicts.find(({ mac }) => mac === reported.mac);
  if (!known && conflicts.length >= hostsMax) return { conflicts, isNews: false };
  const isNews = known?.phase !== reported.phase || known.isProxy !== reported.isProxy;
  const since = isNews ? reported.since : known.since;
  const next = { ...reported, since, overAt: now + silenceMs[reported.phase] };
  return { conflicts: [...conflicts.filter((each) => each !== known), next], isNews };
}

/** Lets the conflicts on an interface end soon, because a request was sent there. A host that has answered renews its own. */
export function afterRequest(
  conflicts: readonly OpenConflict[],
  on: string,
  now: SteadyMs,
): readonly OpenConflict[] {
  const overAt = now + unansweredMs;
  const isShortened = (conflict: OpenConflict): boolean =>
    conflict.interface === on && conflict.overAt > overAt;
  if (!conflicts.some(isShortened)) return conflicts;
  return conflicts.map((each) => (isShortened(each) ? { ...each, overAt } : each));
}

/** Conflicts that are not over. A host that turns out to be a speaker does not count. */
export function openConflicts(
  conflicts: readonly OpenConflict[],
  speakerMacs: ReadonlySet<string>,
  now: SteadyMs,
): readonly OpenConflict[] {
  const open = conflicts.filter((conflict) => conflict.overAt > now && !speakerMacs.has(conflict.mac));
  return open.length === conflicts.length ? conflicts : open;
}

/** When the next of them is over; Infinity if there is none. */
export function conflictsOverAt(conflicts: readonly OpenConflict[]): SteadyMs {
  return conflicts.reduce((first, each) => Math.min(first, each.overAt), Infinity);
}

/** The conflict as users see it. */
export function shownConflict({ overAt: _, ...conflict }: OpenConflict): Conflict {
  return conflict;
}
