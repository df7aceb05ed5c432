import type { Cipher, MemberlistSettings, NodeState } from "#core/membership/memberlist/mod.ts";
import type { GossipMember } from "#core/speaker/mod.ts";
import type { Logger } from "#io/mod.ts";

export interface GossipOptions {
  /** `spec.nodeName`: MetalLB matches members with nodes by it. */
  readonly node: string;
  /** The address to bind to, also sent to the other members. */
  readonly address: string;
  /** UDP and TCP; MetalLB's is 7946. */
  readonly port: number;
  readonly settings: MemberlistSettings;
  /** If absent, messages are not encrypted, and a warning is logged. */
  readonly cipher?: Cipher;
  /** UDP port of the ring of watchers, sent to our other speakers. */
  readonly fastPort: number;
  readonly log: Logger;
}

export interface GossipChange {
  readonly member: GossipMember;
  /** Absent for a new member. */
  readonly previous?: NodeState;
}
