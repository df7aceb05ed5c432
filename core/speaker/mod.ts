/** What one node announces, at layer 2 and over BGP, and the history of its changes. */

export { Announcements, type ServingCheck } from "./announcements.ts";
export { withoutCommonEnds } from "./common_ends.ts";
export { History } from "./history.ts";
export type { ServingCheckResult } from "./serving_proofs.ts";
