/*
 * The nodes that an admin has switched off on purpose (docs/maintenance.md). The annotation alone is not enough: a speaker
 * that crashes on a running node, or that a firewall hides, is a fault even if someone has forgotten the annotation.
 */
import { type ClusterState, compareNames, computed, isDead, type OfState } from "#core/cluster/mod.ts";
import { isIgnored, switchedOffCode } from "#core/config/mod.ts";
import { clusterOf } from "./nodes.ts";

/** The nodes whose annotation allows them to be off, whether they are or not. */
export const nodesAllowedOff: OfState<readonly string[]> = computed(({ nodes }) =>
  [...nodes.values()]
    .filter(({ annotations }) => isIgnored({ code: switchedOffCode }, annotations))
    .map(({ name }) => name)
    .sort(compareNames),
);

export const offNodes: OfState<ReadonlySet<string>> = computed(
  (state) =>
    new Set([...nodesAllowedOff(state).filter((node) => isOff(state, node)), ...retiredNodes(state)]),
);

/** The deleted Nodes whose speaker has stopped. Kubernetes removes their Pods only after about a minute. */
function retiredNodes(state: ClusterState): string[] {
  // Without any Node, the list may not have been read.
  if (state.nodes.size === 0) return [];
  return state.speakers.all().flatMap(({ node, silent }) => (silent && !state.nodes.get(node) ? node : []));
}

/** The speakers notice it within seconds. Kubernetes takes a minute, but its verdict is also known while no controller runs. */
function isOff(state: ClusterState, node: string): boolean {
  if (isDead(state.nodeVerdicts.get(node))) return !state.latest("livingKubelets")?.nodes.includes(node);
  return state.nodes.get(node)?.isUnreachable === true && !clusterOf(state).living.has(node);
}
