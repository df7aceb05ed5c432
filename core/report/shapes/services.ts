import type { Instant } from "#core/cluster/mod.ts";
import type { TraceStep } from "#core/ipam/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { Page } from "./common.ts";

/** Why a pool gives a Service no address. */
export interface PoolRefusal {
  pool: string;
  why: Reason;
}

/** A node that should announce a Service but does not, or not to this peer. */
export interface MissingAnnouncement {
  node: string;
  protocol: "layer2" | "bgp";
  /** The BGPPeer that did not get the route. */
  peer?: string;
  why: Reason;
}

export interface ServiceRow {
  namespace: string;
  name: string;
  addresses: string[];
  pool?: string;
  ports: string[];
  externalTrafficPolicy: "Cluster" | "Local";
  endpointsReady: number;
  announcers: { node: string; protocol: "layer2" | "bgp" }[];
  /** If there are `announcers` too, the Service is announced in part. Absent if nothing is missing. */
  missing?: MissingAnnouncement[];
  createdAt: Instant;
  /** Why it has no address, or why no node announces it. */
  pending?: Reason;
  /**
   * For a Service that waits: the pools that serve it but have no free address; if there are none, the pools that do
   * not serve it. Absent if no pool was tried.
   */
  refusals?: PoolRefusal[];
}

export type ServiceSort = "name" | "address" | "pool" | "age" | "state";

export interface ServiceQuery {
  /** Matches namespace/name, address, pool and announcer, ignoring case. */
  search: string;
  sort: ServiceSort;
  descending: boolean;
  /** "partial": announced, but not by every node or to every peer. "assigned" includes these and the unannounced. */
  state: "all" | "assigned" | "pending" | "unannounced" | "partial";
  /** Only Services of these namespaces; absent: of all. */
  namespaces?: readonly string[];
  /** From 1. */
  page: number;
  pageSize: number;
}

export type ServiceCounts = Record<ServiceQuery["state"], number>;

export interface ServicePage extends Page<ServiceRow> {
  /** Number of Services in each state among the results of the search, regardless of the `state` filter. */
  counts?: ServiceCounts;
}

export interface ServiceDetail extends ServiceRow {
  /** The Service's annotations about its address; absent: it has none. */
  asks?: {
    /** metallb.io/address-pool */
    pool?: string;
    /** metallb.io/loadBalancerIPs */
    addresses?: string;
    /** metallb.io/reserve */
    isReserved?: true;
  };
  trace: TraceStep[];
  events: {
    at: Instant;
    type: "Normal" | "Warning";
    reason: string;
    message: string;
    source: string;
    count: number;
  }[];
}
