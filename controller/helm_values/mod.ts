/**
 * Keeps the pools, advertisements and peers equal to the Helm value `configuration`, which the chart renders into one Secret.
 *
 * - values.ts reads the Secret, and compares an entry with its stored object.
 * - judgement.ts says why a change must not be made. The webhook and the leader both ask it.
 * - steps.ts orders the writes, so that no Service lacks its pool or its advertisement in between.
 * - keeper.ts makes these writes in the leader, and reverts edits by hand.
 */
export { editWarnings, reviewValues } from "./admission.ts";
export { HelmValuesKeeper } from "./keeper.ts";
