import type { AddressArrival } from "#core/cluster/mod.ts";
import { type AddressChange, type AddressState, withdrawnMs } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";

/** The delivery of a route to one of its peers. */
export interface PeerDelivery {
  readonly peer: string;
  /** "withheld": the session is up but cannot carry it. */
  readonly state: "sent" | "queued" | "withheld" | "down";
  /** Why it was not sent. */
  readonly why?: Reason;
}

/** One prefix over BGP on this node. */
export interface BgpRouteRecord {
  readonly prefix: string;
  readonly state: AddressState;
  readonly why: Reason;
  /** Start of this state, epoch ms. */
  readonly since: number;
  readonly peers: readonly PeerDelivery[];
  /** Added to the history when the first peer is sent the route. */
  readonly arrival?: Omit<AddressArrival, "from">;
}

export type BgpRouteEvent =
  /** The route is wanted; this is its delivery to its peers. */
  | {
      readonly type: "delivered";
      readonly peers: readonly PeerDelivery[];
      /** The speaker just started, so the route most likely existed before. */
      readonly isStarting?: boolean;
    }
  /** No Service uses it any longer. */
  | { readonly type: "withdrawn" }
  /** Time passed. */
  | { readonly type: "look" };

export interface BgpSituation {
  readonly node: string;
  readonly now: number;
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
  is: BgpRouteRecord | undefined,
  event: BgpRouteEvent,
  situation: BgpSituation,
): Step {
  if (event.type === "delivered") return delivered(prefix, is, event, situation);
  const { node, now } = situation;
  if (!is) return [undefined, []];
  if (is.state === "withdrawn") return [now >= is.since + withdrawnMs ? undefined : is, []];
  if (event.type === "look") return [is, []];
  const why = reason("move.withdrawn");
  const change = { kind: "withdrawn", protocol: "bgp", at: now, address: prefix, from: node, why } as const;
  const { arrival: _, ...kept } = is;
  return [
    { ...kept, state: "withdrawn", why, since: now, peers: [] },
    is.state === "announced" ? [change] : [],
  ];
}

function delivered(
  prefix: string,
  is: BgpRouteRecord | undefined,
  { peers, isStarting = false }: Extract<BgpRouteEvent, { type: "delivered" }>,
  situation: BgpSituation,
): Step {
  const { node, now } = situation;
  const { state, why } = judge(peers, situation);
  const isNew = !is || is.state === "withdrawn";
  const since = is?.state === state ? is.since : now;
  const next: BgpRouteRecord = { prefix, state, why, since, peers };
  const how = { protocol: "bgp", at: now, address: prefix } as const;
  const back = { kind: "returned", why: reason("move.back", { to: node }) } as const;
  const first = { kind: "started", why: reason("move.first"), startedAt: now } as const;
  const arrival: BgpRouteRecord["arrival"] = isNew ? (isStarting ? back : first) : is.arrival;
  if (state === "announced") {
    if (!arrival) return [next, []];
    const { startedAt, ...came } = arrival;
    const tookMs = startedAt === undefined ? undefined : now - startedAt;
    return [next, [{ ...how, ...came, to: node, ...(tookMs !== undefined && { tookMs }) }]];
  }
  if (is?.state !== "announced") return [arrival ? { ...next, arrival } : next, []];
  return [{ ...next, arrival: { ...back, startedAt: now } }, [{ ...how, kind: "lost", from: node, why }]];
}

function judge(
  peers: readonly PeerDelivery[],
  { node, isRecordOnly }: BgpSituation,
): Pick<BgpRouteRecord, "state" | "why"> {
  if (isRecordOnly) return { state: "announced", why: reason("state.recorded", { node }) };
  const sent = peers.filter(({ state }) => state === "sent");
  if (sent.length > 0) {
    const names = sent.map(({ peer }) => peer).join(", ");
    return { state: "announced", why: reason("state.route-sent", { node, peers: names }) };
  }
  // A delivery that may still succeed is the more useful reason.
  const waiting =
    peers.find(({ state }) => state === "queued") ?? peers.find(({ state }) => state === "down");
  const [why = reason("state.no-peer", { node })] = [waiting ?? peers[0]].flatMap((each) => each?.why ?? []);
  return { state: waiting ? "pending" : "blocked", why };
}
