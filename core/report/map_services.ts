/* The Services as the map needs them. */
import { byService, type ClusterState, computedTable, type OfState, podsByNode } from "#core/cluster/mod.ts";
import type { Rows } from "#core/table/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { answeringFor, routingNodes } from "./announcements.ts";
import type { Thing } from "./map_boxes.ts";
import { isReachable } from "./problems/reach.ts";
import { healthOf, requestLoss, shownPhase } from "./service_verdicts.ts";

/** The nodes that announce a Service. */
export interface Announcers {
  readonly layer2: readonly string[];
  readonly bgp: readonly string[];
}

/** A predicted state, and the Services whose announcers differ in it. */
export interface Predicted {
  readonly state: ClusterState;
  readonly changed: ReadonlyMap<string, Announcers>;
}

export interface MapService extends Thing {
  readonly address: string | undefined;
  /** Services with the same announcers mostly have the same object here. */
  readonly announcers: Announcers;
  /** The number of the Service's Pods on each node. */
  readonly pods: readonly (readonly [node: string, count: number])[];
  readonly movedFrom?: string;
}

/** A move is marked for this long. */
const movedMs = 60_000;
const returnMs = 4_000;
const sharedMax = 4_096;
const states = { down: "down", announced: "unchecked", answers: "good" } as const;

const shared = new Map<string, Announcers>();

function sharedAnnouncers(announcers: Announcers): Announcers {
  const key = `${announcers.layer2} ${announcers.bgp}`;
  if (shared.size >= sharedMax) shared.clear();
  return shared.getOrInsert(key, announcers);
}

export const mapServices: OfState<Rows<MapService>> = byService((state, { key, status, endpoints }) => {
  const move = recentMoves(state).get(key);
  const addresses = state.groups.addressesOf(key);
  const layer2 = addresses.flatMap((address) => answeringFor(state, address));
  return {
    name: key,
    group: (addresses.length > 0 && state.allocations.announced(key)?.pool) || "",
    state: shownPhase(state, key) ?? stateOf(state, key, status === "partial"),
    movedFrom: move && layer2.includes(move.to) ? move.from : undefined,
    address: addresses[0],
    announcers: sharedAnnouncers({ layer2, bgp: routingNodes(state, key) }),
    pods: [...podsByNode(endpoints)],
  };
});

function stateOf(state: ClusterState, service: string, isPartial: boolean): Thing["state"] {
  const health = healthOf(state, service);
  if (!health) return "waiting";
  return requestLoss(state, service) ?? (isPartial && health !== "down" ? "partial" : states[health]);
}

/** The last one of each Service. */
const recentMoves = computedTable((state) => {
  const moves = new Map<string, { from: string; to: string }>();
  for (const { at, address, from, to, tookMs } of state.speakers.moves
    .list(Number.POSITIVE_INFINITY)
    .reverse())
    if (
      from &&
      to &&
      from !== to &&
      !state.isPast(at + movedMs) &&
      (tookMs !== undefined || !hasJustReturned(state, from, at))
    )
      for (const service of state.groups.holdersOf(address)) moves.set(service, { from, to });
  return moves;
});

/** A node that was cut off gives back addresses that it never had. `wasCutOff` would also delay true moves, and needs the incidents. */
function hasJustReturned({ nodeVerdicts, speakers }: ClusterState, node: string, at: WallMs): boolean {
  const verdict = nodeVerdicts.get(node);
  const { absences = [] } = speakers.announcers.stateOf(node) ?? {};
  return absences.length > 0 && verdict?.state === "alive" && Math.abs(at - verdict.since) < returnMs;
}

export function afterChange(current: MapService, { state: after, changed }: Predicted): MapService {
  const pods = [...podsByNode(after.services.get(current.name)?.endpoints ?? [])];
  const next = changed.get(current.name);
  if (!next) return { ...current, pods, movedFrom: undefined };
  const [from] = current.announcers.layer2;
  const [to = from] = next.layer2;
  return {
    ...current,
    pods,
    state: isReachable(after, current.name) ? "unchecked" : "down",
    announcers: sharedAnnouncers(next),
    movedFrom: from === to ? undefined : from,
  };
}
