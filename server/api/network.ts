/** Announcements, sessions and speakers in the answers of `/api/v1`. */
import * as v from "valibot";
import {
  about,
  count,
  durationMs,
  family,
  flag,
  instant,
  pageOf,
  reason,
  serviceName,
  text,
  texts,
} from "./common.ts";

const { exactOptional: optional } = v;

const conflict = about(
  "A host other than a speaker uses an address that a node announces or should announce",
  v.object({
    address: text,
    mac: about("Of the other host", text),
    ownMac: about("Of the node's interface", text),
    interface: text,
    phase: about("`probe`: found before the node announced the address", v.picklist(["probe", "owned"])),
    since: instant,
    lastAt: instant,
  }),
);

const layer2Announcer = v.object({
  node: text,
  interfaces: texts,
  mac: about("Of the first interface", text),
  macs: optional(about("Of each interface, in the order of `interfaces`", texts)),
  since: instant,
  gratuitousAt: optional(instant),
  counters: optional(
    about(
      "ARP and NDP frames since the node announces the address",
      v.object({ requests: count, responses: count, gratuitous: count }),
    ),
  ),
  phase: optional(about("The node checks that no other host has the address", v.literal("probing"))),
  yieldingTo: optional(about("The node that takes over", text)),
});

export const layer2 = v.object({
  address: text,
  services: v.array(serviceName),
  leaders: about("The announcers. Two are a conflict; with none nobody answers.", v.array(layer2Announcer)),
  candidates: v.array(
    v.object({
      node: text,
      rank: about("1 announces, 2 is the backup; 0 is no candidate", count),
      why: reason,
    }),
  ),
  conflicts: optional(v.array(v.object({ ...conflict.entries, node: text }))),
  note: optional(reason),
});

export const layer2Page = pageOf(layer2);

export const move = v.object({
  at: instant,
  address: text,
  from: optional(text),
  to: optional(text),
  why: reason,
  tookMs: optional(durationMs),
});

const messageCounts = v.object({
  opens: count,
  updates: count,
  notifications: count,
  keepalives: count,
  routeRefreshes: count,
});

const routes = about(
  "Routes for the peer with the same state and the same attributes",
  v.object({
    state: v.picklist(["sent", "queued", "withheld", "down"]),
    why: optional(reason),
    family,
    nextHops: texts,
    communities: texts,
    localPref: optional(count),
    count,
    prefixes: about("The first 1,000", texts),
  }),
);

const bfdState = v.picklist(["AdminDown", "Down", "Init", "Up"]);
const bfdEnd = v.object({ at: instant, why: text });

const bfdSession = about(
  "A BFD session (RFC 5880)",
  v.object({
    peers: about("BGPPeers that it watches", texts),
    address: text,
    interface: optional(text),
    vrf: about("Empty: the default VRF", text),
    isMultihop: flag,
    state: bfdState,
    remoteState: bfdState,
    since: instant,
    localDiscr: count,
    remoteDiscr: count,
    diagnostic: optional(text),
    remoteDiagnostic: optional(text),
    transmitIntervalMs: optional(durationMs),
    detectionTimeMs: optional(durationMs),
    echoIntervalMs: optional(durationMs),
    lastDown: optional(bfdEnd),
    lastDiscard: optional(about("The last packet that was dropped", bfdEnd)),
    problem: optional(text),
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

export const session = v.object({
  node: text,
  peer: about("Name of the BGPPeer", text),
  address: text,
  port: count,
  myASN: count,
  peerASN: optional(count),
  state: about(
    "RFC 4271, section 8.2.2",
    v.picklist(["Idle", "Connect", "Active", "OpenSent", "OpenConfirm", "Established"]),
  ),
  since: about("Start of the present state", instant),
  downSince: optional(about("Since when there is no session", instant)),
  uptimeMs: optional(about("Of the last established session", durationMs)),
  holdTimeMs: optional(durationMs),
  keepaliveTimeMs: optional(durationMs),
  prefixesSent: count,
  prefixesReceived: count,
  lastError: optional(v.object({ at: instant, text })),
  flaps: count,
  capabilities: texts,
  bfd: optional(v.picklist(["up", "down", "adminDown"])),
  bfdSession: optional(bfdSession),
  vrf: optional(text),
  isWaiting: optional(about("An unnumbered peer whose address is not known yet", flag)),
  families: optional(v.array(v.object({ family, sent: count, received: count }))),
  peerName: optional(about("The peer's host name", text)),
  pending: optional(about("Prefixes that are still to be sent or withdrawn", count)),
  routes: optional(v.array(routes)),
  messages: optional(v.object({ sent: messageCounts, received: messageCounts })),
  log: optional(
    about(
      "The last messages, oldest first, without KEEPALIVEs",
      v.array(
        v.object({
          at: instant,
          direction: v.picklist(["sent", "received"]),
          text,
          count: optional(about("How often in a row; `at` is the last time", count)),
        }),
      ),
    ),
  ),
});

export const peerSession = v.object({
  ...session.entries,
  past: about(
    "How it fared over the last `hours`, from the history",
    v.object({
      periods: about(
        "Oldest first. `unknown`: nothing was recorded, or the speaker did not answer",
        v.array(
          v.object({
            from: instant,
            to: instant,
            state: v.picklist(["up", "down", "unknown"]),
            why: optional(text),
          }),
        ),
      ),
      downMs: about("In total", durationMs),
      outages: count,
    }),
  ),
});

const route = about(
  "A prefix for a peer, with the nodes that send it alike",
  v.object({
    peer: about("Name of the BGPPeer", text),
    prefix: text,
    services: about("`namespace/name`", texts),
    state: about(
      "`queued`: about to be sent; `withheld`: the session cannot carry it; `down`: there is no session",
      v.picklist(["sent", "queued", "withheld", "down"]),
    ),
    why: optional(reason),
    nodes: texts,
    nextHops: texts,
    communities: texts,
    localPref: optional(about("Sent to internal peers only", count)),
  }),
);

export const routePage = v.object({
  ...pageOf(route).entries,
  unlisted: about("Further routes, which the speakers count and do not name", count),
});

export const speaker = v.object({
  node: text,
  pod: text,
  address: text,
  answers: about("False: the controller cannot reach it", flag),
  lastSeen: optional(instant),
  error: optional(text),
  version: optional(text),
  startedAt: optional(instant),
  announcedLayer2: about("Addresses", count),
  announcedBgp: about("Routes", count),
  sessionsUp: count,
  sessionsTotal: count,
  members: about("Live speakers that it knows, itself included", count),
  membersBy: optional(
    about("By how it knows them", v.object({ ring: count, memberlist: count, pod: count })),
  ),
  isDraining: optional(flag),
  isRingBlocked: optional(about("No other speaker is heard on the ring's port", flag)),
  cachedSince: optional(about("Without the API server since then", instant)),
  recordOnly: about("It lacks the privileges to announce, and records what it would do", flag),
});

const member = v.object({
  node: text,
  address: text,
  state: v.picklist(["alive", "dead", "left"]),
  since: instant,
  lastHeardAt: optional(instant),
  by: optional(v.picklist(["ring", "memberlist", "pod"])),
  roundTripMs: optional(durationMs),
});

const ring = about(
  "How the speaker takes part in the ring of heartbeats",
  v.object({
    port: about("UDP", count),
    isBlocked: flag,
    watchers: about("Nodes that watch this one", texts),
    targets: about("Nodes that this one watches", texts),
    awareness: about(
      "0: its timers are on time. Higher: it waits longer before it reports others.",
      v.number(),
    ),
    accusations: count,
    vetoes: count,
    verdicts: about(
      "The last failures, newest first",
      v.array(
        v.object({
          at: instant,
          node: text,
          silentMs: optional(durationMs),
          accusers: texts,
          hasWitness: optional(about("Confirmed by the gateway alone", flag)),
        }),
      ),
    ),
  }),
);

export const speakerDetail = v.object({
  ...speaker.entries,
  interfaces: v.array(
    v.object({
      name: text,
      mac: text,
      isUsable: flag,
      unusable: optional(about("Why not, such as `no-carrier`", text)),
      addresses: texts,
    }),
  ),
  fellows: about("The other speakers as this one sees them", v.array(member)),
  ring: optional(ring),
  conflicts: v.array(conflict),
  facts: optional(
    about(
      "What it tells the other speakers about itself",
      v.object({
        interfaces: v.array(v.object({ name: text, connected: texts })),
        isTruncated: flag,
        stableSince: instant,
        flaps: count,
        isAnswering: flag,
        ranksReadiness: optional(v.literal(true)),
      }),
    ),
  ),
});

export const membership = v.object({
  extras: about(
    "Drain, damping, failback, spread and interfaces take effect once every live speaker describes itself",
    v.object({ inForce: flag, silent: about("Nodes that do not", texts) }),
  ),
  ringBlocked: v.array(v.object({ node: text, port: count })),
});
