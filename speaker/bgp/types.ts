import type { BgpMessageCounts, BgpSessionRow } from "#core/cluster/mod.ts";
import type { RouteImport } from "#core/config/mod.ts";
import type { Family, IpAddress } from "#core/net/mod.ts";

/** One BGP peer of this node. A change affects only that session. */
export interface PeerSettings {
  /** BGPPeer name, unique on the node. */
  readonly name: string;
  /** Absent for an unnumbered peer: the router that advertises itself on `interface`. */
  readonly address?: IpAddress;
  /** Interface through which a link-local or unnumbered peer is reached. */
  readonly interface?: string;
  /** Who dials: this node (default), the peer, or both (RFC 4271 §6.8). */
  readonly connection?: "active" | "passive" | "both";
  /** RFC 5082 §3: accepts only packets that crossed no router. */
  readonly isTtlSecured?: boolean;
  /** How long before a planned stop routes carry GRACEFUL_SHUTDOWN (RFC 8326). Default 0. */
  readonly gracefulShutdownMs?: number;
  /** How long after the restart time the peer may keep our routes as a last resort (RFC 9494). */
  readonly longLivedStaleSeconds?: number;
  readonly port: number;
  /** The AS number sent to the peer: `localASN` if set, else `myASN`. */
  readonly myASN: number;
  /** A number, or any AS that equals (internal) or differs from (external) ours. */
  readonly peerASN: number | "internal" | "external";
  /** Local address of the TCP connection. The kernel chooses one if it is not set, or not an address of this node. */
  readonly sourceAddress?: IpAddress;
  /** IPv4. Default: the local address of the TCP connection, or for IPv6 a number derived from the node's name. */
  readonly routerID?: IpAddress;
  /** Default 90 s, or three times `keepaliveTimeMs` if only that is set; 0 disables both timers. */
  readonly holdTimeMs?: number;
  /** Default a third of the negotiated hold time. */
  readonly keepaliveTimeMs?: number;
  /**
   * ConnectRetryTime: the limit for one attempt, and the longest pause between two; pauses start at 250 ms. Default 10
   * s.
   */
  readonly connectTimeMs?: number;
  /** TCP MD5 (RFC 2385), at most 80 bytes. */
  readonly password?: string;
  /** Both families in one session. Default: only the family of the peer's address. */
  readonly dualStackAddressFamily?: boolean;
  /** The peer keeps our routes while the speaker restarts (RFC 4724). */
  readonly enableGracefulRestart?: boolean;
  /** VRF device the connection is bound to. */
  readonly vrf?: string;
  /** BFDProfile of the peer; without one BFD's state is ignored. A change does not affect the session. */
  readonly bfdProfile?: string;
  /** Which of its routes the node may install. After a change the peer is asked to send them again. */
  readonly routeImport?: RouteImport;
}

/** A peer whose address is known. */
export type PeerTarget = PeerSettings & { readonly address: IpAddress };

/** Figures for the metrics of one peer. A change of the peer's settings resets the counters. */
export interface PeerMetrics {
  readonly name: string;
  /** Text of the peer's address. */
  readonly address: string;
  readonly port: number;
  /** "" is the default VRF. */
  readonly vrf: string;
  readonly isUp: boolean;
  readonly sent: BgpMessageCounts;
  readonly received: BgpMessageCounts;
  readonly bytesSent: number;
  /** Prefixes that were announced in this session and not withdrawn. */
  readonly prefixesAnnounced: number;
  /** Prefixes whose announcement or withdrawal has not been sent yet. */
  readonly prefixesPending: number;
  readonly prefixesReceived: number;
  readonly families: Readonly<Record<Family, { readonly announced: number; readonly received: number }>>;
  readonly flaps: number;
}

export interface BgpSpeakerOptions {
  /** The router ID of IPv6 sessions without a configured one is derived from it. */
  readonly nodeName: string;
  /** A session, a prefix counter or an error changed; called at most once per turn of the event loop. */
  readonly onChange?: (sessions: Omit<BgpSessionRow, "node">[]) => void;
  /** Writes one log line for a session event. */
  readonly log?: (level: "info" | "warn", peer: string, message: string) => void;
}
