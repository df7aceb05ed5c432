import type { Reason } from "#core/reason/mod.ts";
import type { NetworkMap } from "./map.ts";
import type { ServiceDetail, ServiceRow, Share } from "./services.ts";
import type { NodeFailure } from "./speakers.ts";

/** The state of one Service before and after a change. */
export interface Effect<Has> {
  /** `namespace/name` */
  service: string;
  before: Has[];
  after: Has[];
  /** Why it loses something. */
  why?: Reason;
}

/** The sessions with one BGPPeer that change in the same way. "none": there is no such session. */
export interface SessionEffect {
  peer: string;
  nodes: string[];
  before: "up" | "down" | "unknown" | "none";
  after: SessionEffect["before"];
  why?: Reason;
}

/** Numbers of prefixes that a BGPPeer's router gets. */
export interface RouteEffect {
  peer: string;
  before: number;
  after: number;
  added: number;
  removed: number;
  /** Sent by other nodes, or with other attributes. */
  changed: number;
}

/** What happens to the open connections of some addresses that move. */
export interface ConnectionEffect {
  areKept: boolean;
  why: Reason;
}

export interface ServiceNote {
  /** `namespace/name` */
  service: string;
  why: Reason;
}

export interface Effects {
  /** Services that clients reach now, and would not. */
  unreachable: ServiceNote[];
  /** In a drain, the Services that no other node can take. */
  staying: ServiceNote[];
  /** Services that lose or change their address. */
  addresses: Effect<string>[];
  /** Services whose announcers change. */
  announcers: Effect<ServiceRow["announcers"][number]>[];
  /** Services whose nodes get other shares. Absent if there are none. */
  shares?: Effect<Share>[];
  /** Services that keep their address, but do not get what they ask for. */
  refused: ServiceNote[];
  sessions: SessionEffect[];
  routes: RouteEffect[];
  /** What happens to connections, with those that break first. This is absent if no address moves. */
  connections?: ConnectionEffect[];
  /** The new way of each pool whose replies take another. Absent if there is none. */
  replies?: Reason[];
  /** What cannot be predicted. The lists assume that it goes well. */
  unknown: Reason[];
  /** Affected Services that are not listed. */
  more: number;
  /** How many there are in all, if the list is cut short. */
  totals?: { unreachable: number; staying: number };
  /** There are too many Services to compare all of them. */
  isPartial?: true;
}

/** An address that another node would take over on layer 2. */
export interface AddressMove {
  address: string;
  services: string[];
  /** Absent: no node would take over; `why` has the reason. */
  to?: string;
  why?: Reason;
}

/** A Service's layer 2 address whose announcing node changes. */
export interface Layer2Move {
  address: string;
  /** `namespace/name` */
  service: string;
  from: string;
  to: string;
  /** The fault or the cordon because of which the election avoids the new node now. */
  whyAvoided?: Reason;
}

/** What entering or leaving safe mode would do. */
export interface SafeModeOutcome {
  /** The list of announcers leaves out the Services of `moves`. */
  effects: Effects;
  /** The moves to nodes that are avoided now come first. Further moves are counted in `effects.more`. */
  moves: Layer2Move[];
}

export const nodeEvents = ["fails", "drained"] as const;
export type NodeEvent = (typeof nodeEvents)[number];

/** What would happen if a node failed, or was drained. */
export interface NodeOutcome extends NodeFailure {
  map: NetworkMap;
  /** Addresses without a new node first; at most 500. */
  moves: AddressMove[];
  total: number;
  takenBy: { node: string; addresses: number }[];
  /** The Services that it has a share of; at most 50. Absent if there are none. */
  shares?: Effect<Share>[];
  /** Addresses and routes of a drained node that no other can take. */
  staying: number;
  /** Why a cordon alone would not drain the node. */
  cordonLimit?: Reason;
  /** Services whose routes the node announces: those that other nodes keep reachable, and those that nobody would announce. */
  bgp: { kept: number; lost: number };
}

/** A route that nodes would announce, the same on all of them. */
export interface TriedRoute {
  prefix: string;
  /** Name of the BGPAdvertisement. */
  advertisement: string;
  nodes: string[];
  peers: string[];
  communities: string[];
  localPref?: number;
}

/** The result for a Service that is only written in the playground, not created. */
export interface TriedService {
  /** The Service as its page would show it. */
  service: ServiceDetail;
  /** A Service with this name exists; the result is for changing it. */
  exists: boolean;
  /** On layer 2: the backups in their order. */
  backups: string[];
  /** The pools that could serve the Service. */
  pools: string[];
  routes: TriedRoute[];
  /** Other Services with the same address. */
  sharedWith: string[];
  warnings: Reason[];
}
