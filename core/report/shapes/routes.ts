import type { BgpRouteGroup, Instant } from "#core/cluster/mod.ts";
import type { Reason } from "#core/reason/mod.ts";

/** A prefix sent to one peer, with all nodes that send the same route. */
export interface PeerRoute {
  /** BGPPeer name. */
  peer: string;
  prefix: string;
  /** `namespace/name` of the Services with this address. */
  services: string[];
  state: BgpRouteGroup["state"];
  /** Absent for `sent`. */
  why?: Reason;
  nodes: string[];
  nextHops: string[];
  communities: string[];
  /** Sent to internal peers only. */
  localPref?: number;
}

export interface PeerRoutes {
  /** Ordered by prefix. */
  rows: PeerRoute[];
  /** Routes that are not listed: a speaker lists the first 1,000 with the same state and attributes. */
  unlisted: number;
}

/** A period in which a session was up, down or unknown. */
export interface SessionPeriod {
  from: Instant;
  to: Instant;
  state: "up" | "down" | "unknown";
  /** Why it was down. */
  why?: string;
}

/** The past of a session, from the controller's history. */
export interface SessionPast {
  /** Without gaps, oldest first. */
  periods: SessionPeriod[];
  /** Total downtime, and the number of outages. */
  downMs: number;
  outages: number;
}
