import type { ConfigIssue } from "#core/config/mod.ts";
import type { DhcpReport } from "#core/ipam/mod.ts";
import type { AddressRecord, HistoryEntry } from "./address_record.ts";
import type { Instant } from "./instant.ts";
import type { AddressConflict, Move } from "./moves.ts";
import type { BfdSessionRow, BgpSessionRow } from "./sessions.ts";

/** A speaker's answer to `GET /api/v1/state`. */
export interface SpeakerState {
  /** Increases with every change; `?after=N` waits for a larger one. */
  version: number;
  node: string;
  pod: string;
  build: string;
  startedAt: Instant;
  recordOnly: boolean;
  /** The flags that change what it announces. Absent: an older speaker. */
  flags?: { ignoreExcludeLabel: boolean; loadBalancerClass: string };
  /**
   * State of each address that this node announces, should announce or recently announced. Absent: an older speaker.
   */
  addresses?: AddressRecord[];
  /** Events about addresses on this node, newest first. Absent: an older speaker. */
  history?: HistoryEntry[];
  announcements: {
    address: string;
    services: readonly string[];
    protocol: "layer2";
    interfaces: readonly { name: string; mac: string }[];
    since: Instant;
    gratuitousAt?: Instant;
    requests: number;
    responses: number;
    gratuitous: number;
    /** The speaker checks whether another host has the address. */
    phase?: "probing";
    /** The next announcer; this node answers until the next one does. */
    yieldingTo?: string;
  }[];
  /** Addresses announced over BGP, with the peers each is sent to. */
  routes: { prefix: string; services: string[]; peers: string[]; since: Instant }[];
  sessions: Omit<BgpSessionRow, "node">[];
  /** A change of the counters alone does not end a long poll. Absent: a speaker without BFD. */
  bfd?: BfdSessionRow[];
  members: SpeakerMember[];
  moves: Move[];
  issues: ConfigIssue[];
  /** Next hops of the node's default routes, which no pool should contain. */
  gateways?: string[];
  /** The IPv6 /64s of the interfaces that are neither deprecated nor stale, the newest first. */
  prefixes?: { interface: string; prefix: string }[];
  /** The DHCP clients that this node runs. */
  dhcp?: DhcpReport[];
  /** Its DHCP clients send the identifier and the host name that the controller has stored. */
  readsDhcpIdentity?: boolean;
  conflicts?: AddressConflict[];
  /** The API server has been away since then, and the speaker uses its last known state. */
  cachedSince?: Instant;
  /** Missing rights. */
  denials?: MissingRight[];
  /** All interfaces except those excluded by name. */
  interfaces?: SpeakerInterface[];
  facts?: SpeakerFactsState;
  ring?: RingSummary;
  memberlist?: MemberlistState;
}

export interface MissingRight {
  /** As in a Role: `list`. */
  verb: string;
  /** Plural, with the subresource: `services/status`. */
  resource: string;
  since: Instant;
  /** The API server's message. */
  message: string;
}

/** Another speaker, as this one sees it. */
export interface SpeakerMember {
  node: string;
  address: string;
  state: "alive" | "dead" | "left";
  since: Instant;
  lastHeardAt?: Instant;
  /** The source of the state: the ring, memberlist, or the readiness of its Pod if both receive nothing from it. */
  by?: "ring" | "memberlist" | "pod";
  roundTripMs?: number;
}

export interface SpeakerInterface {
  name: string;
  mac: string;
  isUsable: boolean;
  /** Why it cannot be used: `down`, `no-carrier`, `enslaved`, … */
  unusable?: string;
  addresses: string[];
}

/** A speaker's description of itself, which it sends to all others. */
export interface SpeakerFactsState {
  interfaces: { name: string; connected: string[] }[];
  isTruncated: boolean;
  /** Since when the others have received its heartbeats without a break. */
  stableSince: Instant;
  /** How often it failed within the damping window. */
  flaps: number;
  isAnswering: boolean;
  /** It ranks nodes with ready endpoints before those with terminating ones; absent from older releases. */
  ranksReadiness?: true;
}

/** One speaker's part in memberlist. */
export interface MemberlistState {
  readonly isListening: boolean;
  readonly address: string;
  /** UDP and TCP. */
  readonly port: number;
  readonly isEncrypted: boolean;
  /** 0 is healthy; each point more makes this speaker wait one more probe before it suspects another. */
  readonly health: number;
  readonly members: readonly {
    readonly node: string;
    readonly address: string;
    readonly port: number;
    readonly state: "alive" | "suspect" | "dead" | "left";
    readonly since: Instant;
    readonly incarnation: number;
    /** Absent for MetalLB's speakers. */
    readonly capability?: number;
    readonly rttMs?: number;
    readonly accusers?: readonly string[];
  }[];
  /** Why this speaker cannot reach another: a different key, a blocked port, a name already in use. */
  readonly complaints: readonly {
    readonly peer: string;
    readonly code: string;
    readonly text: string;
    readonly at: Instant;
    readonly count: number;
  }[];
  /** How often it had to refute a suspicion about itself. */
  readonly refutations: number;
  readonly datagramsSent: number;
  readonly datagramsReceived: number;
}

/** One speaker's part in the ring. */
export interface RingSummary {
  /** UDP. */
  port: number;
  /** No heartbeat arrives on the port although there are other speakers. */
  isBlocked: boolean;
  /** The nodes that watch this one, and the nodes that it watches. */
  watchers: string[];
  targets: string[];
  /** 0: its own timers are on time. Each step more makes it wait longer before it suspects others. */
  awareness: number;
  /** Since its start: how often it suspected others, and how often others refuted it. */
  accusations: number;
  vetoes: number;
  /** The last failures that it detected or learned of, newest first. */
  verdicts: {
    at: Instant;
    node: string;
    silentMs?: number;
    accusers: string[];
    /** No other speaker could confirm it, but the gateway answered, so this node's own link works. */
    hasWitness?: boolean;
  }[];
}
