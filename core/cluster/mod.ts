/** What is known about the cluster: its objects, what each speaker reports, and the facts about nodes. */

export {
  type AddressArrival,
  type AddressChange,
  type AddressRecord,
  type AddressState,
  type ChangeKind,
  type Conflict,
  type HistoryEntry,
  withdrawnMs,
} from "./address_record.ts";
export { AllocatedAddresses } from "./allocated_addresses.ts";
export { EndpointHistory } from "./endpoint_history.ts";
export { allowedExternalIps, withExternalIps } from "./external_ips.ts";
export { type AddressGroup, AddressGroups } from "./groups.ts";
export type { Instant } from "./instant.ts";
export { KnownServices } from "./known_services.ts";
export type { AddressConflict, Move } from "./moves.ts";
export {
  areExtrasInForce,
  dampedUntilMs,
  drainAnnotation,
  hasInterface,
  isDraining,
  isReadinessRanked,
  NodeAddresses,
  nodeBarrier,
  nodeChange,
  nodeFacts,
  ownerBarrier,
  parseDrain,
  peersOf,
  sameEach,
  stableAtMs,
  unroutedAddress,
} from "./nodes.ts";
export { ReportedFacts } from "./reported_facts.ts";
export {
  announcedAgainAnnotation,
  hasEndpoint,
  isReadyOn,
  isServedOn,
  isTerminatingOn,
  matchingAdvertisements,
  readyNodes,
  servingNodes,
} from "./services.ts";
export type { BfdSessionRow, BgpMessageCounts, BgpRouteGroup, BgpSessionRow } from "./sessions.ts";
export { decodeSpeakerFacts, encodeSpeakerFacts } from "./speaker_facts.ts";
export type {
  MemberlistState,
  RingSummary,
  SpeakerFactsState,
  SpeakerInterface,
  SpeakerMember,
  SpeakerState,
} from "./speaker_state.ts";
export type { AddressOwner, AnnouncedService, Cluster, NodeFacts, SpeakerFacts } from "./types.ts";
