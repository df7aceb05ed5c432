/** The schemas in which a speaker reports its BGP and BFD sessions, the routes that it sends, and the routes that it accepts. */
import * as v from "valibot";
import {
  about,
  addressesMax,
  count,
  durationMs,
  family,
  flag,
  instant,
  list,
  reasonSchema,
  text,
} from "./fields.ts";

const messageCountsSchema = v.object({
  opens: count,
  updates: count,
  notifications: count,
  keepalives: count,
  routeRefreshes: count,
});
export type BgpMessageCounts = v.InferOutput<typeof messageCountsSchema>;

export const routeGroupSchema = about(
  "Routes for the peer with the same state and the same attributes",
  v.object({
    state: about(
      "`queued`: about to be sent; `withheld`: the session cannot carry it; `down`: there is no session",
      v.picklist(["sent", "queued", "withheld", "down"]),
    ),
    /** Why the routes are not sent. This field is absent in the state `sent`. */
    why: v.optional(reasonSchema),
    family,
    nextHops: about("Empty without a session. A link-local one can follow the global one", list(text, 64)),
    communities: list(text),
    localPref: v.optional(about("Sent to internal peers only", count)),
    steering: v.optional(
      v.object({
        asPathPrepend: v.optional(about("Sent to external peers only", count)),
        med: v.optional(count),
        weight: v.optional(about("Ready Pods on the node, sent as link bandwidth", count)),
        isFallback: v.optional(
          about("The node's Pods are terminating, so the ORIGIN is INCOMPLETE", v.literal(true)),
        ),
      }),
    ),
    count,
    prefixes: about("The first 1,000", list(text, 1_000)),
  }),
);
export type BgpRouteGroup = v.InferOutput<typeof routeGroupSchema>;

export const receivedRouteSchema = v.object({
  prefix: text,
  why: v.optional(reasonSchema),
  nextHop: v.optional(about("Of an installed route; a refused one has `why`", text)),
  isStale: v.optional(about("It is kept during a graceful restart", flag)),
});

export const acceptedSchema = about(
  "What a node does with the routes of a BGPPeer that has `metallb.io/accept-routes`",
  v.object({
    peer: text,
    installed: count,
    problem: v.optional(reasonSchema),
    routes: about("The first of the installed routes, and of the refused ones", list(receivedRouteSchema)),
  }),
);
export type AcceptedState = v.InferOutput<typeof acceptedSchema>;

const bfdState = v.picklist(["AdminDown", "Down", "Init", "Up"]);
const bfdIncident = v.object({ at: instant, why: text });

export const bfdSessionSchema = about(
  "A BFD session (RFC 5880)",
  v.object({
    peers: about("BGPPeers that it watches; peers with the same address share a session", list(text)),
    address: text,
    interface: v.optional(text),
    vrf: about("Empty: the default VRF", text),
    isMultihop: about("RFC 5883, on UDP port 4784; otherwise single hop, RFC 5881", flag),
    state: bfdState,
    remoteState: about("As the peer reports it", bfdState),
    since: instant,
    localDiscr: count,
    remoteDiscr: about("0 until the peer's first packet", count),
    diagnostic: v.optional(about("Why this side last went down (RFC 5880, section 4.1)", text)),
    remoteDiagnostic: v.optional(text),
    transmitIntervalMs: v.optional(about("Absent while no packets are sent periodically", durationMs)),
    detectionTimeMs: v.optional(about("How long the peer may be silent; absent while it is", durationMs)),
    echoIntervalMs: v.optional(about("Absent while no Echo packets return", durationMs)),
    lastDown: v.optional(about("When the session last left the state Up", bfdIncident)),
    lastDiscard: v.optional(about("The last packet that was dropped", bfdIncident)),
    problem: v.optional(about("Why packets cannot be sent, or not as configured", text)),
    counters: v.object({
      controlIn: count,
      controlOut: count,
      echoIn: count,
      echoOut: count,
      up: count,
      down: count,
      discarded: count,
    }),
  }),
);
export type BfdSessionRow = v.InferOutput<typeof bfdSessionSchema>;

const loggedMessage = v.object({
  at: instant,
  direction: v.picklist(["sent", "received"]),
  text,
  count: v.optional(about("How often in a row; `at` is the last time", count)),
});

export const sessionSchema = v.object({
  node: text,
  peer: about("Name of the BGPPeer", text),
  address: text,
  port: count,
  myASN: count,
  peerASN: v.optional(count),
  state: about(
    "RFC 4271, section 8.2.2",
    v.picklist(["Idle", "Connect", "Active", "OpenSent", "OpenConfirm", "Established"]),
  ),
  since: about("Start of the present state", instant),
  downSince: v.optional(about("Since when there is no session, regardless of later attempts", instant)),
  period: v.optional(about("Changes whenever the session comes up or ends. It is no time", count)),
  uptimeMs: v.optional(about("Of the last established session", durationMs)),
  holdTimeMs: v.optional(durationMs),
  keepaliveTimeMs: v.optional(durationMs),
  prefixesSent: count,
  prefixesReceived: count,
  lastError: v.optional(
    v.object({
      at: instant,
      text,
      why: v.optional(about("The error's cause", reasonSchema)),
    }),
  ),
  hasTimedOut: v.optional(about("The node's hold timer has ended the last session or attempt", flag)),
  flaps: count,
  /** The controller fills this field. */
  hasWorked: v.optional(
    about("The session is down, but was established before with the present settings", flag),
  ),
  /** The controller fills this field. */
  isUnknown: v.optional(about("The controller cannot read the speaker, so `state` says nothing", flag)),
  capabilities: list(text, 64),
  lacksGracefulRestart: v.optional(
    about("The BGPPeer asks for graceful restart, and the router did not agree", flag),
  ),
  bfd: v.optional(
    about(
      "Absent without a BFDProfile, and until BFD first reports",
      v.picklist(["up", "down", "adminDown"]),
    ),
  ),
  /** The controller fills this field. */
  lacksBfd: v.optional(about("The session is established, but its BFD session does not come up", flag)),
  /** The controller fills this field from `bfd` of the speaker's report. */
  bfdSession: v.optional(bfdSessionSchema),
  /** The controller fills this field from `returnPath` of the speaker's report. */
  returnPools: v.optional(
    about("Pools whose replies leave by this peer (`metallb.io/return-via`)", list(text, addressesMax)),
  ),
  vrf: v.optional(about("Absent in the default VRF", text)),
  isWaiting: v.optional(about("An unnumbered peer whose address is not known yet", flag)),
  families: v.optional(
    about("Absent unless Established", list(v.object({ family, sent: count, received: count }), 2)),
  ),
  routedFamilies: v.optional(
    about("The negotiated families for which the node has a next hop", list(family, 2)),
  ),
  peerID: v.optional(about("The peer's BGP identifier", count)),
  peerName: v.optional(about("The peer's host name", text)),
  pending: v.optional(about("Prefixes that are still to be sent or withdrawn", count)),
  routes: v.optional(list(routeGroupSchema)),
  messages: v.optional(v.object({ sent: messageCountsSchema, received: messageCountsSchema })),
  log: v.optional(about("The last messages, oldest first, without KEEPALIVEs", list(loggedMessage, 256))),
});
export type BgpSessionRow = v.InferOutput<typeof sessionSchema>;
