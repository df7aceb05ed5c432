/* The Services as the map needs them. It looks at all of them after every change, so each is only derived when it changes. */
import { type ClusterState, cachedByRecord, podsByNode, type ServiceRecord } from "#core/cluster/mod.ts";
import { answeringFor, routingNodes } from "./announcements.ts";
import type { Thing } from "./map_boxes.ts";
import { isAnnouncedElsewhere, isReachable, unreachableServices } from "./problems/reach.ts";
import { proofsOf } from "./proofs.ts";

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
  /** Their number by node. */
  readonly pods: readonly (readonly [node: string, count: number])[];
  readonly movedFrom?: string;
}

/** A move is marked for this long. */
const movedMs = 60_000;
const sharedMax = 4_096;
const states = { pending: "waiting", unannounced: "down", partial: "partial", announced: "good" } as const;

const shared = new Map<string, Announcers>();

function sharedAnnouncers(announcers: Announcers): Announcers {
  const key = `${announcers.layer2} ${announcers.bgp}`;
  if (shared.size >= sharedMax) shared.clear();
  return shared.getOrInsert(key, announcers);
}

const reported = cachedByRecord((state, { key, status = "pending", endpoints }): MapService => {
  const addresses = state.groups.addressesOf(key);
  const layer2 = addresses.flatMap((address) => answeringFor(state, address));
  return {
    name: key,
    group: (addresses.length > 0 && state.book.announced(key)?.pool) || "",
    state: states[status],
    address: addresses[0],
    announcers: sharedAnnouncers({ layer2, bgp: routingNodes(state, key) }),
    pods: [...podsByNode(endpoints)],
  };
});

export function mapServices(
  state: ClusterState,
  records: readonly Iterable<ServiceRecord>[],
  predicted?: Predicted,
): MapService[] {
  const unreachable = unreachableServices(state);
  const moves = predicted ? new Map<string, never>() : recentMoves(state);
  const all: MapService[] = [];
  for (const some of records)
    for (const record of some) {
      let service = predicted ? afterChange(state, record, predicted) : reported(state, record);
      const isChanged = predicted?.changed.has(record.key);
      if (!isChanged && unreachable.size > 0 && unreachable.has(record.key))
        service = { ...service, state: "down" };
      if (record.status === "unannounced" && isAnnouncedElsewhere(state, record.key))
        service = { ...service, state: "good" };
      if (service.state === "good" && (isChanged || !proofsOf(state, record.key)))
        service = { ...service, state: "unchecked" };
      const move = moves.size > 0 ? moves.get(record.key) : undefined;
      all.push(
        move && service.announcers.layer2.includes(move.to) ? { ...service, movedFrom: move.from } : service,
      );
    }
  return all;
}

/** The last one of each Service. */
function recentMoves({ speakers, groups, now }: ClusterState): Map<string, { from: string; to: string }> {
  const moves = new Map<string, { from: string; to: string }>();
  for (const { at, address, from, to } of speakers.moves.list(Number.POSITIVE_INFINITY).reverse())
    if (from && to && from !== to && now.wallMs - at < movedMs)
      for (const service of groups.holdersOf(address)) moves.set(service, { from, to });
  return moves;
}

function afterChange(
  state: ClusterState,
  record: ServiceRecord,
  { state: after, changed }: Predicted,
): MapService {
  const current = {
    ...reported(state, record),
    pods: [...podsByNode(after.services.get(record.key)?.endpoints ?? [])],
  };
  const next = changed.get(record.key);
  if (!next) return current;
  const [from, to] = [current.announcers.layer2[0], next.layer2[0]];
  return {
    ...current,
    state: isReachable(after, record.key) ? "good" : "down",
    announcers: sharedAnnouncers(next),
    movedFrom: to !== undefined && from !== to ? from : undefined,
  };
}
