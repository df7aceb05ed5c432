/** What a user has asked for with an annotation, and does not get from the election. */
import { byService, type ClusterState, compareNames } from "#core/cluster/mod.ts";
import {
  type ConfigFinding,
  finding,
  isIgnored,
  nodeAnnotations,
  serviceAnnotations,
} from "#core/config/mod.ts";
import { withCause } from "#core/reason/mod.ts";
import { whyStillReceiving } from "./drains.ts";
import { whyPreferenceUnmet } from "./expected.ts";

const unmetPreferences = byService((state, { key, status }) => {
  const why = status === "announced" ? whyPreferenceUnmet(state, key) : undefined;
  if (!why || isIgnored(why, state.allocations.view(key)?.annotations)) return undefined;
  return finding("Service", key, serviceAnnotations.preferredNode.path, why);
});

/** A drain that is only under way is no finding, and a cordon asks for nothing of us. */
function unmetDrains(state: ClusterState): ConfigFinding[] {
  return state.speakers.announcers.states().flatMap((report) => {
    const { node } = report;
    const view = state.nodes.get(node);
    const cause = view && nodeAnnotations.drain.text(view) !== undefined && whyStillReceiving(state, report);
    if (!cause || cause.code === "drain.moving") return [];
    const why = withCause("node.drain-unmet", { node }, cause);
    return isIgnored(why, view.annotations) ? [] : finding("Node", node, nodeAnnotations.drain.path, why);
  });
}

export function unmetWishes(state: ClusterState): ConfigFinding[] {
  return [...unmetPreferences(state).values(), ...unmetDrains(state)].sort((a, b) =>
    compareNames(a.name, b.name),
  );
}
