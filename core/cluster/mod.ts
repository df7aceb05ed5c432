/** What is known about the cluster: its objects, what each speaker reports, and the facts about nodes. */

export { AllocatedAddresses } from "./allocated_addresses.ts";
export { EndpointHistory } from "./endpoint_history.ts";
export { allowedExternalIps, withExternalIps } from "./external_ips.ts";
export { type AddressGroup, AddressGroups } from "./groups.ts";
export { KnownServices } from "./known_services.ts";
export {
  areExtrasInForce,
  dampedUntilMs,
  drainAnnotation,
  hasInterface,
  isDraining,
  isReadinessRanked,
  NodeAddresses,
  nodeChange,
  nodeFacts,
  parseDrain,
  peersOf,
  sameEach,
  stableAtMs,
  unroutedAddress,
  whyAddressIsForeign,
  whyNodeIsExcluded,
} from "./nodes.ts";
export { ReportedFacts } from "./reported_facts.ts";
export {
  hasEndpoint,
  isReadyOn,
  isServedOn,
  isTerminatingOn,
  matchingAdvertisements,
  readyNodes,
  servingNodes,
} from "./services.ts";
export type * from "./shapes/mod.ts";
export { decodeSpeakerFacts, encodeSpeakerFacts } from "./speaker_facts.ts";
export {
  type AddressOwner,
  type AnnouncedService,
  type Cluster,
  type NodeFacts,
  type SpeakerFacts,
  withdrawnMs,
} from "./types.ts";
