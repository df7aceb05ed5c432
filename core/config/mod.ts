/**
 * Custom resources of the API group metallb.io, parsed to a {@link Config} and a list of rejected objects with the
 * reasons.
 *
 * ```ts
 * const { config, issues } = parseConfig(resources, previous);
 * for (const { kind, name, message } of issues) report(kind, name, message);
 * ```
 *
 * A rejected object is listed in the issues and does not affect the others. If `previous` (the last `config`) has its
 * last accepted version, that one stays in force. {@link validateResource} and {@link validateRemoval} apply the same
 * rules to the admission of one object.
 */

export type { Annotated, Annotation, Translated } from "./annotations/annotation.ts";
export {
  asksForEgress,
  egressDestinations,
  foreignRequest,
  foreignSharingKey,
} from "./annotations/foreign.ts";
export { isHarmlessAnnotation } from "./annotations/harmless.ts";
export {
  isFinding,
  isIgnored,
  pausingCode,
  standbyCodes,
  switchedOffCode,
} from "./annotations/ignored_findings.ts";
export {
  addressCount,
  annotationsAsLabels,
  isContentAnnotation,
  unknownAnnotations,
} from "./annotations/issues.ts";
export {
  formatReservations,
  type NamespaceQuota,
  parseRequestedAddresses,
  type Reservation,
} from "./annotations/lists.ts";
export { formatGateway, type Gateway, parseGateway } from "./annotations/return_via.ts";
export { formatFilters, matchesFilter } from "./annotations/route_filters.ts";
export * from "./annotations/table.ts";
export { quote } from "./field_reader.ts";
export * from "./helm_values.ts";
export { listOfKind } from "./kinds.ts";
export { limits } from "./limits.ts";
export * from "./lint/mod.ts";
export { overridePeers } from "./node_overrides.ts";
export type { L2Policy } from "./parse_advertisement.ts";
export { parseConfig } from "./parse_config.ts";
export { selectsNode } from "./parse_selector.ts";
export { keepsSession, looksSameToRouter } from "./peer_edits.ts";
export {
  type DhcpLease,
  type DhcpRecord,
  type DhcpRecords,
  dhcpProblems,
  formatDhcpRecords,
} from "./pool_leases.ts";
export type { PoolPolicy } from "./pool_policy.ts";
export { inPrefix, isHostPart, type PrefixState, prefixOf, rangeInPrefix } from "./pool_prefix.ts";
export { type PortSlice, sliceCounts } from "./pool_slices.ts";
export { isUnresolved, leaseReservations, poolAround, usableRanges } from "./pool_source.ts";
export { isSameContent } from "./precedence.ts";
export { commonRange, firstIndex } from "./range_claims.ts";
export { parseRange } from "./range_text.ts";
export { formatMark, rejectedAnnotation, withMark } from "./rejected_mark.ts";
export { bgpAdvertisementsOf, isSentTo, peersOfPool } from "./return_peers.ts";
export { disagreement } from "./route_settings.ts";
export { matchesAnySelector, matchesSelector, servesNamespace } from "./selector.ts";
export { readStored, textsOf } from "./stored_json.ts";
export type * from "./types.ts";
export {
  isConflict,
  mayEndSoon,
  resourcesAfter,
  validateChange,
  validateRemoval,
  validateResource,
} from "./validate_resource.ts";
export { VanishedObjects } from "./vanished_objects.ts";
