/**
 * Records what was down, for how long, and why. An observer follows the health of Services and nodes, and fills a record of outages,
 * faults of nodes and observed time. Incidents, which group outages by cause, and availability are computed from that record.
 *
 * ```ts
 * observer.observe(state, now);
 * incidentsOf(observer.record, { since: now - 86_400_000 });
 * ```
 */
export { availabilityOf, upSharesOf } from "./availability.ts";
export { incidentsOf, lengthOf } from "./incidents.ts";
export { withoutSymptoms } from "./joint_faults.ts";
export { wasIsolated } from "./node_faults.ts";
export { type IncidentNotice, IncidentNotices, noticedSinceMs } from "./notices.ts";
export { Observer, observeEveryMs } from "./observer.ts";
export { createdAtOf, isServicesOwn, visibilityOf } from "./outage_evidence.ts";
export { podLossesIn } from "./pod_losses.ts";
export { isForecastCode, withPreventable } from "./prevention.ts";
export {
  emptyRecord,
  endedAt,
  extended,
  type IncidentRecord,
  limits,
  merged,
  type Outage,
  recordSchema,
  trimmed,
} from "./record.ts";
export { chains } from "./spans.ts";
