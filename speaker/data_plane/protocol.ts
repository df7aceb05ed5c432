/**
 * The messages between the main thread and the data-plane worker, by MessagePort; the main thread signals the worker's
 * eventfd after each command. All values survive structured clone.
 */

import type { MessagePort } from "node:worker_threads";
import type { SpeakerFacts } from "#core/cluster/mod.ts";
import type { ServiceCheck, StandInRequest } from "#core/delivery/mod.ts";
import type { BfdSessionSettings, HeartbeatPeer, OwnedAddress, StandbyAddress } from "#core/speaker/mod.ts";

export type Command =
  /**
   * All addresses that this node answers for; the worker announces new ones. `losses`: how many `member` reports of
   * failed and left nodes the decision has taken into account (absent: all). Addresses taken over because of a later
   * one stay.
   */
  | { type: "own"; addresses: OwnedAddress[]; losses?: number }
  /** New and changed addresses for which this node is the backup, and those for which it no longer is. */
  | { type: "standby"; addresses: StandbyAddress[]; unwanted?: string[] }
  /**
   * The nodes that take over from this one, those with the most addresses first. They are informed first of its
   * failure.
   */
  | { type: "backups"; nodes: string[] }
  /** The heartbeat endpoints of all other speakers. */
  | { type: "peers"; peers: HeartbeatPeer[] }
  /** All speakers that memberlist reports dead or left. */
  | { type: "gone"; nodes: string[] }
  /** The worker answers with `ready`. */
  | { type: "ping" }
  /** Repeats the gratuitous burst, after a partition. */
  | { type: "announce"; addresses: string[] }
  /** All sessions. A session stays up if only its intervals change. */
  | { type: "bfd"; sessions: BfdSessionSettings[] }
  /** The whole sample of the delivery check. */
  | { type: "check-delivery"; checks: readonly ServiceCheck[] }
  /** The stand-in for the case that this speaker is killed. */
  | { type: "ask-in-advance"; standIn: StandInRequest | undefined }
  | { type: "end-stand-in" }
  /** Those of this node's facts that the main thread knows. */
  | { type: "facts"; facts: Pick<SpeakerFacts, "isRouting" | "passesOn"> }
  /**
   * Asks for the stand-in, says goodbye to the other speakers, answers until every address is claimed or `graceMs` have passed, then closes
   * every socket and ends.
   */
  | { type: "stop"; graceMs: number; standIn?: StandInRequest };

/**
 * Like {@link Command}, but only with the differences of the owned addresses. They come in pieces, so
 * that requests are answered in between.
 */
export type WireCommand = Exclude<Command, { type: "own" }> | ({ type: "own" } & OwnChange);

export interface OwnChange {
  wanted: OwnedAddress[];
  unwanted: string[];
  isLast: boolean;
  losses: number;
}

/** Settings of the worker. */
export interface WorkerOptions {
  node: string;
  /** Address and UDP port for heartbeats. */
  heartbeatAddress: string;
  heartbeatPort: number;
  /** 32 bytes; heartbeats are authenticated with it (HMAC-SHA-256). */
  heartbeatKey: Uint8Array;
  heartbeatIntervalMs: number;
  /** Interval between announcements of an address, so that switches do not forget it; Infinity: never. */
  gratuitousRefreshMs: number;
  /** Interfaces never used for announcing, as regular expressions (metallb-excludel2). */
  excludedInterfaces: string[];
  hasNetAdmin?: true;
}

/** The `workerData` of the worker. */
export interface WorkerData {
  options: WorkerOptions;
  /** Its side of the channel. */
  port: MessagePort;
  /** The eventfd that is signalled after each command. */
  bell: number;
}
