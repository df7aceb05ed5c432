import type { Instant } from "#core/cluster/mod.ts";
import type { TraceStep } from "#core/ipam/mod.ts";
import type { Reason } from "#core/reason/mod.ts";

/** How a controller with `--shadow` would decide differently from the active one. */
export interface ShadowReport {
  /** Time of the last comparison; absent until everything has been listed. */
  comparedAt?: Instant;
  /** Services of its class of type LoadBalancer. */
  services: number;
  changes: ShadowChange[];
  /** Allocations that this controller would have made differently, newest first. They stay listed as history. */
  choices?: ShadowChoice[];
  /** Layer 2 announcers compared with the cluster's ServiceL2Status objects. */
  elections: number;
  otherAnnouncers: ShadowElection[];
  /** Why announcers could not be compared. */
  notCompared?: string;
}

/**
 * The difference for a Service. `moves`: it would get other addresses; `loses`: it would lose its addresses; `gains`:
 * it waits and would get some; `records`: the same addresses, but another pool in the annotation.
 */
export type ShadowChangeKind = "moves" | "loses" | "gains" | "records";

export interface ShadowChange {
  /** `namespace/name` */
  service: string;
  kind: ShadowChangeKind;
  has: { addresses: readonly string[]; pool?: string };
  wants: { addresses: readonly string[]; pool?: string };
  /** The most important reason. */
  why?: Reason;
  /** Every step of the decision. */
  trace: readonly TraceStep[];
  /** When the difference was first seen. */
  since: Instant;
}

/** A Service that got other addresses than this controller would have allocated. */
export type ShadowChoice = Omit<ShadowChange, "kind">;

export interface ShadowElection {
  service: string;
  /** Nodes in the ServiceL2Status, sorted; several announce it at the same time. */
  has: readonly string[];
  /** The node that this controller elects; absent: none. */
  wants?: string;
  /** The most important reason. */
  why?: Reason;
  /** The rank of every node. */
  trace: readonly TraceStep[];
  since: Instant;
}
