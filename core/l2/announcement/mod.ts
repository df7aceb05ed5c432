/** The state of each address that a node answers for, as confirmed by the network. */

export { type Layer2Outcome, Layer2Records, type Layer2Update } from "./address_records.ts";
export { isAnswered, type Layer2Address, type Layer2Event, type NodeInterface } from "./address_state.ts";
export { DerivedRows } from "./derived_rows.ts";
export { electionEvent } from "./election_event.ts";
