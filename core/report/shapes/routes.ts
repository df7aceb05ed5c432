import * as v from "valibot";
import {
  about,
  type BgpSessionRow,
  count,
  durationMs,
  instant,
  reasonSchema,
  receivedRouteSchema,
  routeGroupSchema,
  sessionSchema,
  text,
  texts,
} from "#core/cluster/shapes/mod.ts";
import { type Column, pageOf } from "./common.ts";

const { state, why, nextHops, communities, localPref, steering } = routeGroupSchema.entries;

export const routeSchema = about(
  "A prefix for a peer, with the nodes that send it alike",
  v.object({
    peer: about("Name of the BGPPeer", text),
    prefix: text,
    services: about("`namespace/name`", texts),
    state,
    why,
    nodes: texts,
    nextHops,
    communities,
    localPref,
    steering,
  }),
);
export type PeerRoute = v.InferOutput<typeof routeSchema>;

export const routeColumns: readonly Column<PeerRoute>[] = [
  "peer",
  "prefix",
  "state",
  "services",
  "nodes",
  "nextHops",
  "communities",
  "localPref",
  "why",
  ["asPathPrepend", (row) => row.steering?.asPathPrepend],
  ["med", (row) => row.steering?.med],
  ["weight", (row) => row.steering?.weight],
];

export const routePageSchema = v.object({
  ...pageOf(routeSchema),
  unlisted: about(
    "Further routes: a speaker names the first 1,000 with the same state and attributes",
    count,
  ),
});

export type RoutePage = v.InferOutput<typeof routePageSchema>;

/** All routes for one peer, ordered by prefix. */
export type PeerRoutes = Pick<RoutePage, "rows" | "unlisted">;

export const acceptedRoutesSchema = about(
  "The routes that nodes take from a BGPPeer",
  v.object({
    filter: about("`metallb.io/accept-routes`", text),
    limit: count,
    installed: about("On the node that has the most", count),
    problems: v.array(reasonSchema),
    rows: about(
      "Refused ones first. A node lists up to 50 of either kind",
      v.array(v.object({ ...receivedRouteSchema.entries, nodes: texts })),
    ),
  }),
);
export type AcceptedRoutes = v.InferOutput<typeof acceptedRoutesSchema>;

export const sessionColumns: readonly Column<BgpSessionRow>[] = [
  "node",
  "peer",
  "address",
  "state",
  "since",
  "prefixesSent",
  "prefixesReceived",
  "flaps",
  ["lastError", (row) => row.lastError?.text],
];

const periodSchema = v.object({
  from: instant,
  to: instant,
  state: about(
    "`unknown`: nothing was recorded, or the speaker did not answer",
    v.picklist(["up", "down", "unknown"]),
  ),
  why: v.optional(about("Why it was down", text)),
});
export type SessionPeriod = v.InferOutput<typeof periodSchema>;

const pastSchema = about(
  "How it fared over the last `hours`, from the history",
  v.object({
    periods: about("Oldest first, without gaps", v.array(periodSchema)),
    downMs: about("In total", durationMs),
    outages: count,
  }),
);
export type SessionPast = v.InferOutput<typeof pastSchema>;

export const peerSessionSchema = v.object({ ...sessionSchema.entries, past: pastSchema });
export type PeerSession = v.InferOutput<typeof peerSessionSchema>;
