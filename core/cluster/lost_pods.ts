/** What a controller can tell about a Service whose EndpointSlices have become empty. It may read neither Pods nor workloads. */
import type { EndpointView } from "#core/ipam/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

export const podLosses = ["selector-changed", "pods-gone"] as const;
export type PodLoss = (typeof podLosses)[number];

export interface PodHistory {
  readonly endpoints: readonly EndpointView[];
  selectorChangedAt?: WallMs;
  /** How the Service has lost its last endpoint. It is unset while it has one, and if this process has not seen the loss. */
  podLoss?: PodLoss;
}

/** Kubernetes updates the EndpointSlices within this time after a change of the selector. */
const followsSelectorMs = 10_000;

/** Returns the value of `podLoss` once the Service has these endpoints. */
export function podLossAfter(
  { endpoints, selectorChangedAt = -Infinity, podLoss }: PodHistory,
  next: readonly EndpointView[],
  now: WallMs,
): PodLoss | undefined {
  if (next.length > 0) return undefined;
  if (endpoints.length === 0) return podLoss;
  return now - selectorChangedAt < followsSelectorMs ? "selector-changed" : "pods-gone";
}
