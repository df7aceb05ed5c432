import type { Reason } from "#core/reason/mod.ts";

/**
 * The state of an address that a node should announce, or recently announced:
 *
 * | state        | layer 2                                                         | BGP                                       |
 * | ------------ | --------------------------------------------------------------- | ----------------------------------------- |
 * | pending      | no gratuitous frame went out yet                                | no peer was sent the route yet            |
 * | probing      | the network is asked whether another host uses the address      |                                           |
 * | announced    | a gratuitous frame went out on an interface that still works    | an established session was sent the route |
 * | handing-over | answered until the next announcer answers                       |                                           |
 * | blocked      | no interface, another host has the address, or self-check fails | the node has no peer for the route        |
 * | withdrawn    | no longer announced by this node; shown for 15 s                | the same                                  |
 */
export type AddressState = "pending" | "probing" | "announced" | "handing-over" | "blocked" | "withdrawn";

/** One address or route on one node, as confirmed by the network, not as decided. */
export interface AddressRecord {
  /** For BGP the prefix, such as `192.0.2.1/32` or an aggregate. */
  readonly address: string;
  readonly protocol: "layer2" | "bgp";
  /** `namespace/name` of every Service that uses it. */
  readonly services: readonly string[];
  readonly state: AddressState;
  readonly why: Reason;
  /** Start of this state, epoch ms. */
  readonly since: number;
  /** Layer 2: interfaces on which gratuitous frames were sent. */
  readonly interfaces?: readonly string[];
  /** The next announcer, during and after a handover. */
  readonly to?: string;
  /** BGP: peers that were sent the route, and peers that should have been. */
  readonly peers?: readonly string[];
  readonly missingPeers?: readonly { readonly peer: string; readonly why: Reason }[];
}

/** Another host that uses an address which this node announces or should announce. */
export interface Conflict {
  readonly address: string;
  /** MAC of the other host. */
  readonly mac: string;
  /** MAC of the node's interface. */
  readonly ownMac: string;
  readonly interface: string;
  /** "probe": it answered before the node announced the address, which now waits until that host gives it up. */
  readonly phase: "probe" | "owned";
  readonly since: number;
  /** Time of its last frame. */
  readonly lastAt: number;
}

/**
 * - started: announced for the first time
 * - moved: from one node to another
 * - lost: `from` can no longer announce it, and no other node took its place
 * - returned: announced again after it was lost
 * - withdrawn: no Service has it any more, or no advertisement selects it
 * - conflict: a host that is no speaker uses it
 */
export type ChangeKind = "started" | "moved" | "lost" | "returned" | "withdrawn" | "conflict";

interface Change {
  readonly kind: ChangeKind;
  readonly protocol: "layer2" | "bgp";
  /** Epoch ms. */
  readonly at: number;
  /** The previous announcer; in a conflict the MAC of the other host. */
  readonly from?: string;
  /** The current announcer. */
  readonly to?: string;
  readonly why: Reason;
  /**
   * The duration until the first frame of `to`, measured from the last heartbeat of `from`, from the loss, or for a new
   * address from the decision. Absent for a planned move, in which the address is always answered.
   */
  readonly tookMs?: number;
}

/** A change of one address. */
export interface AddressChange extends Change {
  readonly address: string;
}

/**
 * A change of one address, or of many for the same reason at about the same time. Then `at` is the last time and
 * `tookMs` the longest duration.
 */
export interface HistoryEntry extends Change {
  /** Stays the same while the entry grows; unique as long as the speaker runs. */
  readonly id: number;
  /** Time of the first change, epoch ms. */
  readonly startedAt: number;
  readonly count: number;
  /** All of them, except in old and very large entries, where `count` is larger. */
  readonly addresses: readonly string[];
}

/**
 * How long a record is kept after the node stopped announcing: the ServiceL2Status stays until the next announcer has
 * written its own, and the record shows where the address went.
 */
export const withdrawnMs = 15_000;

/** How the address came to this node. */
export interface AddressArrival {
  readonly kind: Extract<ChangeKind, "started" | "moved" | "returned">;
  readonly from?: string;
  readonly why: Reason;
  /**
   * The last heartbeat of the last announcer, or when the address was lost or decided on, epoch ms; undefined if not
   * known.
   */
  readonly startedAt?: number;
}
