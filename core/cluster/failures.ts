import type { ClusterState } from "./state.ts";

/** The controller's feature without which nothing is known about announcements. */
export const pollingFeature = "speaker-polls";

/** Whether the speakers are silent only because this controller does not ask them. */
export function hasStoppedPolling(state: ClusterState): boolean {
  return (
    state.latest("ownFailures")?.stoppedFeatures.some(({ feature }) => feature === pollingFeature) ?? false
  );
}
