/**
 * The phases in which a Service has no ready Pod on purpose, which is neither a problem nor an outage. A Service is "starting"
 * while it waits for its first ready Pod. It is "paused" while it has no Pods and its annotation says that this is intended.
 */

import { isIgnored, pausingCode } from "#core/config/mod.ts";
import type { EndpointView, ServiceView } from "#core/ipam/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

export const servicePhases = ["starting", "paused"] as const;
export type ServicePhase = (typeof servicePhases)[number];

/** A starting Service counts as down after this time without a ready Pod. */
export const startMaxMs = 300_000;

/** What is known about the Pods of one Service. */
export interface PodFacts {
  readonly endpoints: readonly EndpointView[];
  readonly endpointsReady: number;
  /** Since when the Service has waited for its first ready Pod, after its creation or a pause. It is Infinity during a pause. */
  readonly startsAt?: WallMs;
}

/**
 * The new value of `startsAt` after a change of the Service or its endpoints. `isNew` says that this process first sees the
 * Service.
 */
export function nextStart(
  pods: PodFacts,
  view: ServiceView,
  isNew: boolean,
  now: WallMs,
): WallMs | undefined {
  const mayPause = isIgnored({ code: pausingCode }, view.annotations);
  if (mayPause && pods.endpoints.every(({ isTerminating }) => isTerminating)) return Infinity;
  if (pods.endpointsReady > 0) return undefined;
  if (isNew) return view.creationTimestampMs;
  return pods.startsAt !== Infinity ? pods.startsAt : mayPause ? now : undefined;
}

/** The Service's phase, or undefined if it has a ready Pod or should have one. */
export function phaseOf(
  time: { isPast(at: WallMs): boolean },
  { startsAt, endpointsReady }: PodFacts,
): ServicePhase | undefined {
  if (startsAt === undefined || endpointsReady > 0) return undefined;
  if (startsAt === Infinity) return "paused";
  return time.isPast(startsAt + startMaxMs) ? undefined : "starting";
}
