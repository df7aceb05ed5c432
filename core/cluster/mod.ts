/** What is known about the cluster: its objects, what each speaker reports, and the facts about nodes. */

export { AllocatedAddresses } from "./allocated_addresses.ts";
export { withoutCommonEnds } from "./common_ends.ts";
export { configurationAfter, type ValidatedConfiguration, validateConfiguration } from "./configuration.ts";
export { byService, computed, computedFor, computedTable, type OfState } from "./derived.ts";
export { egressFault, egressFaultKey, unansweredFlowsMin } from "./egress_faults.ts";
export { alignedEnds, dampedUntilMs, dampingEnds, electionMoments, stableAtMs } from "./election_delays.ts";
export { EndpointHistory, endpointDelays } from "./endpoint_history.ts";
export type { ApiStatus, ClusterEvent, StateChanges } from "./events.ts";
export { allowedExternalIps, withExternalIps } from "./external_ips.ts";
export { type AddressGroup, AddressGroups } from "./groups.ts";
export { packedEntry, recordedWithinMs, withRecentHistory } from "./history_entries.ts";
export { subnetLeftBy } from "./lossy_cards.ts";
export { type PodLoss, podLosses } from "./lost_pods.ts";
export { amountOf, memoryMinimumMi, memoryRecommendedMi } from "./memory.ts";
export * from "./networks.ts";
export { busierRate, type NodeRates } from "./node_rates.ts";
export { isDead } from "./node_verdicts.ts";
export {
  allSpeakersHave,
  areElectionExtensionsInForce,
  drainAnnotation,
  failsFor,
  failureChange,
  hasInterface,
  isDraining,
  isUnderMaintenance,
  lacksNdp,
  NodeAddresses,
  nodeChange,
  nodeFacts,
  parseDrain,
  peersOf,
  unroutedAddress,
  whyAddressIsForeign,
  whyNodeIsExcluded,
} from "./nodes.ts";
export { compareNames } from "./order.ts";
export type { LoggedFault, OwnContainer, OwnPod, PodRefusal } from "./own_pods.ts";
export { phaseOf, type ServicePhase, servicePhases } from "./phases.ts";
export { anyPort, portKey } from "./ports.ts";
export { ownProtocolLevel } from "./protocol_level.ts";
export { activeNodes, countsTowardSafetyLimit, isMajority, pastQuorum } from "./quorum.ts";
export {
  listsIn,
  type ReportList,
  type ReportLists,
  type ReportRow,
  type ReportTables,
  reportLists,
  rowKeys,
} from "./report_lists.ts";
export { ReportTimes } from "./report_times.ts";
export { ReportedFacts } from "./reported_facts.ts";
export { whyDown, withLastError } from "./reported_rows.ts";
export {
  type ComponentName,
  effectOfMissingRight,
  hidesSafeMode,
  otherConfigResources,
  type Right,
} from "./rights.ts";
export { isSessionAwaited, nextEstablishedOn, type SessionIdentity, sessionHistories } from "./rollout.ts";
export { factsInSafeMode, featuresKeptInKernel, isSafeMode, safeModeName } from "./safe_mode.ts";
export {
  announcedServiceOf,
  dnsServices,
  hasEgressPods,
  hasEndpoint,
  isReadyOn,
  isServedFromAll,
  isServedOn,
  isTerminatingOn,
  matchingAdvertisements,
  onlyEgressNode,
  podsByNode,
  readyNodes,
  selectsPool,
  servingNodes,
} from "./services.ts";
export type * from "./shapes/mod.ts";
export { type SharedLink, sharedLinks } from "./shared_links.ts";
export { significantFields, significantFieldsOfCheck } from "./significant_fields.ts";
export { decodeSpeakerFacts, encodeSpeakerFacts } from "./speaker_facts.ts";
export {
  type ReportingSpeaker,
  reportOf,
  type SpeakerPodView,
  type SpeakerRefusal,
  speakerRefusals,
} from "./speaker_reports.ts";
export { isSpeakerToken, speakerAudience, unverifiedClaims } from "./speaker_token.ts";
export { ClusterState, graceMs, noConfig, type ServiceRecord, type ServiceStatus } from "./state.ts";
export {
  canBeSteered,
  canBeSteeredInside,
  isIngress,
  type SteeringStart,
  steeringInside,
  steeringOutside,
} from "./steered_services.ts";
export { hasStoppedPolling, pollingFeature } from "./stopped_polling.ts";
export { trafficStepMs } from "./traffic_history.ts";
export {
  type AnnouncedService,
  type Cluster,
  type NodeFacts,
  type NodeOwnAddress,
  type RoutingSession,
  restartTimeSeconds,
  type SpeakerFacts,
  type StaleRoutes,
  withdrawnMs,
} from "./types.ts";
export type { SelectorMatch, Workload, WorkloadDeployment } from "./workload.ts";
