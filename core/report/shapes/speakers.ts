import type {
  AddressConflict,
  Instant,
  RingSummary,
  SpeakerFactsState,
  SpeakerInterface,
  SpeakerMember,
} from "#core/cluster/mod.ts";

export interface SpeakerRow {
  node: string;
  pod: string;
  address: string;
  /** False: it did not answer; `lastSeen` and `error` have the time and the reason. */
  answers: boolean;
  lastSeen?: Instant;
  error?: string;
  version?: string;
  startedAt?: Instant;
  announcedLayer2: number;
  announcedBgp: number;
  sessionsUp: number;
  sessionsTotal: number;
  members: number;
  /** Number of live members by the source of their state: the ring, memberlist, or only their Pod's readiness. */
  membersBy?: { ring: number; memberlist: number; pod: number };
  /** `metallb.io/drain` on its Node. */
  isDraining?: boolean;
  /** No heartbeat arrives on the ring's port although there are other speakers. */
  isRingBlocked?: boolean;
  /** Since when it has used its last known state because it cannot reach the API server. */
  cachedSince?: Instant;
  /** It only records what it would announce, because it lacks privileges. */
  recordOnly: boolean;
}

/** One speaker with everything it reports about itself and the others. */
export interface SpeakerDetail extends SpeakerRow {
  interfaces: SpeakerInterface[];
  fellows: SpeakerMember[];
  ring?: RingSummary;
  conflicts: AddressConflict[];
  /** The facts that it sends to the others; absent if it sends none. */
  facts?: SpeakerFactsState;
}

/** How the speakers of the cluster watch each other. */
export interface MembershipSummary {
  /** Drain, damping, failback, spread and interfaces only take effect while every live speaker sends its facts. */
  extras: { inForce: boolean; silent: string[] };
  /** Nodes that receive nothing on the ring's port: only memberlist can detect their failure. */
  ringBlocked: { node: string; port: number }[];
}
