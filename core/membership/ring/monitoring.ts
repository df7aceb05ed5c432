/* Which nodes of the heartbeat ring (failure_detector.ts) monitor which. */
import { assert } from "#core/bytes/mod.ts";
import type { Member, Roster } from "./members.ts";
import { monitorsPerNode } from "./timing.ts";

/** How many successors are considered, in order to find other zones. It also limits how many members one node monitors. */
const reach = 3 * monitorsPerNode;

/** A position in the ring: a member, or undefined for this node itself. */
type Position = Member | undefined;

/**
 * Returns the monitoring nodes of a member, or of this node if `position` is undefined. They are five of the next fifteen
 * members in the ring, spread over as many zones as possible, or all others in a ring of up to six. In the result, undefined
 * stands for this node. `isIn` decides who counts as alive.
 */
export function monitoringNodesOf(
  roster: Roster,
  position: Position,
  ownZone: string | undefined,
  isIn: (member: Member) => boolean = (member) => roster.isInRing(member),
): Position[] {
  const next: Position[] = [];
  for (const each of roster.walk("after", position?.id ?? roster.ownId)) {
    if (each && !isIn(each)) continue;
    next.push(each);
    if (next.length === reach) break;
  }
  if (next.length <= monitorsPerNode) return next;
  const zoneOf = (each: Position): string | undefined => (each ? each.zone : ownZone);
  const isOneZone = next.every((each) => zoneOf(each) === ownZone);
  const monitors = isOneZone ? next.slice(0, monitorsPerNode) : spread(next, zoneOf);
  assert(monitors.length === monitorsPerNode && !monitors.includes(position), "five others watch a member");
  return monitors;
}

/** Returns the members that this node monitors. */
export function monitoredNodesOf(
  roster: Roster,
  ownZone: string | undefined,
  isIn: (member: Member) => boolean = (member) => roster.isInRing(member),
): Member[] {
  const monitored: Member[] = [];
  let passed = 0;
  for (const each of roster.walk("before", roster.ownId)) {
    if (!each || !isIn(each)) continue;
    if (monitoringNodesOf(roster, each, ownZone, isIn).includes(undefined)) monitored.push(each);
    if (++passed === reach) break;
  }
  return monitored;
}

/** Picks the nearest position in the least used zone, again and again. */
function spread(
  positions: readonly Position[],
  zoneOf: (position: Position) => string | undefined,
): Position[] {
  const taken = new Map<string | undefined, number>();
  const left = [...positions];
  return Array.from({ length: monitorsPerNode }, () => {
    let best = 0;
    const uses = (index: number) => taken.get(zoneOf(left[index])) ?? 0;
    for (let index = 1; index < left.length; index++) if (uses(index) < uses(best)) best = index;
    const [chosen] = left.splice(best, 1);
    taken.set(zoneOf(chosen), (taken.get(zoneOf(chosen)) ?? 0) + 1);
    return chosen;
  });
}
