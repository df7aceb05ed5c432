/** The state of one address that a node answers for, as confirmed by the network. */

export {
  isAnswered,
  type Layer2Address,
  type Layer2Event,
  type NodeInterface,
  nextDeadline,
  transition,
} from "./address_state.ts";
export { shownConflict } from "./conflicts.ts";
export { electionEvent } from "./election_event.ts";
