/** Tells whether a bug has stopped the controller's polling of the speakers, so that their silence is not blamed on them. */
import type { ClusterState } from "./state.ts";

/** The name of the controller's optional feature that polls the speakers. Without it, nothing is known about announcements. */
export const pollingFeature = "speaker-polls";

/** Whether the speakers' reports are missing only because this controller does not ask for them. */
export function hasStoppedPolling(state: ClusterState): boolean {
  return (
    state.latest("ownFailures")?.stoppedFeatures.some(({ feature }) => feature === pollingFeature) ?? false
  );
}
