/**
 * The messages between the main thread and the data-plane worker, by MessagePort; the main thread signals the worker's
 * eventfd after each command. All values survive structured clone.
 */

import type { MessagePort } from "node:worker_threads";
import type { StandInRequest } from "#core/delivery/mod.ts";
import type { DataPlaneAction, DataPlaneEvent, OwnedAddress } from "#core/speaker/mod.ts";
import type { FeatureChange } from "#core/supervisor/mod.ts";

export type Command =
  | Exclude<DataPlaneAction, { do: "answer" }>
  | ({ do: "answer" } & AnswerPiece)
  /** The worker answers with `ready`. */
  | { do: "ping" }
  /**
   * Asks for the stand-in, says goodbye to the other speakers, answers until every address is claimed or `graceMs` have
   * passed, then closes every socket and ends.
   */
  | { do: "stop"; graceMs: number; standIn?: StandInRequest };

/** The worker has no log of its own, so the main thread logs the changes of its features. */
export type WorkerReport = DataPlaneEvent | { type: "feature-changed"; change: FeatureChange };

/** "answer" crosses as the difference to the one before, and in pieces, so that requests are answered in between. */
export interface AnswerPiece {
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
  takeoverDelayMs?: number;
  /** Its first facts must have it, or a cordoned node would get its addresses back for a moment. */
  drainsOnCordon?: true;
  /** Interval between announcements of an address, so that switches do not forget it; Infinity: never. */
  gratuitousRefreshMs: number;
  refreshesBothFrames?: boolean;
  /** Interfaces never used for announcing, as regular expressions (metallb-excludel2). */
  excludedInterfaces: string[];
  hasNetAdmin?: true;
  /** Interval between listings of all interfaces; 10 s by default. */
  rescanMs?: number;
}

/** The `workerData` of the worker. */
export interface WorkerData {
  options: WorkerOptions;
  /** Its side of the channel. */
  port: MessagePort;
  /** The eventfd that is signalled after each command. */
  bell: number;
}
