/** The schemas in which a speaker reports the state of each address, conflicts with other hosts, and the history of changes. */
import * as v from "valibot";
import type { Reason } from "#core/reason/mod.ts";
import type { Moment } from "#core/time/mod.ts";
import {
  about,
  addressesMax,
  count,
  durationMs,
  flag,
  instant,
  list,
  protocol,
  readonly,
  reasonSchema,
  servicesMax,
  text,
} from "./fields.ts";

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
const addressStates = ["pending", "probing", "announced", "handing-over", "blocked", "withdrawn"] as const;
export type AddressState = (typeof addressStates)[number];

/** One address or route on one node, as confirmed by the network, not as decided. */
export const addressRecordSchema = v.object({
  /** The address. For BGP it is the prefix, such as `192.0.2.1/32` or an aggregate. */
  address: text,
  protocol,
  /** `namespace/name` of every Service that uses it. */
  services: readonly(list(text, servicesMax)),
  // A newer speaker may have more states.
  state: v.fallback(v.picklist(addressStates), "pending"),
  why: reasonSchema,
  /** Start of this state. */
  since: instant,
  /** Layer 2: interfaces on which gratuitous frames were sent. */
  interfaces: v.optional(readonly(list(text))),
  /** The next announcer, during and after a handover. */
  to: v.optional(text),
  /** BGP: peers that were sent the route, and peers that should have been. */
  peers: v.optional(readonly(list(text))),
  missingPeers: v.optional(readonly(list(v.object({ peer: text, why: reasonSchema })))),
});
export type AddressRecord = Readonly<v.InferOutput<typeof addressRecordSchema>>;

/** A conflict: a host that is no speaker uses one of our addresses. */
export const conflictSchema = about(
  "A host other than a speaker uses an address that a node announces or should announce",
  v.object({
    address: text,
    mac: about("Of the other host", text),
    ownMac: about("Of the node's interface", text),
    interface: text,
    phase: about(
      "`probe`: found before the node announced the address, which waits until that host stops using it",
      v.picklist(["probe", "owned"]),
    ),
    isProxy: v.optional(
      about("The host answers for the node's own address too, as a router with proxy ARP does", flag),
    ),
    since: instant,
    lastAt: about("The host's last frame", instant),
  }),
);
export type Conflict = Readonly<v.InferOutput<typeof conflictSchema>>;

/**
 * - started: announced for the first time
 * - moved: from one node to another
 * - lost: `from` can no longer announce it, and no other node took its place
 * - returned: announced again after it was lost
 * - withdrawn: `from` has stopped announcing it, and does not know of a successor; over BGP, other nodes may still send their routes
 * - conflict: a host that is no speaker uses it
 */
export const changeKinds = ["started", "moved", "lost", "returned", "withdrawn", "conflict"] as const;
export type ChangeKind = (typeof changeKinds)[number];

const changeSchema = v.object({
  kind: v.picklist(changeKinds),
  protocol,
  at: instant,
  /** The previous announcer; in a conflict the MAC of the other host. */
  from: v.optional(text),
  /** The current announcer. */
  to: v.optional(text),
  why: reasonSchema,
  /**
   * The duration until the first frame of `to`, measured from the last heartbeat of `from`, from the loss, or for a new
   * address from the decision. Absent for a planned move, in which the address is always answered.
   */
  tookMs: v.optional(durationMs),
});

/** A change of one address. */
export interface AddressChange extends Readonly<v.InferOutput<typeof changeSchema>> {
  readonly address: string;
  readonly services: readonly string[];
}

/**
 * A change of one address, or of many with the same nodes and the same reason at the same moment. Then `at` is the last time and
 * `tookMs` the longest duration.
 */
export const historyEntrySchema = v.object({
  ...changeSchema.entries,
  /** Stays the same while the entry grows; unique as long as the speaker runs. */
  id: count,
  /** Time of the first change. */
  startedAt: instant,
  count,
  addresses: readonly(list(text, addressesMax)),
  /** The Services of each address, separated by commas. Speakers before 0.11.0 do not send them. */
  services: v.optional(readonly(list(text, addressesMax))),
});
export type HistoryEntry = Readonly<v.InferOutput<typeof historyEntrySchema>>;

/** How the address came to this node. */
export interface AddressArrival {
  readonly kind: Extract<ChangeKind, "started" | "moved" | "returned">;
  readonly from?: string;
  readonly why: Reason;
  /** The last heartbeat of the last announcer, or when the address was lost or decided on; undefined if not known. */
  readonly startedAt?: Moment;
}
