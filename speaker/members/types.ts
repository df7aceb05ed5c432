import type { Clock } from "#clock/mod.ts";
import type { MemberlistSettings, NodeState } from "#core/membership/memberlist/mod.ts";
import type { GossipMember } from "#core/speaker/mod.ts";
import type { Logger } from "#io/mod.ts";
import type { Complaint } from "./complaints.ts";

export interface GossipOptions {
  /** `spec.nodeName`: MetalLB matches members with nodes by it. */
  readonly node: string;
  /** The address to bind to, also sent to the other members. */
  readonly address: string;
  /** UDP and TCP; MetalLB's is 7946. */
  readonly port: number;
  readonly settings: MemberlistSettings;
  /** The Secret's text as in the file. If absent or empty, messages are not encrypted, and a warning is logged. */
  readonly secret?: Uint8Array;
  /** UDP port of the ring of watchers, sent to our other speakers. */
  readonly fastPort: number;
  readonly log: Logger;
  readonly clock?: Clock;
  /** In [0, 1). */
  readonly random?: () => number;
}

export interface GossipChange {
  readonly member: GossipMember;
  /** Absent for a new member. */
  readonly previous?: NodeState;
}

/** For `/api/v1/state`. */
export interface GossipState {
  readonly isListening: boolean;
  readonly address: string;
  readonly port: number;
  readonly isEncrypted: boolean;
  /** 0 is healthy; each point makes this node wait longer before it suspects others. */
  readonly health: number;
  readonly members: readonly GossipMember[];
  readonly complaints: readonly Complaint[];
  /** How often this node had to refute that it is dead or suspect. */
  readonly refutations: number;
  readonly datagramsSent: number;
  readonly datagramsReceived: number;
}
