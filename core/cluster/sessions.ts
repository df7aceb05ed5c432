import type { Reason } from "#core/reason/mod.ts";
import type { Instant } from "./instant.ts";

export interface BgpMessageCounts {
  opens: number;
  updates: number;
  notifications: number;
  keepalives: number;
  routeRefreshes: number;
}

/** Routes to one peer with the same state and the same attributes. */
export interface BgpRouteGroup {
  /** `withheld`: the session is up but cannot carry them; `down`: there is no session. */
  state: "sent" | "queued" | "withheld" | "down";
  /** Absent for `sent`. */
  why?: Reason;
  family: "ipv4" | "ipv6";
  /** As sent to this peer; empty without a session. With IPv6, a link-local next hop can follow the global one. */
  nextHops: string[];
  communities: string[];
  /** Sent to internal peers only. */
  localPref?: number;
  count: number;
  /** The first 1,000; {@link SpeakerState.routes} names all that were sent. */
  prefixes: string[];
}

export interface BgpSessionRow {
  node: string;
  /** BGPPeer name. */
  peer: string;
  address: string;
  port: number;
  myASN: number;
  peerASN?: number;
  /** RFC 4271 §8.2.2: Idle, Connect, Active, OpenSent, OpenConfirm, Established. */
  state: "Idle" | "Connect" | "Active" | "OpenSent" | "OpenConfirm" | "Established";
  /** When the current state began. */
  since: Instant;
  /**
   * When the session was lost, regardless of later attempts; absent while it is Established and from older speakers.
   */
  downSince?: Instant;
  /** Duration of the last Established period. */
  uptimeMs?: number;
  holdTimeMs?: number;
  keepaliveTimeMs?: number;
  prefixesSent: number;
  prefixesReceived: number;
  /** In words, such as `NOTIFICATION received: OPEN Message Error, Bad Peer AS`. */
  lastError?: { at: Instant; text: string };
  flaps: number;
  capabilities: string[];
  /** Absent without a BFDProfile, and until the first BFD report. */
  bfd?: "up" | "down" | "adminDown";
  /** The BFD session that watches the peer; the console takes it from {@link SpeakerState.bfd}. */
  bfdSession?: BfdSessionRow;
  /** Absent in the default VRF. */
  vrf?: string;
  /** No connection is attempted yet, because the address of an unnumbered peer is not known. */
  isWaiting?: boolean;
  /** Counts for each family that the session carries; absent while it is not Established. */
  families?: { family: "ipv4" | "ipv6"; sent: number; received: number }[];
  /** The peer's host name (FQDN capability). */
  peerName?: string;
  /** Prefixes whose announcement or withdrawal is still to be sent. */
  pending?: number;
  /** The routes for this peer, and whether they were sent. */
  routes?: BgpRouteGroup[];
  messages?: { sent: BgpMessageCounts; received: BgpMessageCounts };
  /** The last messages as text, oldest first; KEEPALIVEs are only counted. */
  log?: {
    at: Instant;
    direction: "sent" | "received";
    text: string;
    /** How often it came in a row, if it repeats; `at` is the last time. */
    count?: number;
  }[];
}

/** One BFD session of a node (RFC 5880). */
export interface BfdSessionRow {
  /** Names of the BGPPeers that it watches: peers with the same address share a session. */
  peers: string[];
  address: string;
  interface?: string;
  /** "" is the default VRF. */
  vrf: string;
  /** Multihop as in RFC 5883, on UDP port 4784; otherwise single hop, RFC 5881. */
  isMultihop: boolean;
  /** RFC 5880 §6.2: this side's state, and the state that the peer reports. */
  state: "AdminDown" | "Down" | "Init" | "Up";
  remoteState: "AdminDown" | "Down" | "Init" | "Up";
  since: Instant;
  localDiscr: number;
  /** 0 until the peer's first packet. */
  remoteDiscr: number;
  /** Diagnostic code (RFC 5880 §4.1) in words: why this side or the peer last went down. */
  diagnostic?: string;
  remoteDiagnostic?: string;
  /** Interval of our control packets; absent while none are sent periodically. */
  transmitIntervalMs?: number;
  /** How long the peer may be silent before the session fails; absent while it is silent. */
  detectionTimeMs?: number;
  /** Interval of Echo packets; absent while none return. */
  echoIntervalMs?: number;
  /** When the session last left the state Up, and why. */
  lastDown?: { at: Instant; why: string };
  /** The peer's last packet that failed the checks on reception. */
  lastDiscard?: { at: Instant; why: string };
  /** Why packets cannot be sent, or not as configured. */
  problem?: string;
  counters: {
    controlIn: number;
    controlOut: number;
    echoIn: number;
    echoOut: number;
    up: number;
    down: number;
    discarded: number;
  };
}
