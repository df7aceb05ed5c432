/**
 * The state of each address that a node announces, as confirmed by the network, and the history of changes.
 *
 * ```ts
 * const records = new Layer2Records("node1");
 * const { areOrdersChanged, changes } = records.apply([["192.0.2.1", { type: "elected", … }]], now);
 * if (areOrdersChanged) dataPlane.own(records.orders());
 * for (const change of changes) history.add(change);
 * ```
 */
export type { PeerDelivery } from "./bgp.ts";
export { BgpRecords } from "./bgp_records.ts";
export { withoutCommonEnds } from "./common_ends.ts";
export type { DerivedRows } from "./derived_rows.ts";
export { electionEvent } from "./election_event.ts";
export { History } from "./history.ts";
export {
  isAnswered,
  isElected,
  type Layer2Address,
  type Layer2Event,
  type NodeInterface,
  type SentOn,
} from "./layer2.ts";
export {
  type AddressOrder,
  type Layer2Outcome,
  Layer2Records,
  type Layer2Update,
} from "./layer2_records.ts";
export type * from "./types.ts";
