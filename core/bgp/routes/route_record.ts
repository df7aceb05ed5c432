import type { AddressArrival } from "#core/cluster/mod.ts";
import { type AddressChange, type AddressState, withdrawnMs } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import type { Moment } from "#core/time/mod.ts";

/** The progress of a route to one of its peers. */
export interface PeerProgress {
  readonly peer: string;
  /** "withheld": the session is up but cannot carry it. "down": there is no session. */
  readonly state: "sent" | "queued" | "withheld" | "down";
  /** Why it was not sent. */
  readonly why?: Reason;
}

/** One prefix over BGP on this node. */
export interface BgpRouteRecord {
  readonly prefix: string;
  readonly state: AddressState;
  readonly why: Reason;
  /** Start of this state. */
  readonly since: Moment;
  readonly peers: readonly PeerProgress[];
  /** Added to the history when the first peer is sent the route. */
  readonly arrival?: Omit<AddressArrival, "from">;
}

export type BgpRouteEvent =
  /** The route is wanted; this is its progress to its peers. */
  | {
      readonly type: "progressed";
      readonly peers: readonly PeerProgress[];
      /** The speaker just started, so the route most likely existed before. */
      readonly isStarting?: boolean;
    }
  /** No Service uses it any longer. */
  | { readonly type: "withdrawn" }
  /** Time passed. */
  | { readonly type: "recheck" };

export interface BgpSituation {
  readonly node: string;
  readonly now: Moment;
  /** Nothing is sent, so a decision counts as an announcement. */
  readonly isRecordOnly: boolean;
}

type Step = readonly [BgpRouteRecord | undefined, readonly AddressChange[]];

/**
 * Applies an event to a route on this node, and returns the new record and the entries for the history. Undefined:
 * there is no such route.
 */
export function routeTransition(
  prefix: string,
  record: BgpRouteRecord | undefined,
  event: BgpRouteEvent,
  situation: BgpSituation,
): Step {
  if (event.type === "progressed") return progressed(prefix, record, event, situation);
  const { node, now } = situation;
  if (!record) return [undefined, []];
  if (record.state === "withdrawn")
    return [now.steadyMs >= record.since.steadyMs + withdrawnMs ? undefined : record, []];
  if (event.type === "recheck") return [record, []];
  const why = reason("move.withdrawn");
  const change = {
    kind: "withdrawn",
    protocol: "bgp",
    at: now.wallMs,
    address: prefix,
    from: node,
    why,
  } as const;
  const { arrival: _, ...kept } = record;
  return [
    { ...kept, state: "withdrawn", why, since: now, peers: [] },
    record.state === "announced" ? [change] : [],
  ];
}

function progressed(
  prefix: string,
  record: BgpRouteRecord | undefined,
  { peers, isStarting = false }: Extract<BgpRouteEvent, { type: "progressed" }>,
  situation: BgpSituation,
): Step {
  const { node, now } = situation;
  const { state, why } = deriveState(peers, situation);
  const isNew = !record || record.state === "withdrawn";
  const since = record?.state === state ? record.since : now;
  const next: BgpRouteRecord = { prefix, state, why, since, peers };
  const how = { protocol: "bgp", at: now.wallMs, address: prefix } as const;
  const back = { kind: "returned", why: reason("move.back", { to: node }) } as const;
  const first = { kind: "started", why: reason("move.first"), startedAt: now } as const;
  const arrival: BgpRouteRecord["arrival"] = isNew ? (isStarting ? back : first) : record.arrival;
  if (state === "announced") {
    if (!arrival) return [next, []];
    const { startedAt, ...came } = arrival;
    const tookMs = startedAt && Math.round(now.steadyMs - startedAt.steadyMs);
    return [next, [{ ...how, ...came, to: node, tookMs }]];
  }
  if (record?.state !== "announced") return [arrival ? { ...next, arrival } : next, []];
  return [{ ...next, arrival: { ...back, startedAt: now } }, [{ ...how, kind: "lost", from: node, why }]];
}

function deriveState(
  peers: readonly PeerProgress[],
  { node, isRecordOnly }: BgpSituation,
): Pick<BgpRouteRecord, "state" | "why"> {
  if (isRecordOnly) return { state: "announced", why: reason("state.recorded", { node }) };
  const sent = peers.filter(({ state }) => state === "sent");
  if (sent.length > 0) {
    const names = sent.map(({ peer }) => peer).join(", ");
    return { state: "announced", why: reason("state.route-sent", { node, peers: names }) };
  }
  // A peer that may still succeed is the more useful reason.
  const waiting =
    peers.find(({ state }) => state === "queued") ?? peers.find(({ state }) => state === "down");
  const [why = reason("state.no-peer", { node })] = [waiting ?? peers[0]].flatMap((each) => each?.why ?? []);
  return { state: waiting ? "pending" : "blocked", why };
}
