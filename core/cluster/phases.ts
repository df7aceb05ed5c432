/** A Service may have no ready Pod on purpose. That is no problem and no outage. */

import { isIgnored, pausingCode } from "#core/config/mod.ts";
import type { EndpointView, ServiceView } from "#core/ipam/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

export const servicePhases = ["starting", "paused"] as const;
export type ServicePhase = (typeof servicePhases)[number];

/** After this time without a ready Pod a Service is down. */
export const startMaxMs = 300_000;

export interface PodFacts {
  readonly endpoints: readonly EndpointView[];
  readonly endpointsReady: number;
  /** Since when it waits for its first ready Pod, after its creation or a pause. Infinity during the pause. */
  readonly startsAt?: WallMs;
}

/** The next `startsAt`. `isNew`: this process has not had the Service before. */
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

export function phaseOf(
  time: { isPast(at: WallMs): boolean },
  { startsAt, endpointsReady }: PodFacts,
): ServicePhase | undefined {
  if (startsAt === undefined || endpointsReady > 0) return undefined;
  if (startsAt === Infinity) return "paused";
  return time.isPast(startsAt + startMaxMs) ? undefined : "starting";
}
