/**
 * The controller's optional features. One that throws stops alone, and starts again after a pause.
 *
 * ```ts
 * features.start(replicaFeatures, context);
 * const record = features.call("incidents", (recorder) => recorder.record) ?? fallback;
 * ```
 */
export type { ControllerContext, LeaderContext } from "./feature.ts";
export { LastingData } from "./lasting_data.ts";
export { incidentRecord, leaderFeatures, replicaFeatures, standbyFeatures } from "./list.ts";
export { Features } from "./supervision.ts";
