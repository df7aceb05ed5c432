/**
 * The messages between the main thread and the data-plane worker, by MessagePort; the main thread signals the worker's
 * eventfd after each command. All values survive structured clone.
 */

import type { MessagePort } from "node:worker_threads";
import type { StandInRequest } from "#core/delivery/mod.ts";
import type { DataPlaneAction, DataPlaneEvent, OwnedAddress } from "#core/speaker/mod.ts";
import type { FeatureChange } from "#core/supervisor/mod.ts";
import type { KeepaliveOrder } from "../keepalives/mod.ts";

/** A message from the main thread to the worker. */
export type Command =
  | Exclude<DataPlaneAction, { do: "answer" }>
  | ({ do: "answer" } & AnswerPiece)
  | { do: "keep-bgp-alive"; order: KeepaliveOrder }
  /** The worker answers with `ready`. */
  | { do: "ping" }
  /** memberlist listens on this UDP port, and its socket lets the heartbeat ring share it. */
  | { do: "share-port"; port: number }
  /**
   * The worker asks for the stand-in, which will answer for this node while its speaker restarts, and says goodbye to the
   * other speakers. It answers until other nodes announce every address or `graceMs` have passed, and then closes every
   * socket and ends.
   */
  | { do: "stop"; graceMs: number; standIn?: StandInRequest };

/**
 * A message from the worker to the main thread. The worker has no log of its own, so it also reports changes of its
 * features.
 */
export type WorkerReport = DataPlaneEvent | { type: "feature-changed"; change: FeatureChange };

/**
 * A change of the addresses that the worker answers ARP and NDP for. A large change is sent in pieces, so that requests are
 * answered in between.
 */
export interface AnswerPiece {
  wanted: OwnedAddress[];
  unwanted: string[];
  isLast: boolean;
  /**
   * The number of speakers' failures that the main thread knows of. The worker keeps what it has taken over after later
   * ones.
   */
  losses: number;
}

/** The settings of the worker. */
export interface WorkerOptions {
  node: string;
  /** The address and UDP port for heartbeats. */
  heartbeatAddress: string;
  heartbeatPort: number;
  /** The 32 bytes that authenticate heartbeats (HMAC-SHA-256). */
  heartbeatKey: Uint8Array;
  heartbeatIntervalMs: number;
  takeoverDelayMs?: number;
  /**
   * A cordon counts as a drain. The first facts that the node publishes must say so, or it would get its addresses back for
   * a moment.
   */
  drainsOnCordon?: true;
  /** The interval between announcements of an address, so that switches do not forget it. Infinity means never. */
  gratuitousRefreshMs: number;
  refreshesBothFrames?: boolean;
  /** Regular expressions for the interfaces on which nothing is announced (metallb-excludel2). */
  excludedInterfaces: string[];
  hasNetAdmin?: true;
  /** The speaker runs in a Pod, so its threads share that container's CPU time with no other program. */
  isInPod?: boolean;
  /** The interval between listings of all interfaces. The default is 10 s. */
  rescanMs?: number;
}

/** The `workerData` of the worker. */
export interface WorkerData {
  options: WorkerOptions;
  /** The worker's end of the message channel. */
  port: MessagePort;
  /** The eventfd that is signalled after each command. */
  bell: number;
}
